/*
 * paxos NUMBER: one of five servers of a key-value store on Multi-Paxos. Each is proposer, acceptor and learner.
 * One first phase covers all open slots. A candidate must know as many chosen slots as the acceptors that promise.
 * A leader steps down when it does not hear from a quorum.
 */
#include <string.h>

#include "../common/journal.h"
#include "../common/system.h"
#include "simrun.h"

enum {
	SERVERS = 5,
	QUORUM = SERVERS / 2 + 1,
	RESEND_MS = 100,
	ELECTION_MS = 300, /* a timeout is up to twice as long */
	WINDOW = 16,       /* a server accepts only this many slots after the chosen ones, so a promise has them all */
};

enum { PREPARE = TYPE_PRIVATE, PROMISE, ACCEPT, ACCEPTED, REJECTED };
enum { RECORD_PROMISE, RECORD_ACCEPT, RECORD_CHOSEN };
enum role { FOLLOWER, CANDIDATE, LEADER };

struct slot {
	uint32_t ballot; /* 0: empty */
	struct command command;
};

struct message {
	struct header header;
	uint32_t from, ballot, chosen;
	uint32_t index; /* the slot before the batch; in ACCEPTED, the result of accepted_up_to() */
	uint32_t count;
	struct slot slots[WINDOW];
};

/* The journal has these. All slots up to chosen are known to be chosen. */
static uint32_t promised, chosen;
static struct slot slots[LOG_MAX];

static uint32_t self, leader;
static enum role role;
static int64_t now, resend_at;
static int64_t election_at; /* a leader checks its quorum then */

/* The candidate's: who has promised, and the proposal with the highest ballot for each open slot. */
static bool has_promised[SERVERS + 1];
static int promise_count;
static struct slot reported[WINDOW];

/* The leader's. */
static uint32_t last, accepted[SERVERS + 1];
static uint32_t active; /* a bit for each server that has answered since the last check of the quorum */

static void on_record(const struct record *record)
{
	promised = MAX(promised, record->epoch);
	if (record->type == RECORD_ACCEPT)
		slots[record->index] = (struct slot){record->epoch, record->command};
	for (; record->type == RECORD_CHOSEN && chosen < record->index; chosen++)
		service_execute(chosen + 1, slots[chosen + 1].command);
}

static void promise(uint32_t ballot)
{
	journal_add((struct record){.type = RECORD_PROMISE, .epoch = ballot});
	journal_sync();
}

static void accept_command(uint32_t index, struct command command)
{
	journal_add((struct record){.type = RECORD_ACCEPT, .epoch = promised, .index = index, .command = command});
}

/* It needs no sync, because a server can learn it again. */
static void learn(uint32_t index)
{
	if (index > chosen)
		journal_add((struct record){.type = RECORD_CHOSEN, .index = index});
}

static void send_to(uint32_t server, int type, struct message message)
{
	message.header = (struct header){type, offsetof(struct message, slots) + message.count * sizeof(struct slot)};
	message.from = self;
	message.ballot = promised;
	message.chosen = chosen;
	net_send((int)server, &message.header);
}

static void send_slots(uint32_t server, int type, uint32_t after, uint32_t count)
{
	struct message message = {.index = after, .count = count};

	memcpy(message.slots, &slots[after + 1], count * sizeof *slots);
	send_to(server, type, message);
}

static void reset_election_timer(void)
{
	election_at = now + random_between(ELECTION_MS, 2 * ELECTION_MS);
}

/* ---- the proposer ---- */

static void send_accept(uint32_t server)
{
	send_slots(server, ACCEPT, accepted[server], MIN(last - accepted[server], WINDOW));
}

static void broadcast(void)
{
	for (uint32_t server = 1; server <= SERVERS; server++) {
		if (role == LEADER && server != self)
			send_accept(server);
		else if (role == CANDIDATE && server != self)
			send_to(server, PREPARE, (struct message){0});
	}
	resend_at = now + RESEND_MS;
}

static void campaign(void)
{
	promise((promised / SERVERS + 1) * SERVERS + self - 1);
	log_line("preparing ballot %u", promised);
	role = CANDIDATE;
	leader = 0;
	memset(has_promised, 0, sizeof has_promised);
	has_promised[self] = true;
	promise_count = 1;
	memcpy(reported, &slots[chosen + 1], sizeof reported);
	reset_election_timer();
	broadcast();
}

static void start_quorum_check(void)
{
	active = 1U << self;
	election_at = now + ELECTION_MS;
}

/* Proposes the reported commands again. An empty slot between them gets the command that changes nothing. */
static void become_leader(void)
{
	uint32_t count = WINDOW;

	while (count && !reported[count - 1].ballot)
		count--;
	for (uint32_t i = 0; i < count; i++)
		accept_command(chosen + 1 + i, reported[i].command);
	journal_sync();
	log_line("became leader with ballot %u", promised);
	role = LEADER;
	leader = self;
	last = chosen + count;
	for (uint32_t server = 1; server <= SERVERS; server++)
		accepted[server] = chosen;
	start_quorum_check();
	broadcast();
}

