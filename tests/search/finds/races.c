/* Two threads lose an update of a file or of a variable. The macro WORK chooses the function that races. */
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

#ifndef WORK
#define WORK restock
#endif

static int stock, orders;
static volatile int visits;

void *restock(void *arg)
{
	char n = 0;

	pread(stock, &n, 1, 0);
	n++, pwrite(stock, &n, 1, 0);
	return arg;
}

void *order(void *arg)
{
	char n = 0;

	pread(orders, &n, 1, 0);
	n++, pwrite(orders, &n, 1, 0);
	return arg;
}

void *visit(void *arg)
{
	const int n = visits;

	visits = n + 1;
	return arg;
}

static int is_refund; /* selects one of the two races of pay() and of book() */

void *pay(void *arg)
{
	int n;

	if (is_refund) {
		n = visits;
		visits = n + 1;
		return arg;
	}
	n = visits + 2;
	visits = n - 1;
	return arg;
}

void *book(void *arg)
{
	char n = 0;

	if (is_refund) {
		pread(stock, &n, 1, 0);
		n++, pwrite(stock, &n, 1, 0);
		return arg;
	}
	pread(orders, &n, 1, 0);
	n++, pwrite(orders, &n, 1, 0);
	return arg;
}

int main(int argc, char **argv)
{
	pthread_t a, b;
	char x = 0, y = 0;

	is_refund = argc > 1;
	stock = open("stock", O_RDWR | O_CREAT | O_TRUNC, 0600);
	orders = open("orders", O_RDWR | O_CREAT | O_TRUNC, 0600);
	pthread_create(&a, NULL, WORK, NULL);
	usleep(100);
	pthread_create(&b, NULL, WORK, NULL);
	pthread_join(a, NULL), pthread_join(b, NULL);
	pread(stock, &x, 1, 0), pread(orders, &y, 1, 0);
	assert(x + y + visits == 2);
}
