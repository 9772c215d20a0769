/* requests syscalls|ring BATCH: passes 20,000 bytes through a socket pair one by one, BATCH transfers at a time. */
#include "../tests/guest/programs/uring/ring.h"

enum { TRANSFERS = 40000 };

int main(int argc, char **argv)
{
	const bool uses_ring = !strcmp(argv[1], "ring");
	const long batch = strtol(argv[2], NULL, 10);
	struct ring r = ring_new((unsigned)batch, 0);
	char byte = 0;
	int ends[2];

	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
	for (long i = 0; i < TRANSFERS; i++) {
		if (!uses_ring)
			CHECK_EQ(i % 2 ? recv(ends[0], &byte, 1, 0) : send(ends[1], &byte, 1, 0), 1);
		else if (i % 2)
			queue(&r, SQE(RECV, .fd = ends[0], .addr = AT(&byte), .len = 1));
		else
			queue(&r, SQE(SEND, .fd = ends[1], .addr = AT(&byte), .len = 1));
		for (long n = r.queued == batch ? batch : 0; n; n--)
			CHECK_EQ(next(&r).res, 1);
	}
	return 0;
}
