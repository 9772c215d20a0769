# shellcheck shell=bash
# The find and the replay of an order bug say that a lock is not enough.
cat >order.c <<'END'
#include <assert.h>
#include <pthread.h>
#include <unistd.h>
static volatile int port, retries;
static void *worker(void *unused) {
	usleep(1000);
	assert(port);
	return 0;
}
int main(void) {
	pthread_t t;
	pthread_create(&t, 0, worker, 0);
	retries = 3;
	port = 80;
	pthread_join(t, 0);
}
END
"${CC:-gcc}" -g -pthread -o order order.c
capture simrun -sched fifo -switch at=order.c:14,hold=5ms ./order
mask '/verified|not enough/!d'
piped simrun shrink seed-1
piped simrun replay seed-1.shrunk
