/* membarrier(2) works beside a thread that waits. rseq is not there: it would show the host's CPU and preemptions. */
#include "guest.h"

#include <linux/membarrier.h>
#include <sys/syscall.h>

static int go[2];

static void *waits(void *arg)
{
	await(go[0]);
	return NULL;
}

int main(void)
{
	pthread_t t;

	OK(pipe(go));
	t = thread(waits, NULL);
	CHECK(OK(syscall(SYS_membarrier, MEMBARRIER_CMD_QUERY, 0, 0)) & MEMBARRIER_CMD_PRIVATE_EXPEDITED);
	CHECK_ERR(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0), EPERM);
	OK(syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0, 0));
	OK(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0));
	if (!native())
		CHECK_ERR(syscall(SYS_rseq, NULL, 0, 0, 0), ENOSYS);
	tell(go[1]);
	join(t);
	return guest_ok();
}
