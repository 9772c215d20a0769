/*
 * raft NUMBER: one of three servers of a key-value store. It has pre-votes, a leader that steps down without a quorum,
 * pipelined replication, snapshots, and reads that a round of heartbeats confirms (read index).
 */
#include <stdlib.h>
#include <string.h>

#include "../common/net.h"
#include "../common/system.h"
#include "simrun.h"
#include "storage.h"

enum {
	SERVERS = 3,
	QUORUM = SERVERS / 2 + 1,
	HEARTBEAT_MS = 100,
	ELECTION_MS = 300, /* a timeout is up to twice as long */
	READ_RETRY_MS = 200,
	BATCH_MAX = 4,
	SNAPSHOT_INTERVAL = 12,
	WAITING_MAX = 64,
};

enum { PRE_VOTE = TYPE_PRIVATE, PRE_VOTE_ANSWER, VOTE, VOTE_ANSWER, APPEND, APPEND_ANSWER, SNAPSHOT };
enum role { FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER };

struct message {
	struct header header;
	uint32_t from, term;
	uint32_t index, index_term; /* a candidate's last entry, or the one before the batch; in an answer, see below */
	uint32_t commit, read_round, accepted, count;
	union {
		struct entry entries[BATCH_MAX];
		struct snapshot snapshot;
	};
};

/* What the leader knows about a server. It probes with single entries until the logs match. */
struct progress {
	uint32_t next, match, read_round;
	bool probing;
	bool active; /* it has answered since the last check of the quorum */
};

/* A write waits for its index, and a read for its round. */
struct waiting {
	connection_id client;
	struct request request;
	uint32_t until;
};

static uint32_t self, leader, votes; /* votes has a bit for each server */
static enum role role;
static int64_t now, timer, leader_heard_at, read_round_at, quorum_checked_at;
static struct snapshot machine; /* with every entry up to its index applied */
static struct progress progress[SERVERS + 1];
static struct waiting waiting[WAITING_MAX];
static int waiting_count;
static uint32_t read_round;

static void send_to(uint32_t server, int type, struct message message)
{
	message.header = (struct header){type, sizeof message};
	message.from = self;
	if (!message.term)
		message.term = storage.term;
	net_send((int)server, &message.header);
}

static void reset_election_timer(void)
{
	timer = now + random_between(ELECTION_MS, 2 * ELECTION_MS);
}

/* ---- the state machine ---- */

static void apply_committed(void)
{
	while (machine.index < storage.commit) {
		const struct entry *entry = &storage.entries[++machine.index];

		machine.term = entry->term;
		if (entry->key != NO_KEY)
			machine.values[entry->key] = entry->value;
	}
	if (machine.index >= storage.snapshot.index + SNAPSHOT_INTERVAL && !getenv("WHOLE_LOG")) {
		storage_compact(machine);
		log_line("saved a snapshot at index %u", machine.index);
	}
}

static void commit_up_to(uint32_t index)
{
	if (index > storage.commit) {
		storage_set_commit(index);
		apply_committed();
	}
}

/* ---- the leader ---- */

static void replicate_to(uint32_t server)
{
	struct progress *p = &progress[server];
	struct message message = {.index = p->next - 1, .commit = storage.commit, .read_round = read_round};

	message.index_term = storage_term_at(message.index);
	if (p->next < storage.first || (message.index && !message.index_term)) {
		message.snapshot = storage.snapshot;
		send_to(server, SNAPSHOT, message);
		p->next = storage.snapshot.index + 1;
		p->probing = true;
		return;
	}
	message.count = MIN(storage.last - message.index, p->probing ? 1U : BATCH_MAX);
	memcpy(message.entries, &storage.entries[p->next], message.count * sizeof *message.entries);
	if (!p->probing)
		p->next += message.count;
	send_to(server, APPEND, message);
}

static void replicate(void)
{
	for (uint32_t server = 1; server <= SERVERS; server++)
		if (server != self)
			replicate_to(server);
	timer = now + HEARTBEAT_MS;
}

static void propose(uint32_t key, uint32_t value)
{
	struct entry entry = {0, storage.last + 1, storage.term, key, value};

	storage_append(&entry, 1);
	replicate();
}

static void advance_commit(void)
{
	for (uint32_t index = storage.last; index > storage.commit; index--) {
		int copies = 1;

		for (uint32_t server = 1; server <= SERVERS; server++)
			copies += progress[server].match >= index;
		/* The bug: a later leader can still overwrite an entry of an earlier term that a majority has. */
		if (copies >= QUORUM && (storage_term_at(index) == storage.term || planted("raft-figure-8")))
			commit_up_to(index);
	}
}

static bool round_confirmed(uint32_t round)
{
	int confirmations = 1;

	for (uint32_t server = 1; server <= SERVERS; server++)
		confirmations += progress[server].read_round >= round;
	return confirmations >= QUORUM;
}

