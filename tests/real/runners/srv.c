/* srv [N [DELAY_US [daemon]]]: listens on port 7000 + N after the delay. Without arguments it only exits. */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	int listener;

	if (argc < 2 || (argc > 3 && fork()))
		return 0;
	if (argc > 2)
		usleep((useconds_t)strtoul(argv[2], NULL, 10));
	address.sin_port = htons((uint16_t)(7000 + strtoul(argv[1], NULL, 10)));
	listener = socket(AF_INET, SOCK_STREAM, 0);
	if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 1))
		return 1;
	dprintf(STDOUT_FILENO, "listens as %s\n", argv[1]);
	return pause();
}
