/* Aborts two calls below main(). */
#include <stdlib.h>

__attribute__((noinline)) static void inner(void)
{
	abort();
}

__attribute__((noinline)) static void outer(void)
{
	inner();
}

int main(void)
{
	outer();
}