/* One round is in flight at a time. The reads that arrive meanwhile share the next. */
static void start_read_round(void)
{
	bool wanted = false, in_flight = !round_confirmed(read_round);

	for (int i = 0; i < waiting_count; i++)
		wanted |= waiting[i].request.header.type == TYPE_GET && waiting[i].until > read_round;
	if (!wanted || (in_flight && now - read_round_at < READ_RETRY_MS))
		return;
	if (in_flight)
		log_line("read round %u took too long, retrying", read_round);
	/* The bug: a retry keeps its number, so late answers to the first attempt confirm reads that came after them.
	 */
	if (!(in_flight && planted("raft-read-retry"))) {
		read_round++;
		read_round_at = now;
	}
	for (int i = 0; i < waiting_count; i++)
		if (waiting[i].request.header.type == TYPE_GET)
			waiting[i].until = MIN(waiting[i].until, read_round);
	replicate();
}

static bool can_answer(const struct waiting *w)
{
	if (w->request.header.type == TYPE_PUT)
		return w->until <= machine.index;
	/* Until an entry of its own term is committed, a leader may not have applied all that is committed. */
	return round_confirmed(w->until) && machine.term == storage.term;
}

static void answer_clients(void)
{
	int kept = 0;

	for (int i = 0; i < waiting_count; i++) {
		const struct waiting *w = &waiting[i];

		if (can_answer(w))
			net_answer(w->client, w->request, TYPE_DONE, machine.values[w->request.key]);
		else
			waiting[kept++] = *w;
	}
	waiting_count = kept;
}

/* The index is the last that matches if the batch was accepted, and otherwise the last that may match. */
static void on_append_answer(const struct message *m)
{
	struct progress *p = &progress[m->from];

	p->active = true;
	p->read_round = MAX(p->read_round, m->read_round);
	if (m->accepted) {
		p->match = MAX(p->match, m->index);
		p->next = MAX(p->next, p->match + 1);
		p->probing = false;
		advance_commit();
		/* Less than a full batch waits for the next proposal or heartbeat. */
		if (p->next + BATCH_MAX <= storage.last + 1)
			replicate_to(m->from);
	} else if (MAX(m->index, p->match) + 1 < p->next) {
		p->next = MAX(m->index, p->match) + 1;
		p->probing = true;
		replicate_to(m->from);
	}
	answer_clients();
	start_read_round();
}

static void on_request(connection_id client, const struct request *request)
{
	bool put = request->header.type == TYPE_PUT;

	SIMRUN_ASSERT(request->key < KEYS, "invalid key %u", request->key);
	if (role != LEADER || waiting_count == WAITING_MAX) {
		net_answer(client, *request, TYPE_REDIRECT, leader);
		return;
	}
	waiting[waiting_count++] = (struct waiting){client, *request, put ? storage.last + 1 : read_round + 1};
	if (put)
		propose(request->key, request->value);
	else
		start_read_round();
}

static bool check_quorum(void)
{
	int active = 1;

	for (uint32_t server = 1; server <= SERVERS; server++) {
		active += progress[server].active;
		progress[server].active = false;
	}
	quorum_checked_at = now;
	return active >= QUORUM;
}

/* ---- elections ---- */

static void become_follower(uint32_t term)
{
	if (term > storage.term)
		storage_set_vote(term, 0);
	if (role == LEADER) {
		log_line("stepped down at term %u", term);
		reset_election_timer();
	}
	role = FOLLOWER;
	leader = 0;
	waiting_count = 0; /* the outcome is unknown, so the clients time out */
}

static void become_leader(void)
{
	log_line("became leader at term %u", storage.term);
	role = LEADER;
	leader = self;
	read_round = 0;
	quorum_checked_at = now;
	for (uint32_t server = 1; server <= SERVERS; server++)
		progress[server] = (struct progress){.next = storage.last + 1, .probing = true};
	propose(NO_KEY, 0);
}

static void campaign(enum role as)
{
	struct message message = {.term = storage.term + 1, .index = storage.last};

	message.index_term = storage_term_at(storage.last);
	role = as;
	leader = 0;
	votes = 1U << self;
	reset_election_timer();
	if (as == CANDIDATE) {
		storage_set_vote(message.term, self);
		log_line("became candidate at term %u", storage.term);
	}
	for (uint32_t server = 1; server <= SERVERS; server++)
		if (server != self)
			send_to(server, as == CANDIDATE ? VOTE : PRE_VOTE, message);
}

static bool up_to_date(const struct message *m)
{
	uint32_t last_term = storage_term_at(storage.last);

	return m->index_term > last_term || (m->index_term == last_term && m->index >= storage.last);
}

/* A pre-vote and its grant carry the term that the sender would start. A refusal carries the voter's term. */
static void on_pre_vote(const struct message *m)
{
	bool has_leader = role == LEADER || (leader && now - leader_heard_at < ELECTION_MS);
	bool granted = m->term > storage.term && !has_leader && up_to_date(m);

	send_to(m->from, PRE_VOTE_ANSWER, (struct message){.term = granted ? m->term : 0, .accepted = granted});
}

