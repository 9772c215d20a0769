/* Waiters for a condition are moved to a lock with priority inheritance; locks that wait for each other in a circle. */
#include "guest.h"

#include <linux/futex.h>
#include <sys/syscall.h>

static int condition, lock, first, second, done;

struct waiter {
	pthread_t t;
	long result;
	int err;
};

static long futex(int *addr, int op, int val, long val2, int *addr2, int val3)
{
	return syscall(SYS_futex, addr, op | FUTEX_PRIVATE_FLAG, val, val2, addr2, val3);
}

static void *waiter(void *arg)
{
	struct waiter *w = arg;

	w->result = futex(&condition, FUTEX_WAIT_REQUEUE_PI, 0, 0, &lock, 0);
	w->err = errno;
	if (w->result == 0) {
		CHECK_EQ(lock & FUTEX_TID_MASK, gettid());
		__atomic_add_fetch(&done, 1, __ATOMIC_SEQ_CST);
		OK(futex(&lock, FUTEX_UNLOCK_PI, 0, 0, NULL, 0));
	}
	return NULL;
}

static void handler(int sig)
{
}

/* As a condition variable does it: one gets the lock, the others queue for it; a signal sends one back to look again. */
static void test_requeue(void)
{
	struct waiter w[4];
	int back = 0;

	CHECK_ERR(futex(&condition, FUTEX_WAIT_REQUEUE_PI, 1, 0, &lock, 0), EAGAIN);
	CHECK_ERR(futex(&condition, FUTEX_WAIT_REQUEUE_PI, 0, 0, &condition, 0), EINVAL);
	CHECK_ERR(futex(&condition, FUTEX_CMP_REQUEUE_PI, 2, 1, &lock, 0), EINVAL);
	CHECK_EQ(futex(&condition, FUTEX_CMP_REQUEUE_PI, 1, 1, &lock, 0), 0);
	for (int i = 0; i < 4; i++) {
		w[i].result = 1;
		w[i].t = thread(waiter, &w[i]);
	}
	settle();
	CHECK_ERR(futex(&condition, FUTEX_WAKE, 1, 0, NULL, 0), EINVAL);
	CHECK_ERR(futex(&condition, FUTEX_CMP_REQUEUE_PI, 1, 1, &first, 0), EINVAL);
	CHECK_EQ(futex(&condition, FUTEX_CMP_REQUEUE_PI, 1, 0, &lock, 0), 1);
	settle();
	CHECK_EQ(__atomic_load_n(&done, __ATOMIC_SEQ_CST), 1);

	OK(futex(&lock, FUTEX_LOCK_PI, 0, 0, NULL, 0));
	CHECK_EQ(futex(&condition, FUTEX_CMP_REQUEUE_PI, 1, INT_MAX - 1, &lock, 0), 3);
	on_signal(SIGUSR1, handler, SA_RESTART);
	while (w[back].result != 1)
		back++;
	PT(pthread_kill(w[back].t, SIGUSR1));
	join(w[back].t);
	CHECK(w[back].result == -1 && w[back].err == EAGAIN);
	CHECK_EQ(__atomic_load_n(&done, __ATOMIC_SEQ_CST), 1);
	OK(futex(&lock, FUTEX_UNLOCK_PI, 0, 0, NULL, 0));
	for (int i = 0; i < 4; i++)
		if (i != back)
			join(w[i].t);
	CHECK_EQ(done, 3);
	CHECK_EQ(lock, 0);
}

static void *other(void *arg)
{
	OK(futex(&second, FUTEX_LOCK_PI, 0, 0, NULL, 0));
	tell(*(int *)arg);
	OK(futex(&first, FUTEX_LOCK_PI, 0, 0, NULL, 0));
	OK(futex(&first, FUTEX_UNLOCK_PI, 0, 0, NULL, 0));
	OK(futex(&second, FUTEX_UNLOCK_PI, 0, 0, NULL, 0));
	return NULL;
}

/* Who would close the circle is told. */
static void test_deadlock(void)
{
	int p[2];
	pthread_t t;

	OK(pipe(p));
	OK(futex(&first, FUTEX_LOCK_PI, 0, 0, NULL, 0));
	t = thread(other, &p[1]);
	await(p[0]);
	settle();
	CHECK_ERR(futex(&second, FUTEX_LOCK_PI, 0, 0, NULL, 0), EDEADLK);
	OK(futex(&first, FUTEX_UNLOCK_PI, 0, 0, NULL, 0));
	join(t);
}

int main(void)
{
	test_requeue();
	test_deadlock();
	return guest_ok();
}
