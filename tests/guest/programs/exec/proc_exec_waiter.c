/* A thread that another's exec ends lets go of the file that it waited for. */
#include "guest.h"

#include <poll.h>

enum { KEPT = 20 };

static void *reader(void *fd)
{
	await(*(int *)fd);
	return NULL;
}

int main(int argc, char **argv)
{
	struct pollfd end = {.fd = KEPT};
	int p[2];

	if (argc > 1) {
		CHECK_EQ(poll(&end, 1, 10000), 1);
		CHECK_EQ(end.revents, POLLERR);
		return guest_ok();
	}
	OK(pipe2(p, O_CLOEXEC));
	OK(dup2(p[1], KEPT));
	thread(reader, &p[0]);
	settle();
	return OK(execl("/proc/self/exe", argv[0], "after", (char *)NULL));
}
