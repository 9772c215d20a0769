#!/bin/bash
# valgrind translates the program instead of running it: threads, and an error that it finds.
# needs: valgrind gcc
# soak: it takes as long as ten others
set -e
cat >a.c <<'END'
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
static void *work(void *arg)
{
	char *p = malloc(10);
	p[arg ? 10 : 9] = 1;
	return p;
}
int main(int argc, char **argv)
{
	pthread_t t;
	void *p;
	pthread_create(&t, NULL, work, argc > 1 ? argv : NULL);
	pthread_join(t, &p);
	free(p);
	return 0;
}
END
gcc -g -pthread -o a a.c
valgrind -q --error-exitcode=9 ./a
valgrind -q --error-exitcode=9 ./a x 2>log || echo "status $?"
grep -o 'Invalid write of size 1' log
valgrind -q --tool=helgrind --error-exitcode=9 ./a
echo fine
