/* Two races with one symptom, six lines apart. The macro FIXED is a string that names the variable without a race. */
#include <assert.h>
#include <pthread.h>
#include <string.h>

#ifndef FIXED
#define FIXED ""
#endif

static volatile int balance, stock;

static void *deposit(void *arg)
{
	balance = balance + 1;
	return arg;
}

static void *restock(void *arg)
{
	stock = stock + 1;
	return arg;
}

static void run_twice(void *(*work)(void *), const char *variable)
{
	const int is_fixed = !strcmp(FIXED, variable);
	pthread_t a, b;

	pthread_create(&a, NULL, work, NULL);
	if (is_fixed)
		pthread_join(a, NULL);
	pthread_create(&b, NULL, work, NULL);
	if (!is_fixed)
		pthread_join(a, NULL);
	pthread_join(b, NULL);
}

int main(void)
{
	run_twice(deposit, "balance");
	run_twice(restock, "stock");
	assert(balance + stock == 4);
}
