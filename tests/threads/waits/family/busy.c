/* busy LOOP ENDING SIGNALS MILLISECONDS: the C member of the family (run.sh describes the arguments). */
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static atomic_int done, over;
static volatile unsigned long rounds, odd, even;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_spinlock_t spin_lock;
static int ring[8] = {1};
static unsigned long head, tail = 1;
static const char *loop;
static clockid_t clock_id = CLOCK_MONOTONIC;
static long long wait_ns, deadline_ns;
static pthread_t busy_thread;
static sem_t seen;

static long long now_ns(void)
{
	struct timespec t;

	clock_gettime(clock_id, &t);
	return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static inline int goes_on(void)
{
	return deadline_ns ? now_ns() < deadline_ns : !done;
}

static void take_mutex(void)
{
	pthread_mutex_lock(&mutex);
	rounds++;
	pthread_mutex_unlock(&mutex);
}

static void take_spin_lock(void)
{
	pthread_spin_lock(&spin_lock);
	pthread_spin_unlock(&spin_lock);
}

static void requeue(void)
{
	pthread_mutex_lock(&mutex);
	if (head != tail)
		ring[tail++ % 8] = ring[head++ % 8];
	pthread_mutex_unlock(&mutex);
}

static void take_a_path(void)
{
	static unsigned x = 1;

	x = x * 1103515245 + 12345;
	if (x >> 16 & 1)
		odd++;
	else
		for (unsigned i = x >> 20 & 3; i; i--)
			even++;
}

#define LOOP(name, round)                                                                                              \
	if (!strcmp(loop, name)) {                                                                                     \
		while (goes_on()) {                                                                                    \
			round;                                                                                         \
		}                                                                                                      \
		return 1;                                                                                              \
	}

static int run_loop(void)
{
	LOOP("spin", )
	LOOP("count", rounds++)
	LOOP("lock", take_mutex())
	LOOP("spin-lock", take_spin_lock())
	LOOP("yield", sched_yield())
	LOOP("requeue", requeue())
	LOOP("paths", take_a_path())
	LOOP("poll", access("/absent", F_OK))
	LOOP("wall", now_ns())
	LOOP("monotonic", now_ns())
	LOOP("cpu", now_ns())
	return 0;
}

static void *end_later(void *unused)
{
	usleep((useconds_t)(wait_ns / 1000));
	pthread_mutex_lock(&mutex);
	pthread_spin_lock(&spin_lock);
	done = 1;
	pthread_spin_unlock(&spin_lock);
	pthread_mutex_unlock(&mutex);
	return unused;
}

static void on_signal(int sig)
{
	if (sig == SIGALRM)
		done = 1;
	else
		sem_post(&seen);
}

static void *send_signals(void *unused)
{
	while (!over && !pthread_kill(busy_thread, SIGUSR1))
		sem_wait(&seen);
	return unused;
}

int main(int argc, char **argv)
{
	pthread_t other;

	if (argc != 5)
		return 2;
	loop = argv[1];
	wait_ns = strtol(argv[4], NULL, 10) * 1000000LL;
	if (!strcmp(loop, "wall") || !strcmp(loop, "cpu"))
		clock_id = *loop == 'w' ? CLOCK_REALTIME : CLOCK_PROCESS_CPUTIME_ID;
	busy_thread = pthread_self();
	pthread_spin_init(&spin_lock, PTHREAD_PROCESS_PRIVATE);
	sem_init(&seen, 0, 0);
	signal(SIGALRM, on_signal);
	signal(SIGUSR1, on_signal);
	if (!strcmp(argv[3], "signals"))
		pthread_create(&other, NULL, send_signals, NULL);
	if (!strcmp(argv[2], "thread"))
		pthread_create(&other, NULL, end_later, NULL);
	else if (!strcmp(argv[2], "signal"))
		setitimer(ITIMER_REAL,
			  &(struct itimerval){.it_value = {wait_ns / 1000000000, wait_ns / 1000 % 1000000}}, NULL);
	else
		deadline_ns = now_ns() + wait_ns;
	if (!run_loop())
		return 2;
	over = 1;
	puts("ended");
	return 0;
}
