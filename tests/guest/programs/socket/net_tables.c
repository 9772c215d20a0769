/* /proc/net/tcp, udp and unix show the sockets there are: what ss, netstat, lsof and fuser go by. */
#include "guest.h"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <sys/un.h>

/* The line about this socket, found by its inode in a column; "" when there is none. */
static const char *line_of(const char *table, int fd, int column)
{
	static char line[512];
	FILE *f = fopen(table, "r");
	struct stat st;

	CHECK(f);
	OK(fstat(fd, &st));
	while (fgets(line, sizeof line, f)) {
		char copy[512], *at = copy, *word = NULL;
		strcpy(copy, line);
		for (int i = 0; i <= column; i++)
			word = strtok_r(i ? NULL : at, " \n", &at);
		if (word && strtoul(word, NULL, 10) == st.st_ino) {
			fclose(f);
			return line;
		}
	}
	fclose(f);
	return "";
}

static int bound(int type, struct sockaddr_in *a)
{
	socklen_t len = sizeof *a;
	int fd = OK(socket(AF_INET, type, 0));

	*a = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	OK(bind(fd, (void *)a, sizeof *a));
	OK(getsockname(fd, (void *)a, &len));
	return fd;
}

int main(void)
{
	struct sockaddr_un u = {.sun_family = AF_UNIX, .sun_path = "name"};
	struct sockaddr_in a, b, c;
	socklen_t len = sizeof c;
	char want[80];

	workdir();
	int s = bound(SOCK_STREAM, &a), d = bound(SOCK_DGRAM, &b), n = OK(socket(AF_UNIX, SOCK_STREAM, 0));
	CHECK_EQ(*line_of("/proc/net/tcp", s, 9), 0); /* not before it listens */
	OK(listen(s, 5));
	snprintf(want, sizeof want, " 0100007F:%04X 00000000:0000 0A ", ntohs(a.sin_port));
	CHECK(strstr(line_of("/proc/net/tcp", s, 9), want));

	int client = OK(socket(AF_INET, SOCK_STREAM, 0));
	OK(connect(client, (void *)&a, sizeof a));
	OK(getsockname(client, (void *)&c, &len));
	int server = OK(accept(s, NULL, NULL));
	snprintf(want, sizeof want, " 0100007F:%04X 0100007F:%04X 01 ", ntohs(c.sin_port), ntohs(a.sin_port));
	CHECK(strstr(line_of("/proc/self/net/tcp", client, 9), want));
	OK(write(client, "abc", 3));
	nap_ms(20);
	CHECK(strstr(line_of("/proc/net/tcp", server, 9), " 01 00000000:00000003 "));

	snprintf(want, sizeof want, " 0100007F:%04X 00000000:0000 07 ", ntohs(b.sin_port));
	CHECK(strstr(line_of("/proc/net/udp", d, 9), want));

	OK(bind(n, (void *)&u, sizeof u));
	OK(listen(n, 5));
	CHECK(strstr(line_of("/proc/net/unix", n, 6), " 00010000 0001 01 "));
	CHECK(strstr(line_of("/proc/net/unix", n, 6), " name\n"));
	return guest_ok();
}
