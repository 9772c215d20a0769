/* Two hundred threads that wait in calls of every kind, longer than the kernel likes to list them: each call ends as it should. */
#include "guest.h"

#include <poll.h>
#include <stdatomic.h>
#include <sys/socket.h>

enum { KINDS = 6, EACH = 34, N = KINDS * EACH };

static int sock[N][2];
static pthread_t crowd[N];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t cond = PTHREAD_COND_INITIALIZER;
static atomic_int taken, woken, ready;
static int go;

static void count_signal(int sig)
{
	(void)sig;
	taken++;
}

static void wait_in(int i)
{
	struct pollfd p = {.fd = sock[i][0], .events = POLLIN};
	struct timespec nap = {.tv_sec = 5}, left = {0};
	char c = 0;

	switch (i % KINDS) {
	case 0: /* a signal that restarts the call comes first */
		CHECK(read(sock[i][0], &c, 1) == 1 && c == 'x');
		break;
	case 1: /* one that ends it */
		CHECK(nanosleep(&nap, &left) == -1 && errno == EINTR && left.tv_sec < 5);
		break;
	case 2: /* never restarted */
		CHECK(poll(&p, 1, -1) == -1 && errno == EINTR);
		break;
	case 3: /* time */
		CHECK(poll(&p, 1, 300) == 0);
		break;
	case 4: /* data */
		CHECK(poll(&p, 1, 10000) == 1 && recv(sock[i][0], &c, 1, 0) == 1 && c == 'x');
		break;
	case 5:
		pthread_mutex_lock(&lock);
		while (!go)
			pthread_cond_wait(&cond, &lock);
		pthread_mutex_unlock(&lock);
		break;
	}
	woken++;
}

static void *work(void *arg)
{
	ready++;
	wait_in((int)(intptr_t)arg);
	return NULL;
}

int main(void)
{
	struct sigaction again = {.sa_handler = count_signal, .sa_flags = SA_RESTART};
	const struct timespec a_while = {.tv_nsec = 200000000};

	sigaction(SIGUSR1, &again, NULL);
	for (int i = 0; i < N; i++) {
		CHECK(!socketpair(AF_UNIX, SOCK_STREAM, 0, sock[i]));
		CHECK(!pthread_create(&crowd[i], NULL, work, (void *)(intptr_t)i));
	}
	while (ready < N)
		usleep(1000);
	nanosleep(&a_while, NULL);
	for (int i = 0; i < N; i++)
		if (i % KINDS < 3)
			CHECK(!pthread_kill(crowd[i], SIGUSR1));
	nanosleep(&a_while, NULL);
	CHECK(taken == 3 * EACH);
	for (int i = 0; i < N; i++)
		if (i % KINDS == 0 || i % KINDS == 4)
			CHECK(write(sock[i][1], "x", 1) == 1);
	pthread_mutex_lock(&lock);
	go = 1;
	pthread_cond_broadcast(&cond);
	pthread_mutex_unlock(&lock);
	for (int i = 0; i < N; i++)
		CHECK(!pthread_join(crowd[i], NULL));
	CHECK(woken == N);
	return guest_ok();
}
