/*
 * A member of a replicated key-value store with three members and no leader. Each key is a CASPaxos register.
 *
 *     store MEMBER DIRECTORY
 *
 * MEMBER is 1, 2 or 3. A member listens on port 7400 + MEMBER of 127.0.0.1: with UDP for the other members, and with
 * TCP for the requests of "simrun workload register". It coordinates one request at a time. A change needs a round of
 * prepare and a round of accept. A read first tries a query, which is enough if a majority has accepted the same
 * ballot.
 */
#include "storage.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { FIRST_PORT = 7401, MAJORITY = 2, CLIENTS = 32, LINE_SIZE = 256 };
enum { ROUND_MS = 100, REQUEST_MS = 1500, BACKOFF_MS = 20 };
enum { ERROR_UNKNOWN = 13, ERROR_MALFORMED = 12, ERROR_ABORTED = 14, ERROR_MISMATCH = 22 };

enum phase { BACKOFF, QUERY, PREPARE, ACCEPT };
enum operation { READ, WRITE, CAS };

/* A datagram between members. A reply repeats the round, phase and key of its request. */
struct message {
	uint64_t round;
	uint32_t phase, is_reply, sender, key, ballot, granted;
	struct slot slot; /* in a reply, the acceptor's state; in an accept, only the content is used */
};

struct client {
	int fd; /* -1 if the entry is free */
	size_t length;
	char input[LINE_SIZE];
};

/* The request that this member coordinates. */
static struct request {
	struct client *client; /* NULL if there is no request */
	enum operation operation;
	uint32_t key;
	int64_t expected, value;
	uint32_t id;   /* the first ballot, which no other request for the key can have */
	bool proposed; /* whether an accept with the change has been sent */
	enum phase phase;
	uint64_t round; /* a random number that matches replies to the current round */
	uint32_t ballot, highest_ballot;
	unsigned voters;  /* one bit for each member that has granted this round */
	struct slot best; /* the reply with the highest accepted ballot; in the accept phase, the proposal */
	int64_t round_ms, retry_at, deadline;
} request;

static struct client clients[CLIENTS];
static uint32_t self;
static int peer_fd;

