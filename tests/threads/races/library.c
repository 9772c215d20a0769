/* A check and its act in a shared library that the program brings along. */
#include "race.h"

int buy(void);

static atomic_int sold;

static void *customer(void *arg)
{
	sold += buy();
	return arg;
}

int main(void)
{
	run(customer, customer, 1);
	return show(sold != 1, "one ticket was sold twice");
}
