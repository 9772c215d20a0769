/*
 * compacting MODE: a server with the protocol of slots.c. It appends each key to the file `log`. After ten keys, and
 * in each recovery, it writes all keys to the file `snapshot` and empties the log.
 *
 *   correct  exits after any disk error.
 *   unread   takes a file that it cannot read for an empty one.
 *   removes  removes the old snapshot before it renames the new one.
 *   skips    leaves out of a snapshot the keys that it cannot write, except for the first.
 */
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PORT = 7000, LOGGED_MAX = 10, FILE_BYTES_MAX = 256 };

static const char *mode;
static bool has_key['z' + 1];
static int directory, log_file;

static bool is_mode(const char *name)
{
	return strcmp(mode, name) == 0;
}

static void check(bool has_succeeded, const char *what)
{
	if (!has_succeeded)
		err(1, "%s", what);
}

static bool is_key(char key)
{
	return key >= 'a' && key <= 'z';
}

static void load(int file)
{
	char keys[FILE_BYTES_MAX];
	const ssize_t length = pread(file, keys, sizeof keys, 0);

	check(length >= 0 || is_mode("unread"), "read");
	for (ssize_t i = 0; i < length; i++)
		if (is_key(keys[i]))
			has_key[(int)keys[i]] = true;
}

static void compact(void)
{
	const int file = open("snapshot.new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
	bool is_first = true;

	check(file >= 0, "open");
	for (char key = 'a'; is_key(key); key++) {
		if (!has_key[(int)key])
			continue;
		check(write(file, &key, 1) == 1 || (is_mode("skips") && !is_first), "write");
		is_first = false;
	}
	check(fsync(file) == 0 && close(file) == 0, "fsync");
	check(!is_mode("removes") || unlink("snapshot") == 0 || errno == ENOENT, "unlink");
	check(rename("snapshot.new", "snapshot") == 0 && fsync(directory) == 0, "rename");
	check(ftruncate(log_file, 0) == 0 && fsync(log_file) == 0, "truncate");
}

static void recover(void)
{
	const int snapshot = open("snapshot", O_RDONLY);

	check(snapshot >= 0 || errno == ENOENT, "open");
	if (snapshot >= 0)
		load(snapshot);
	directory = open(".", O_RDONLY);
	log_file = open("log", O_RDWR | O_CREAT | O_APPEND, 0644);
	check(directory >= 0 && log_file >= 0, "open");
	load(log_file);
	compact();
}

static void store(char key)
{
	static int logged;

	check(write(log_file, &key, 1) == 1 && fsync(log_file) == 0, "append");
	has_key[(int)key] = true;
	if (++logged % LOGGED_MAX == 0)
		compact();
}

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {AF_INET, htons(PORT), {htonl(INADDR_LOOPBACK)}};
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	mode = argc > 1 ? argv[1] : "correct";
	recover();
	check(signal(SIGPIPE, SIG_IGN) != SIG_ERR, "signal");
	check(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0, "setsockopt");
	check(bind(listener, (const struct sockaddr *)&address, sizeof address) == 0 && !listen(listener, 8), "listen");
	for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
		char request[2];

		setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 0}, sizeof(struct timeval));
		if (recv(client, request, sizeof request, MSG_WAITALL) != sizeof request || !is_key(request[1]))
			continue;
		if (request[0] == '+' && !has_key[(int)request[1]])
			store(request[1]);
		send(client, has_key[(int)request[1]] ? "y" : "n", 1, 0);
	}
	return 1;
}
