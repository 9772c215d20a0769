/*
 * slots MODE: a server on port 7000 that keeps each key, a letter, in its own page of the file `pages`. It answers
 * "+K" by storing the key K, and "?K" by looking it up. The reply is "y" if it has the key, and otherwise "n".
 *
 *   exits  exits after a failed fsync. That is correct if the failed page leaves the cache before the restart.
 *   again  syncs again and then acknowledges the key, although the second fsync has written nothing.
 */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PAGE = 4096, PORT = 7000 };

static void check(bool has_succeeded, const char *what)
{
	if (!has_succeeded)
		err(1, "%s", what);
}

static off_t offset_of(char key)
{
	return (off_t)(key - 'a') * PAGE;
}

static bool has_key(int file, char key)
{
	char page[PAGE];
	const ssize_t length = pread(file, page, PAGE, offset_of(key));

	check(length >= 0, "read");
	return length == PAGE && page[0] == key && page[PAGE - 1] == key;
}

static void store_key(int file, char key, bool syncs_again)
{
	char page[PAGE];

	memset(page, key, PAGE);
	for (ssize_t done = 0, length; done < PAGE; done += length) {
		length = pwrite(file, page + done, (size_t)(PAGE - done), offset_of(key) + done);
		check(length > 0, "write");
	}
	check(fsync(file) == 0 || (syncs_again && fsync(file) == 0), "fsync");
}

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {AF_INET, htons(PORT), {htonl(INADDR_LOOPBACK)}};
	const int file = open("pages", O_RDWR | O_CREAT, 0644), listener = socket(AF_INET, SOCK_STREAM, 0);

	check(file >= 0 && fsync(file) == 0 && fsync(open(".", O_RDONLY)) == 0, "recovery");
	check(signal(SIGPIPE, SIG_IGN) != SIG_ERR, "signal");
	check(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0, "setsockopt");
	check(bind(listener, (const struct sockaddr *)&address, sizeof address) == 0 && !listen(listener, 8), "listen");
	for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
		char request[2];

		setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 0}, sizeof(struct timeval));
		if (recv(client, request, sizeof request, MSG_WAITALL) != sizeof request)
			continue;
		if (request[0] == '+' && !has_key(file, request[1]))
			store_key(file, request[1], argc > 1 && !strcmp(argv[1], "again"));
		send(client, has_key(file, request[1]) ? "y" : "n", 1, 0);
	}
	return 1;
}
