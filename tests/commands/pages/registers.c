/*
 * registers [STATUS]: serves registers that are only in memory. A request that took over two seconds gets that HTTP
 * status, and so does "busy". registers get|put|work|busy KEY [VALUE]: sends one request and prints the value.
 */
#include <arpa/inet.h>
#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { KEYS = 10, BYTES = 64 };

static int ask(int s, struct sockaddr_in *to, char **words)
{
	char reply[BYTES] = "";

	if (connect(s, (struct sockaddr *)to, sizeof *to) ||
	    dprintf(s, "%s %s %s\n", words[0], words[1], words[2] ?: "") < 0 || read(s, reply, sizeof reply - 1) <= 0)
		return puts("no reply"), 1;
	if (strncmp(reply, "OK ", 3) != 0)
		return puts("an error"), 1;
	return fputs(reply + 3, stdout) < 0;
}

static void answer(int c, const char *status)
{
	static char values[KEYS][BYTES];
	char request[BYTES] = "", verb[8] = "", key[8] = "", value[16] = "";
	const time_t began = time(NULL);

	if (read(c, request, sizeof request - 1) <= 0 || sscanf(request, "%7s %7s %15s", verb, key, value) < 2)
		return;
	assert(strcmp(verb, "crash") != 0); /* <b>named</b> */
	if (!strcmp(verb, "work"))
		sleep(1);
	if (!strcmp(verb, "put"))
		snprintf(values[*key % KEYS], BYTES, "%s", value);
	if (time(NULL) - began > 2 || !strcmp(verb, "busy"))
		dprintf(c, "HTTP/1.0 %s Slow\r\n\r\n", status);
	else
		dprintf(c, "OK %s\n", values[*key % KEYS]);
}

int main(int argc, char **argv)
{
	struct sockaddr_in address = {AF_INET, htons(7000), {htonl(INADDR_LOOPBACK)}, {0}};
	const int s = socket(AF_INET, SOCK_STREAM, 0), on = 1;

	if (argc > 2)
		return ask(s, &address, argv + 1);
	setsockopt(s, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	if (bind(s, (struct sockaddr *)&address, sizeof address) || listen(s, 8))
		return 1;
	for (int c; (c = accept(s, NULL, NULL)) >= 0; close(c))
		answer(c, argv[1]);
	return 0;
}