static void on_vote(const struct message *m)
{
	bool granted = (!storage.vote || storage.vote == m->from) && up_to_date(m);

	if (granted) {
		storage_set_vote(storage.term, m->from);
		reset_election_timer();
	}
	send_to(m->from, VOTE_ANSWER, (struct message){.accepted = granted});
}

static bool wins_with(uint32_t voter)
{
	votes |= 1U << voter;
	return __builtin_popcount(votes) >= QUORUM;
}

/* ---- followers ---- */

/* Whether the log has this entry. Those that were compacted are committed, so every leader has them too. */
static bool has_entry(uint32_t index, uint32_t term)
{
	uint32_t own = storage_term_at(index);

	if (index > storage.last)
		return false;
	if (!own || own == term)
		return true;
	SIMRUN_ASSERT(index > storage.commit, "committed entry %u has term %u, but the leader's has term %u", index,
		      own, term);
	return false;
}

static void answer_leader(const struct message *m, bool accepted, uint32_t index)
{
	struct message answer = {.index = index, .read_round = m->read_round, .accepted = accepted};

	send_to(m->from, APPEND_ANSWER, answer);
}

static void on_append(const struct message *m)
{
	uint32_t known = 0, matching = m->index + m->count;

	if (!has_entry(m->index, m->index_term)) {
		answer_leader(m, false, m->index > storage.last ? storage.last : storage.commit);
		return;
	}
	while (known < m->count && has_entry(m->entries[known].index, m->entries[known].term))
		known++;
	if (known < m->count && m->entries[known].index <= storage.last) {
		log_line("discarding conflicting entries from index %u", m->entries[known].index);
		storage_truncate(m->entries[known].index);
	}
	storage_append(m->entries + known, m->count - known);
	/* The bug: the entries after the batch have not been compared with the leader's. */
	commit_up_to(MIN(m->commit, planted("raft-unchecked-tail") ? storage.last : matching));
	answer_leader(m, true, matching);
}

static void on_snapshot(const struct message *m)
{
	if (has_entry(m->snapshot.index, m->snapshot.term)) {
		commit_up_to(m->snapshot.index);
	} else {
		log_line("installing a snapshot at index %u", m->snapshot.index);
		storage_install(m->snapshot);
		machine = m->snapshot;
	}
	answer_leader(m, true, m->snapshot.index);
}

static void follow(uint32_t server)
{
	SIMRUN_ASSERT(role != LEADER, "two leaders in term %u", storage.term);
	if (leader != server)
		log_line("following server %u at term %u", server, storage.term);
	role = FOLLOWER;
	leader = server;
	leader_heard_at = now;
	reset_election_timer();
}

/* ---- the event loop ---- */

static void on_message_of_term(const struct message *m)
{
	switch (m->header.type) {
	case VOTE:
		on_vote(m);
		break;
	case VOTE_ANSWER:
		if (role == CANDIDATE && m->accepted && wins_with(m->from))
			become_leader();
		break;
	case APPEND:
		follow(m->from);
		on_append(m);
		break;
	case SNAPSHOT:
		follow(m->from);
		on_snapshot(m);
		break;
	case APPEND_ANSWER:
		if (role == LEADER)
			on_append_answer(m);
		break;
	default:
		break;
	}
}

static void on_message(connection_id from, const void *message)
{
	const struct message *m = message;
	int type = ((const struct header *)message)->type;

	now = now_ms();
	if (type < TYPE_PRIVATE) {
		on_request(from, message);
	} else if (type == PRE_VOTE) {
		on_pre_vote(m);
	} else if (type == PRE_VOTE_ANSWER && m->accepted) {
		if (role == PRE_CANDIDATE && m->term == storage.term + 1 && wins_with(m->from))
			campaign(CANDIDATE);
	} else if (m->term >= storage.term) {
		if (m->term > storage.term)
			become_follower(m->term);
		on_message_of_term(m);
	} else if (type == APPEND || type == SNAPSHOT) {
		/* A refusal tells the sender the newer term, and has no other effect. */
		send_to(m->from, PRE_VOTE_ANSWER, (struct message){0});
	}
}

static void run_timers(void)
{
	now = now_ms();
	if (role == LEADER && now - quorum_checked_at >= ELECTION_MS && !check_quorum())
		become_follower(storage.term);
	if (now < timer)
		return;
	if (role == LEADER)
		replicate();
	else
		campaign(PRE_CANDIDATE);
}

int main(int argc, char **argv)
{
	SIMRUN_ASSERT(argc == 2, "usage: raft NUMBER");
	self = number_argument(argv[1]);
	directory_enter(file_name("data", self));
	storage_recover();
	machine = storage.snapshot;
	apply_committed();
	log_line("started at term %u with commit index %u and last index %u", storage.term, storage.commit,
		 storage.last);
	net_listen();
	now = now_ms();
	reset_election_timer();
	for (;;) {
		net_poll(timer - now, on_message);
		run_timers();
	}
}
