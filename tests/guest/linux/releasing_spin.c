/* A spin loop whose only syscall is one that the filter stops for the resident size: munmap, or else MADV_FREE. */
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { LARGE = 32 << 20 };

static atomic_bool done;

static void *finish_later(void *unused)
{
	usleep(10000);
	done = true;
	return unused;
}

static void *map(void)
{
	return mmap(NULL, LARGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

int main(int argc, char **argv)
{
	const bool unmaps = argc > 1 && !strcmp(argv[1], "munmap");
	void *kept = map();
	pthread_t thread;

	pthread_create(&thread, NULL, finish_later, NULL);
	while (!done)
		if (unmaps ? munmap(kept, LARGE) : madvise(kept, 4096, MADV_FREE))
			return 1;
	return pthread_join(thread, NULL);
}
