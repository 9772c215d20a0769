/*
 * segments MODE: a server on port 7000 that appends keys, which are letters, to segments of three in the directory
 * `data`. It has the protocol of slots.c. Its recovery syncs the segments, and then rebuilds and syncs some indexes.
 *
 *   correct  also syncs `data` in its recovery.
 *   cached   does not. After a crash between creating a segment and syncing `data`, a power loss takes that segment,
 *            with the keys that the server has since acknowledged.
 */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { KEYS_EACH = 3, INDEXES = 8, PORT = 7000 };

static bool has_key[256];
static int segments, last_segment = -1, last_keys;

static void check(bool has_succeeded, const char *what)
{
	if (!has_succeeded)
		err(1, "%s", what);
}

static int open_numbered(const char *directory, int number, int flags)
{
	char path[32];

	snprintf(path, sizeof path, "%s/%d.%s", directory, number, directory);
	return open(path, O_RDWR | flags, 0644);
}

static void sync_and_close(int file)
{
	check(file >= 0 && fsync(file) == 0 && close(file) == 0, "fsync");
}

static void recover(bool syncs_directory)
{
	unsigned char key;

	for (int next; (next = open_numbered("data", segments + 1, O_APPEND)) >= 0; segments++) {
		for (last_segment = next, last_keys = 0; read(next, &key, 1) == 1; last_keys++)
			has_key[key] = true;
		check(fsync(next) == 0, "fsync");
	}
	if (syncs_directory)
		sync_and_close(open("data", O_RDONLY));
	for (int i = 0; segments && i < INDEXES; i++) {
		const int index = open_numbered("index", i, O_CREAT);

		check(write(index, has_key, sizeof has_key) > 0, "write");
		sync_and_close(index);
	}
}

static void store_key(unsigned char key)
{
	if (last_segment < 0 || last_keys >= KEYS_EACH) {
		last_segment = open_numbered("data", ++segments, O_CREAT | O_APPEND);
		last_keys = 0;
		check(last_segment >= 0, "open");
		sync_and_close(open("data", O_RDONLY));
	}
	check(write(last_segment, &key, 1) == 1 && fsync(last_segment) == 0, "append");
	last_keys++;
	has_key[key] = true;
}

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {AF_INET, htons(PORT), {htonl(INADDR_LOOPBACK)}};
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	recover(argc > 1 && !strcmp(argv[1], "correct"));
	check(signal(SIGPIPE, SIG_IGN) != SIG_ERR, "signal");
	check(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0, "setsockopt");
	check(bind(listener, (const struct sockaddr *)&address, sizeof address) == 0 && !listen(listener, 8), "listen");
	for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
		unsigned char request[2];

		setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 0}, sizeof(struct timeval));
		if (recv(client, request, sizeof request, MSG_WAITALL) != sizeof request)
			continue;
		if (request[0] == '+' && !has_key[request[1]])
			store_key(request[1]);
		send(client, has_key[request[1]] ? "y" : "n", 1, 0);
	}
	return 1;
}
