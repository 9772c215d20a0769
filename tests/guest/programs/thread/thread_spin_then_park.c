/* Locks whose waiters look a hundred times before they sleep: one made of a futex, and the adaptive mutex of glibc. */
#include "guest.h"
#include "machine.h"

#include <linux/futex.h>
#include <stdatomic.h>
#include <sys/syscall.h>

enum { THREADS = 4, ROUNDS = 60, LOOKS = 100 };

static atomic_int word; /* 0 free, 1 held, 2 held and somebody may sleep */
static pthread_mutex_t mutex;
static int counter;

static void futex_lock(void)
{
	for (int i = 0; i < LOOKS; i++) {
		int unheld = 0;
		if (atomic_compare_exchange_strong(&word, &unheld, 1))
			return;
		__asm__ volatile(SPIN_HINT ::: "memory");
	}
	while (atomic_exchange(&word, 2))
		syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 2, NULL, NULL, 0);
}

static void futex_unlock(void)
{
	if (atomic_exchange(&word, 0) == 2)
		OK(syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0));
}

static void adaptive_lock(void)
{
	PT(pthread_mutex_lock(&mutex));
}

static void adaptive_unlock(void)
{
	PT(pthread_mutex_unlock(&mutex));
}

static const struct lock {
	void (*lock)(void), (*unlock)(void);
} locks[] = {{futex_lock, futex_unlock}, {adaptive_lock, adaptive_unlock}};

/* Who holds it makes calls, some of which sleep: the others find it held. */
static void *add(void *arg)
{
	const struct lock *l = arg;

	for (int i = 0; i < ROUNDS; i++) {
		l->lock();
		int c = counter;
		if (i % 7 == 0)
			usleep(1);
		else if (i % 2)
			sched_yield();
		counter = c + 1;
		l->unlock();
	}
	return NULL;
}

int main(void)
{
	pthread_mutexattr_t attr;
	pthread_t t[THREADS];

	PT(pthread_mutexattr_init(&attr));
	PT(pthread_mutexattr_settype(&attr, PTHREAD_MUTEX_ADAPTIVE_NP));
	PT(pthread_mutex_init(&mutex, &attr));
	for (size_t k = 0; k < sizeof locks / sizeof *locks; k++) {
		counter = 0;
		for (int i = 0; i < THREADS; i++)
			PT(pthread_create(&t[i], NULL, add, (void *)&locks[k]));
		for (int i = 0; i < THREADS; i++)
			PT(pthread_join(t[i], NULL));
		CHECK_EQ(counter, THREADS * ROUNDS);
	}
	return guest_ok();
}
