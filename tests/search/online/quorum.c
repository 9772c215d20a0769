/*
 * quorum MEMBER MEMBERS early|late: one member of a replicated register (the ABD algorithm), for `simrun workload`.
 * With `early`, a member acknowledges a value to its peer before it syncs it.
 */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { CLIENT_PORT = 7000, PEER_PORT = 7100, KEYS = 2, SOCKETS = 32, LINE_SIZE = 256, MEMBERS_MAX = 8 };
enum type { NONE, ASK, TELL, STORE, STORED };

struct cell {
	long stamp, value; /* the stamp is 0 until the first write */
};

struct message {
	long id, type, from, key;
	struct cell cell;
};

static struct cell cells[KEYS];
static int me, members, file, peers;
static bool acknowledges_early, is_dirty;

/* The one request that this member coordinates. A new one replaces it. */
static struct {
	long id, key, value; /* the value is -1 for a read */
	long result;
	int client;
	enum type awaited;
	unsigned answers; /* a bit for each member */
} request;

static struct sockaddr_in address_of(int port)
{
	return (struct sockaddr_in){
		.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int bound_socket(int type, int port)
{
	const struct sockaddr_in address = address_of(port);
	const int fd = socket(AF_INET, type | SOCK_NONBLOCK, 0);

	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(fd, (const struct sockaddr *)&address, sizeof address))
		exit(1);
	return fd;
}

static void send_to(long member, long id, enum type type, long key)
{
	const struct sockaddr_in address = address_of(PEER_PORT + (int)member);
	const struct message m = {id, type, me, key, cells[key]};

	sendto(peers, &m, sizeof m, 0, (const struct sockaddr *)&address, sizeof address);
}

static void begin_phase(enum type sent, enum type awaited)
{
	request.awaited = awaited;
	request.answers = 1U << me;
	for (int i = 1; i < members; i++)
		send_to((me + i) % members, request.id, sent, request.key);
}

static void keep_if_newer(long key, struct cell cell)
{
	if (cell.stamp <= cells[key].stamp)
		return;
	cells[key] = cell;
	is_dirty = true;
	if (pwrite(file, &cell, sizeof cell, key * (long)sizeof cell) != sizeof cell)
		err(1, "pwrite");
}

static void flush(void)
{
	if (is_dirty && fdatasync(file))
		err(1, "fdatasync");
	is_dirty = false;
}

static void count_answer(const struct message *m)
{
	if (m->type == TELL)
		keep_if_newer(m->key, m->cell);
	request.answers |= 1U << m->from;
	if (__builtin_popcount(request.answers) <= members / 2)
		return;
	if (m->type == TELL) {
		const long stamp = (cells[m->key].stamp / MEMBERS_MAX + 1) * MEMBERS_MAX + me;

		if (request.value >= 0)
			keep_if_newer(m->key, (struct cell){stamp, request.value});
		flush();
		request.result = cells[m->key].stamp ? cells[m->key].value : -1;
		begin_phase(STORE, STORED);
		return;
	}
	if (request.value >= 0)
		dprintf(request.client, "{\"type\":\"write_ok\"}\n");
	else if (request.result >= 0)
		dprintf(request.client, "{\"type\":\"read_ok\",\"value\":%ld}\n", request.result);
	else
		dprintf(request.client, "{\"type\":\"read_ok\",\"value\":null}\n");
	request.awaited = NONE;
}

static void read_peer(void)
{
	struct message m;

	if (recv(peers, &m, sizeof m, 0) != sizeof m)
		return;
	if (m.type == ASK) {
		send_to(m.from, m.id, TELL, m.key);
	} else if (m.type == STORE) {
		keep_if_newer(m.key, m.cell);
		if (!acknowledges_early)
			flush();
		send_to(m.from, m.id, STORED, m.key);
		flush();
	} else if (m.id == request.id && m.type == request.awaited) {
		count_answer(&m);
	}
}

/* Returns false once the client has closed its connection. */
static bool read_client(int fd, char *line)
{
	const size_t length = strlen(line);
	const char *value;
	struct timespec now;

	if (read(fd, line + length, LINE_SIZE - 1 - length) <= 0) {
		if (request.client == fd)
			request.awaited = NONE;
		return false;
	}
	if (!strchr(line, '\n'))
		return true;
	clock_gettime(CLOCK_MONOTONIC, &now);
	value = strstr(line, "\"value\":");
	request.id = now.tv_sec * 1000000000 + now.tv_nsec;
	request.client = fd;
	request.key = strstr(line, "\"key\":1") != NULL;
	request.value = value ? strtol(strchr(value, ':') + 1, NULL, 10) : -1;
	memset(line, 0, LINE_SIZE);
	begin_phase(ASK, TELL);
	return true;
}

int main(int argc, char **argv)
{
	static char lines[SOCKETS][LINE_SIZE];
	struct pollfd sockets[SOCKETS];

	if (argc != 4)
		return 2;
	me = (int)strtol(argv[1], NULL, 10);
	members = (int)strtol(argv[2], NULL, 10);
	acknowledges_early = !strcmp(argv[3], "early");
	signal(SIGPIPE, SIG_IGN);
	file = open(argv[1], O_RDWR | O_CREAT, 0644);
	if (file < 0 || fsync(file) || fsync(open(".", O_RDONLY)) || read(file, cells, sizeof cells) < 0)
		err(1, "recovery");
	for (int i = 0; i < SOCKETS; i++)
		sockets[i] = (struct pollfd){.fd = -1, .events = POLLIN};
	sockets[0].fd = peers = bound_socket(SOCK_DGRAM, PEER_PORT + me);
	sockets[1].fd = bound_socket(SOCK_STREAM, CLIENT_PORT + me);
	listen(sockets[1].fd, SOCKETS);
	for (;;) {
		if (poll(sockets, SOCKETS, -1) < 0)
			continue;
		for (int i = 2; i < SOCKETS; i++) {
			if (sockets[i].fd < 0 && sockets[1].revents) {
				sockets[i].fd = accept(sockets[1].fd, NULL, NULL);
				sockets[1].revents = 0;
				memset(lines[i], 0, LINE_SIZE);
			} else if (sockets[i].revents && !read_client(sockets[i].fd, lines[i])) {
				close(sockets[i].fd);
				sockets[i].fd = -1;
			}
		}
		if (sockets[0].revents)
			read_peer();
	}
}
