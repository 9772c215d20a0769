/*
 * vr NUMBER: one of three replicas of a key-value store on Viewstamped Replication. Each keeps its view and its log on
 * disk, so there is no recovery protocol. A view change carries no logs; replicas fetch them by state transfer.
 */
#include <string.h>

#include "../common/journal.h"
#include "../common/system.h"
#include "simrun.h"

enum {
	SERVERS = 3,
	QUORUM = SERVERS / 2 + 1,
	RESEND_MS = 100,
	TIMEOUT_MS = 300, /* a timeout is up to twice as long */
	BATCH_MAX = 8,
};

enum { PREPARE = TYPE_PRIVATE, PREPARE_OK, DO_VIEW_CHANGE, GET_STATE, NEW_STATE };

/* Fetched operations are staged, so that one record replaces the log and its view together. */
enum { RECORD_VIEW, RECORD_APPEND, RECORD_STAGE, RECORD_INSTALL, RECORD_COMMIT };

struct message {
	struct header header;
	uint32_t from, view, log_view, last, commit; /* the sender's */
	uint32_t after, count;
	struct command commands[BATCH_MAX];
};

/* The journal has these. log_view is the last view in which the status was normal. */
static uint32_t view, log_view, last, commit;
static struct command operations[LOG_MAX], staged[LOG_MAX];

static uint32_t self;
static int64_t now, timeout_at, resend_at;

/* During a state transfer: the replica that has the log, and the last operation that is committed or staged. */
static uint32_t source, fetched;

/* The primary's: the reports of the view change with a bit for each replica, the best one, and the acknowledgements. */
static uint32_t reports;
static struct message best;
static uint32_t acknowledged[SERVERS + 1];

static void on_record(const struct record *record)
{
	switch (record->type) {
	case RECORD_VIEW:
		view = record->epoch;
		break;
	case RECORD_APPEND:
		operations[++last] = record->command;
		break;
	case RECORD_STAGE:
		staged[record->index] = record->command;
		break;
	case RECORD_INSTALL:
		log_view = view;
		last = record->index;
		memcpy(&operations[commit + 1], &staged[commit + 1], (last - commit) * sizeof *operations);
		break;
	default:
		for (; commit < record->index; commit++)
			service_execute(commit + 1, operations[commit + 1]);
	}
}

static void append(struct command command)
{
	journal_add((struct record){.type = RECORD_APPEND, .command = command});
}

static void stage(struct command command)
{
	journal_add((struct record){.type = RECORD_STAGE, .index = ++fetched, .command = command});
}

static void install(void)
{
	journal_add((struct record){.type = RECORD_INSTALL, .index = fetched});
	journal_sync();
}

/* It needs no sync, because a replica can learn it again. */
static void commit_up_to(uint32_t index)
{
	if (index > commit)
		journal_add((struct record){.type = RECORD_COMMIT, .index = index});
}

static uint32_t primary(void)
{
	return view % SERVERS + 1;
}

static bool is_normal(void)
{
	return log_view == view && !source;
}

static bool is_leading(void)
{
	return is_normal() && primary() == self;
}

static void reset_timeout(void)
{
	timeout_at = now + random_between(TIMEOUT_MS, 2 * TIMEOUT_MS);
}

/* PREPARE and NEW_STATE carry a batch of the operations after the given one. */
static void send_to(uint32_t server, int type, uint32_t after)
{
	struct message m = {{type, sizeof m}, self, view, log_view, last, commit, .after = after};

	if ((type == PREPARE || type == NEW_STATE) && after < last) {
		m.count = MIN(last - after, BATCH_MAX);
		memcpy(m.commands, &operations[after + 1], m.count * sizeof *operations);
	}
	net_send((int)server, &m.header);
}

/* Sends what the replica's status calls for. The first PREPARE of a view also announces its start. */
static void broadcast(void)
{
	for (uint32_t server = 1; server <= SERVERS; server++) {
		if (server == source)
			send_to(server, GET_STATE, fetched);
		else if (server != self && is_leading())
			send_to(server, PREPARE, acknowledged[server]);
		else if (server != self && !source && !is_normal())
			send_to(server, DO_VIEW_CHANGE, 0);
	}
	resend_at = now + RESEND_MS;
}

/* ---- view changes and state transfer ---- */

static void reset_view_state(void)
{
	source = 0;
	reports = 1U << self;
	best = (struct message){.from = self, .log_view = log_view, .last = last};
	memset(acknowledged, 0, sizeof acknowledged);
	service_forget_clients();
	reset_timeout();
}

