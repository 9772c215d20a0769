/* One of three sites of Berkeley DB's Replication Manager, with master leases. Only the master serves requests. */
#include <db.h>
#include <stdatomic.h>
#include <string.h>
#include <unistd.h>

#include "settings.h"
#include "simrun.h"

enum { MS = 1000, SITES = 3 };

static char **arguments;
static DB_ENV *env;
static DB *db;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static atomic_int is_master;
/* Counts the events after which the result of a request in progress is not authoritative. */
static atomic_int doubts;

static void must(int error)
{
	if (error)
		errx(1, "open: %s", db_strerror(error));
}

static void on_event(DB_ENV *source, u_int32_t event, void *details)
{
	(void)source, (void)details;
	if (event == DB_EVENT_PANIC && is_master) { /* by design, if its leases end during a commit */
		closefrom(STDERR_FILENO + 1);
		execv(arguments[0], arguments);
	}
	if (event == DB_EVENT_PANIC)
		_exit(1);
	if (event == DB_EVENT_REP_MASTER || event == DB_EVENT_REP_CLIENT || event == DB_EVENT_REP_DUPMASTER) {
		is_master = event == DB_EVENT_REP_MASTER;
		doubts++;
	}
	if (event == DB_EVENT_REP_PERM_FAILED)
		doubts++;
}

static void close_database(void)
{
	db->close(db, DB_NOSYNC);
	db = NULL;
}

static int open_database(void)
{
	must(db_create(&db, env, 0));
	DBTYPE type = number_setting("HASH") ? DB_HASH : DB_BTREE;
	int error = db->open(db, NULL, "kv.db", NULL, type, DB_CREATE | DB_AUTO_COMMIT | DB_THREAD, 0);
	if (error)
		close_database();
	return error;
}

static int access_database(struct simrun_request *request)
{
	static char buffer[1 << 16];
	DBT key = {.data = &request->key, .size = sizeof request->key};
	DBT value = {.data = buffer, .ulen = sizeof buffer, .flags = DB_DBT_USERMEM};
	if (strcmp(request->type, "write") == 0) {
		value = (DBT){.data = (void *)request->text, .size = request->length};
		return db->put(db, NULL, &key, &value, 0);
	}
	if (strcmp(request->type, "delete") == 0)
		return db->del(db, NULL, &key, 0);
	int error = db->get(db, NULL, &key, &value, 0);
	if (!error)
		simrun_reply_text(request, value.data, value.size);
	return error == DB_NOTFOUND ? 0 : error;
}

static int perform(struct simrun_request *request, void *unused)
{
	(void)unused;
	int doubts_before = doubts;
	if (!is_master)
		return simrun_reply_error(request, SIMRUN_NOT_LEADER, "not the master");
	pthread_mutex_lock(&lock);
	int error = db ? 0 : open_database();
	if (!error)
		error = access_database(request);
	if (db && error == DB_REP_HANDLE_DEAD)
		close_database();
	pthread_mutex_unlock(&lock);
	if (error == DB_NOTFOUND) /* such a delete commits nothing, so no other site has confirmed it */
		return simrun_reply_error(request, SIMRUN_REFUSED, "nothing to delete");
	if (error || doubts != doubts_before)
		return simrun_reply_error(request, SIMRUN_UNKNOWN, error ? db_strerror(error) : "no quorum");
	return 0;
}

static void *checkpoint(void *unused)
{
	for (;;) {
		usleep(number_setting("CHECKPOINT_MS") * MS);
		env->txn_checkpoint(env, 0, 0, 0);
	}
	return unused;
}

static void configure_replication(int local)
{
	for (int n = 1; n <= SITES; n++) {
		DB_SITE *site = NULL;
		must(env->repmgr_site(env, "127.0.0.1", 8000 + n, &site, 0));
		if (n == local)
			must(site->set_config(site, DB_LOCAL_SITE, 1));
		must(site->set_config(site, DB_LEGACY, 1)); /* the group has all its members from the start */
		must(site->close(site));
	}
	must(env->repmgr_set_ack_policy(env, DB_REPMGR_ACKS_QUORUM));
	must(env->rep_set_config(env, DB_REP_CONF_LEASE, 1));
	must(env->rep_set_config(env, DB_REP_CONF_BULK, number_setting("BULK")));
	must(env->rep_set_timeout(env, DB_REP_LEASE_TIMEOUT, 500 * MS));
	must(env->rep_set_timeout(env, DB_REP_ACK_TIMEOUT, 300 * MS));
	must(env->rep_set_timeout(env, DB_REP_HEARTBEAT_SEND, 200 * MS));
	must(env->rep_set_timeout(env, DB_REP_HEARTBEAT_MONITOR, 800 * MS));
	must(env->rep_set_timeout(env, DB_REP_ELECTION_TIMEOUT, 500 * MS));
	must(env->rep_set_timeout(env, DB_REP_ELECTION_RETRY, 500 * MS));
	must(env->rep_set_timeout(env, DB_REP_CONNECTION_RETRY, 300 * MS));
	must(env->rep_set_timeout(env, DB_REP_CHECKPOINT_DELAY, 0));
}

int main(int argc, char **argv)
{
	if (argc != 2)
		errx(2, "usage: server SITE");
	arguments = argv;
	int local = (int)strtol(argv[1], NULL, 10);
	char home[32];
	snprintf(home, sizeof home, "data/%d", local);
	must(db_env_create(&env, 0));
	env->set_errfile(env, stderr);
	must(env->set_event_notify(env, on_event));
	must(env->set_lk_detect(env, DB_LOCK_DEFAULT));
	must(env->set_lg_max(env, number_setting("LOG_BYTES")));
	must(env->log_set_config(env, DB_LOG_AUTO_REMOVE, number_setting("REMOVE_LOGS")));
	configure_replication(local);
	u_int32_t subsystems = DB_INIT_LOCK | DB_INIT_LOG | DB_INIT_MPOOL | DB_INIT_TXN | DB_INIT_REP;
	must(env->open(env, home, DB_CREATE | DB_RECOVER | DB_THREAD | DB_PRIVATE | subsystems, 0));
	must(env->repmgr_start(env, 3, DB_REP_ELECTION));
	pthread_t checkpointer;
	must(pthread_create(&checkpointer, NULL, checkpoint, NULL));
	simrun_listen(7000 + local, perform, NULL);
	err(1, "listen");
}
