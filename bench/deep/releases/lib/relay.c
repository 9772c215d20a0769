/* The client of simrun workload: forwards each request to the port SIMRUN_TARGET, and its answer back. */
#include <arpa/inet.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool forward_line(FILE *from, FILE *to)
{
	static char line[1 << 20];
	return fgets(line, sizeof line, from) && strchr(line, '\n') && fputs(line, to) != EOF && !fflush(to);
}

int main(void)
{
	const char *port = getenv("SIMRUN_TARGET");
	if (!port)
		return 1;
	struct sockaddr_in address = {AF_INET, htons((uint16_t)strtol(port, NULL, 10)), {htonl(INADDR_LOOPBACK)}, {0}};
	int server = socket(AF_INET, SOCK_STREAM, 0);
	FILE *requests = fdopen(server, "w"), *answers = fdopen(server, "r");
	if (!requests || !answers || connect(server, (struct sockaddr *)&address, sizeof address))
		return 1;
	while (forward_line(stdin, requests))
		if (!forward_line(answers, stdout))
			return 1;
	return 0;
}