static void enter_view(uint32_t number)
{
	journal_add((struct record){.type = RECORD_VIEW, .epoch = number});
	journal_sync();
	log_line("changing to view %u", view);
	reset_view_state();
	resend_at = now;
}

static void become_normal(void)
{
	install();
	source = 0;
	log_line("became %s in view %u with %u operations", is_leading() ? "primary" : "backup", view, last);
	if (is_leading())
		broadcast();
	else
		send_to(primary(), PREPARE_OK, 0);
}

/* The operations after the commit number may have been replaced in a later view, so they are fetched too. */
static void start_transfer(uint32_t server)
{
	log_line("fetching the log of replica %u after operation %u", server, commit);
	source = server;
	fetched = commit;
	/* The bug: until the transfer ends, the shortened log counts as the newest in a view change. */
	if (server == primary() && planted("vr-early-log-view"))
		install();
	broadcast();
}

static void on_new_state(const struct message *m)
{
	SIMRUN_ASSERT(m->last >= commit, "view %u has %u operations, but %u are committed", view, m->last, commit);
	for (uint32_t i = 0; i < m->count; i++)
		stage(m->commands[i]);
	if (fetched < m->last)
		broadcast();
	else
		become_normal();
}

static void on_do_view_change(const struct message *m)
{
	reports |= 1U << m->from;
	if (m->log_view > best.log_view || (m->log_view == best.log_view && m->last > best.last))
		best = *m;
	if (__builtin_popcount(reports) < QUORUM)
		return;
	if (best.from != self) {
		start_transfer(best.from);
		return;
	}
	for (fetched = commit; fetched < last;)
		stage(operations[fetched + 1]);
	become_normal();
}

/* ---- normal operation ---- */

static void on_request(connection_id client, const struct request *request)
{
	if (!is_leading()) {
		net_answer(client, *request, TYPE_REDIRECT, is_normal() ? primary() : 0);
		return;
	}
	append(service_admit(last + 1, client, request));
	journal_sync();
	broadcast();
}

static void on_prepare(const struct message *m)
{
	uint32_t before = last;

	reset_timeout();
	if (!is_normal()) {
		if (!source)
			start_transfer(m->from);
		return;
	}
	while (m->after <= last && last < m->after + m->count)
		append(m->commands[last - m->after]);
	if (last > before)
		journal_sync();
	commit_up_to(MIN(m->commit, last));
	send_to(m->from, PREPARE_OK, 0);
}

static void on_prepare_ok(const struct message *m)
{
	if (m->last <= acknowledged[m->from])
		return;
	acknowledged[m->from] = m->last;
	_Static_assert(QUORUM == 2, "the primary and one backup must be a quorum");
	commit_up_to(m->last);
	if (m->last < commit)
		send_to(m->from, PREPARE, m->last);
}

/* ---- the event loop ---- */

static void on_message(connection_id from, const void *message)
{
	const struct message *m = message;
	int type = ((const struct header *)message)->type;

	now = now_ms();
	if (type < TYPE_PRIVATE) {
		on_request(from, message);
		return;
	}
	if (m->view < view)
		return;
	if (m->view > view)
		enter_view(m->view);
	if (type == PREPARE)
		on_prepare(m);
	else if (type == PREPARE_OK && is_leading())
		on_prepare_ok(m);
	else if (type == DO_VIEW_CHANGE && primary() == self && !is_normal() && !source)
		on_do_view_change(m);
	else if (type == GET_STATE)
		send_to(m->from, NEW_STATE, m->after);
	else if (type == NEW_STATE && m->from == source && m->after == fetched)
		on_new_state(m);
}

static int64_t next_timer(void)
{
	if (!is_normal())
		return MIN(resend_at, timeout_at);
	return is_leading() ? resend_at : timeout_at;
}

int main(int argc, char **argv)
{
	SIMRUN_ASSERT(argc == 2, "usage: vr NUMBER");
	self = number_argument(argv[1]);
	directory_enter(file_name("data", self));
	journal_open(on_record);
	log_line("started in view %u with %u operations, of which %u are committed", view, last, commit);
	net_listen();
	now = now_ms();
	reset_view_state();
	for (;;) {
		net_poll(next_timer() - now, on_message);
		now = now_ms();
		if (!is_leading() && now >= timeout_at)
			enter_view(view + 1);
		if (now >= resend_at)
			broadcast();
	}
}