static int64_t now_ms(void)
{
	struct timespec now;
	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static uint64_t random_number(void)
{
	uint64_t number;
	if (getrandom(&number, sizeof number, 0) != sizeof number)
		die("getrandom");
	return number;
}

static struct sockaddr_in address_of(uint32_t member)
{
	return (struct sockaddr_in){
		.sin_family = AF_INET, .sin_port = htons(FIRST_PORT + member), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

/* Sends a datagram. Errors are ignored, because the coordinator retries after a timeout. */
static void send_to(uint32_t member, const struct message *message)
{
	struct sockaddr_in address = address_of(member);
	sendto(peer_fd, message, sizeof *message, 0, (struct sockaddr *)&address, sizeof address);
}

/* Handles a request as an acceptor, and returns the reply. Whatever the reply shows is durable. */
static struct message vote(struct message message)
{
	struct slot slot = storage_get(message.key);
	message.granted = message.phase == QUERY || message.ballot >= slot.promised;
	if (message.granted && message.phase != QUERY) {
		slot.promised = message.ballot;
		if (message.phase == ACCEPT) {
			slot.accepted = message.ballot;
			slot.content = message.slot.content;
		}
		storage_put(message.key, slot);
	}
	message.is_reply = true;
	message.sender = self;
	message.slot = slot;
	return message;
}

/* Sends a line to the client of the request, and ends the request. The next read notices a broken connection. */
static void answer(const char *line)
{
	for (size_t left = strlen(line); left > 0;) {
		ssize_t sent = send(request.client->fd, line, left, MSG_NOSIGNAL);
		if (sent < 0 && errno == EINTR)
			continue;
		if (sent < 0)
			break;
		line += sent;
		left -= sent;
	}
	request.client = NULL;
}

static void answer_error(int code)
{
	char line[LINE_SIZE];
	snprintf(line, sizeof line, "{\"type\":\"error\",\"code\":%d}\n", code);
	answer(line);
}

/* Answers the request from the content that a majority has accepted. */
static void answer_result(struct content content)
{
	if (request.operation == READ) {
		char line[LINE_SIZE] = "{\"type\":\"read_ok\",\"value\":null}\n";
		if (content.present)
			snprintf(line, sizeof line, "{\"type\":\"read_ok\",\"value\":%" PRId64 "}\n", content.value);
		answer(line);
	} else if (content.last_change[self] != request.id) {
		answer_error(ERROR_MISMATCH);
	} else {
		answer(request.operation == WRITE ? "{\"type\":\"write_ok\"}\n" : "{\"type\":\"cas_ok\"}\n");
	}
}

static void back_off(void)
{
	request.phase = BACKOFF;
	request.retry_at = now_ms() + 1 + (int64_t)(random_number() % BACKOFF_MS);
}

/*
 * Starts a round with this member's own vote, and asks the others. The own vote comes first, so a ballot is durable
 * before it is sent, and is not used again after a restart.
 */
static void start_round(enum phase phase)
{
	request.phase = phase;
	request.round = random_number();
	struct message message = {.round = request.round,
				  .phase = phase,
				  .sender = self,
				  .key = request.key,
				  .ballot = request.ballot,
				  .slot = request.best};
	struct message own = vote(message);
	if (!own.granted) {
		back_off();
		return;
	}
	request.best = own.slot;
	request.voters = 1u << self;
	request.retry_at = now_ms() + request.round_ms;
	for (uint32_t member = 0; member < MEMBERS; member++)
		if (member != self)
			send_to(member, &message);
}

/* Starts a round of prepare with a ballot of this member that exceeds all known ones. */
static void start_prepare(void)
{
	uint32_t promised = storage_get(request.key).promised;
	uint32_t highest = promised > request.highest_ballot ? promised : request.highest_ballot;
	request.ballot = (highest / MEMBERS + 1) * MEMBERS + self;
	if (!request.id)
		request.id = request.ballot;
	start_round(PREPARE);
}

/* Applies the request to the newest content, unless an earlier attempt has done so, and proposes the result. */
static void start_accept(void)
{
	struct content *content = &request.best.content;
	bool matches = content->present && content->value == request.expected;
	if (content->last_change[self] != request.id &&
	    (request.operation == WRITE || (request.operation == CAS && matches))) {
		content->present = true;
		content->value = request.value;
		content->last_change[self] = request.id;
		request.proposed = true;
	}
	start_round(ACCEPT);
}

/* Counts another member's reply, and advances the request when a majority has granted the round. */
static void handle_reply(const struct message *reply)
{
	if (!request.client || reply->round != request.round || reply->phase != request.phase)
		return;
	if (reply->slot.promised > request.highest_ballot)
		request.highest_ballot = reply->slot.promised;
	if (!reply->granted) {
		back_off();
		return;
	}
	if (request.phase == QUERY && reply->slot.accepted != request.best.accepted) {
		start_prepare();
		return;
	}
	if (request.phase == PREPARE && reply->slot.accepted > request.best.accepted)
		request.best = reply->slot;
	request.voters |= 1u << reply->sender;
	if (__builtin_popcount(request.voters) < MAJORITY)
		return;
	if (request.phase == PREPARE)
		start_accept();
	else
		answer_result(request.best.content);
}

static void receive_datagram(void)
{
	struct message message;
	if (recv(peer_fd, &message, sizeof message, 0) != sizeof message || message.key >= KEYS ||
	    message.sender >= MEMBERS)
		return;
	if (message.is_reply) {
		handle_reply(&message);
	} else {
		struct message reply = vote(message);
		send_to(message.sender, &reply);
	}
}

/* Gives up the request at its deadline, or retries it if its round or its back-off has timed out. */
static void handle_timeouts(void)
{
	int64_t now = now_ms();
	if (request.client && now >= request.deadline) {
		answer_error(request.proposed ? ERROR_UNKNOWN : ERROR_ABORTED);
	} else if (request.client && now >= request.retry_at) {
		if (request.phase != BACKOFF)
			request.round_ms *= 2;
		start_prepare();
	}
}

/* Returns the number that follows a label in a line of JSON, or -1 if the label is missing. */
static int64_t number_after(const char *line, const char *label)
{
	const char *found = strstr(line, label);
	return found ? strtoll(found + strlen(label), NULL, 10) : -1;
}

static void start_request(struct client *client, const char *line)
{
	int64_t key = number_after(line, "\"key\":");
	request =
		(struct request){.client = client, .key = key, .round_ms = ROUND_MS, .deadline = now_ms() + REQUEST_MS};
	bool valid_key = key >= 0 && key < KEYS;
	if (valid_key && strstr(line, "\"read\"")) {
		request.operation = READ;
		start_round(QUERY);
	} else if (valid_key && strstr(line, "\"write\"")) {
		request.operation = WRITE;
		request.value = number_after(line, "\"value\":");
		start_prepare();
	} else if (valid_key && strstr(line, "\"cas\"")) {
		request.operation = CAS;
		request.expected = number_after(line, "\"from\":");
		request.value = number_after(line, "\"to\":");
		start_prepare();
	} else {
		answer_error(ERROR_MALFORMED);
	}
}

/* Reads from a client, and starts its request if the line is complete. A client has at most one open request. */
static void read_client(struct client *client)
{
	ssize_t size = recv(client->fd, client->input + client->length, LINE_SIZE - 1 - client->length, MSG_DONTWAIT);
	if (size < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (size <= 0) {
		close(client->fd);
		client->fd = -1;
		return;
	}
	client->length += size;
	client->input[client->length] = 0;
	if (strchr(client->input, '\n')) {
		client->length = 0;
		start_request(client, client->input);
	}
}

static void accept_client(int listener)
{
	int fd = accept(listener, NULL, NULL);
	if (fd < 0)
		return;
	for (int i = 0; i < CLIENTS; i++)
		if (clients[i].fd < 0) {
			clients[i] = (struct client){.fd = fd};
			return;
		}
	close(fd);
}

static int bound_socket(int type)
{
	struct sockaddr_in address = address_of(self);
	int on = 1;
	int fd = socket(AF_INET, type | SOCK_NONBLOCK, 0);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
	    bind(fd, (struct sockaddr *)&address, sizeof address) != 0)
		die("cannot bind the port");
	return fd;
}

/* Waits for input or a timeout, and handles it. Clients are read only while there is no request. */
static void serve(int listener)
{
	struct pollfd fds[2 + CLIENTS] = {{.fd = peer_fd, .events = POLLIN}, {.fd = listener, .events = POLLIN}};
	for (int i = 0; i < CLIENTS; i++)
		fds[2 + i] = (struct pollfd){.fd = request.client ? -1 : clients[i].fd, .events = POLLIN};
	int64_t timeout = -1;
	if (request.client) {
		timeout = (request.retry_at < request.deadline ? request.retry_at : request.deadline) - now_ms();
		timeout = timeout < 0 ? 0 : timeout;
	}
	if (poll(fds, 2 + CLIENTS, (int)timeout) < 0)
		return;
	if (fds[0].revents)
		receive_datagram();
	if (fds[1].revents)
		accept_client(listener);
	for (int i = 0; i < CLIENTS && !request.client; i++)
		if (fds[2 + i].revents)
			read_client(&clients[i]);
	handle_timeouts();
}

int main(int argc, char **argv)
{
	long member = argc == 3 ? strtol(argv[1], NULL, 10) : 0;
	if (member < 1 || member > MEMBERS) {
		fprintf(stderr, "usage: store 1|2|3 DIRECTORY\n");
		return 2;
	}
	self = member - 1;
	storage_open(argv[2]);
	for (int i = 0; i < CLIENTS; i++)
		clients[i].fd = -1;
	peer_fd = bound_socket(SOCK_DGRAM);
	int listener = bound_socket(SOCK_STREAM);
	if (listen(listener, CLIENTS) != 0)
		die("listen");
	fprintf(stderr, "member %ld is ready\n", member);
	for (;;)
		serve(listener);
}
