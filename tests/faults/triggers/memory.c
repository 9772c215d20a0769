/* Two threads that make the native syscalls which faults intercept, and store to a mapped file. Prints the clock. */
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { PAGE = 4096, FILE_BYTES = 80 * PAGE, ROUNDS = 12 };

static volatile unsigned shared;

static void *churn(void *arg)
{
	for (int i = 0; i < ROUNDS; i++) {
		char *p;

		sched_yield();
		p = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
		if (p == MAP_FAILED) {
			puts("mmap failed");
			continue;
		}
		shared = shared * 3 + 1;
		mprotect(p, PAGE, PROT_READ);
		shared += arg != NULL;
		munmap(mremap(p, PAGE, (size_t)2 * PAGE, MREMAP_MAYMOVE), (size_t)2 * PAGE);
	}
	return NULL;
}

int main(void)
{
	int fd = open("mapped", O_RDWR | O_CREAT | O_TRUNC, 0644);
	struct timespec now;
	pthread_t thread;
	char *file;

	if (fd < 0 || ftruncate(fd, FILE_BYTES) < 0)
		return 1;
	file = mmap(NULL, FILE_BYTES, PROT_READ, MAP_SHARED, fd, 0);
	if (file == MAP_FAILED || mprotect(file, FILE_BYTES, PROT_READ | PROT_WRITE) < 0)
		return 1;
	/* Enough data and syncs that the disk model write-protects the mapping. */
	for (char round = 1; round <= 3; round++) {
		for (int at = 0; at < FILE_BYTES; at += PAGE)
			file[at] = round;
		fsync(fd);
	}
	file[0] = 'X';
	pthread_create(&thread, NULL, churn, &thread);
	churn(NULL);
	pthread_join(thread, NULL);
	clock_gettime(CLOCK_MONOTONIC, &now);
	printf("done %u at %ld.%09ld\n", shared, (long)now.tv_sec, now.tv_nsec);
	return 0;
}
