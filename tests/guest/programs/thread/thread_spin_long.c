/* A thread that has spun for long looks again before all are said to wait: the last who could let it go has done so, and waits. */
#include "guest.h"

static volatile int flag;

static void *spins(void *arg)
{
	while (!flag)
		;
	return NULL;
}

int main(void)
{
	pthread_t t = thread(spins, NULL), u = thread(spins, NULL);

	nap_ms(native() ? 50 : 20000);
	flag = 1;
	join(t);
	join(u);
	return guest_ok();
}