static void become_follower(void)
{
	if (role == LEADER) {
		log_line("stepped down at ballot %u", promised);
		service_forget_clients();
		reset_election_timer();
	}
	role = FOLLOWER;
	leader = 0;
}

static void on_promise(const struct message *m)
{
	/* The bug: an acceptor that answers again after a restart counts twice. It takes five servers to matter. */
	if (has_promised[m->from] && !planted("paxos-double-promise"))
		return;
	has_promised[m->from] = true;
	for (uint32_t i = 0; i < m->count; i++)
		if (m->slots[i].ballot > reported[i].ballot)
			reported[i] = m->slots[i];
	if (++promise_count == QUORUM)
		become_leader();
}

static void on_accepted(const struct message *m)
{
	uint32_t before = accepted[m->from];

	active |= 1U << m->from;
	accepted[m->from] = MIN(m->index, last);
	accepted[self] = last;
	for (uint32_t index = last; index > chosen; index--) {
		int copies = 0;

		for (uint32_t server = 1; server <= SERVERS; server++)
			copies += accepted[server] >= index;
		if (copies >= QUORUM)
			learn(index);
	}
	if (accepted[m->from] != before && accepted[m->from] < chosen)
		send_accept(m->from);
}

static void on_request(connection_id client, const struct request *request)
{
	if (role != LEADER || last == chosen + WINDOW) {
		net_answer(client, *request, TYPE_REDIRECT, role == LEADER ? 0 : leader);
		return;
	}
	last++;
	accept_command(last, service_admit(last, client, request));
	journal_sync();
	broadcast();
}

/* ---- the acceptor ---- */

static void yield_to(uint32_t ballot)
{
	if (ballot == promised)
		return;
	promise(ballot);
	become_follower();
}

/* A candidate repeats its request for the servers that it could not reach. The others need not answer again. */
static void on_prepare(const struct message *m)
{
	static uint32_t answered;

	if (m->chosen < chosen || m->ballot == answered)
		return;
	answered = m->ballot;
	yield_to(m->ballot);
	reset_election_timer();
	send_slots(m->from, PROMISE, m->chosen, WINDOW);
}

/* Each slot up to the result is chosen, or was accepted in the promised ballot. */
static uint32_t accepted_up_to(void)
{
	uint32_t index = chosen;

	while (slots[index + 1].ballot == promised)
		index++;
	return index;
}

static void on_accept(const struct message *m)
{
	bool changed = false;

	yield_to(m->ballot);
	if (leader != m->from)
		log_line("following server %u with ballot %u", m->from, promised);
	leader = m->from;
	reset_election_timer();
	for (uint32_t i = 0, index = m->index + 1; i < m->count && index <= chosen + WINDOW; i++, index++) {
		struct command own = slots[index].command, proposed = m->slots[i].command;

		if (index <= chosen) {
			SIMRUN_ASSERT(own.key == proposed.key && own.value == proposed.value,
				      "slot %u is chosen, but ballot %u proposes another command", index, promised);
		} else if (slots[index].ballot != promised) {
			accept_command(index, proposed);
			changed = true;
		}
	}
	if (changed)
		journal_sync();
	learn(MIN(m->chosen, accepted_up_to()));
	send_to(m->from, ACCEPTED, (struct message){.index = accepted_up_to()});
}

/* ---- the event loop ---- */

static void on_message(connection_id from, const void *message)
{
	const struct message *m = message;
	int type = ((const struct header *)message)->type;

	now = now_ms();
	if (type < TYPE_PRIVATE) {
		on_request(from, message);
	} else if (m->ballot < promised) {
		if (type == PREPARE || type == ACCEPT)
			send_to(m->from, REJECTED, (struct message){0});
	} else if (type == PREPARE) {
		on_prepare(m);
	} else if (type == ACCEPT) {
		on_accept(m);
	} else if (type == REJECTED) {
		yield_to(m->ballot);
	} else if (type == PROMISE && role == CANDIDATE) {
		on_promise(m);
	} else if (type == ACCEPTED && role == LEADER) {
		on_accepted(m);
	}
}

static void run_timers(void)
{
	now = now_ms();
	if (now >= election_at) {
		if (role != LEADER)
			campaign();
		else if (__builtin_popcount(active) >= QUORUM)
			start_quorum_check();
		else
			become_follower();
	}
	if (role != FOLLOWER && now >= resend_at)
		broadcast();
}

int main(int argc, char **argv)
{
	SIMRUN_ASSERT(argc == 2, "usage: paxos NUMBER");
	self = number_argument(argv[1]);
	directory_enter(file_name("data", self));
	journal_open(on_record);
	log_line("started with ballot %u and %u chosen slots", promised, chosen);
	net_listen();
	now = now_ms();
	reset_election_timer();
	for (;;) {
		net_poll((role == FOLLOWER ? election_at : MIN(election_at, resend_at)) - now, on_message);
		run_timers();
	}
}
