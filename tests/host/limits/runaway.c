/* runaway HOW MIB: uses up to that much of a resource, so that the test ends by itself even if the limit does not work.
 */
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MIB = 1 << 20 };

static char block[MIB];

static char *touched(size_t size, int flags, int fd)
{
	char *p = mmap(NULL, size, PROT_READ | PROT_WRITE, flags, fd, 0);

	if (p == MAP_FAILED)
		exit(2);
	memset(p, 1, size);
	return p;
}

static int written(int fd, size_t size)
{
	for (size_t done = 0; done < size; done += MIB)
		if (write(fd, block, MIB) != MIB)
			return 1;
	return 0;
}

static void *idle(void *arg)
{
	pause();
	return arg;
}

/* Memory is sampled by wall-clock time, which passes only while there are syscalls to handle. */
static int linger(void)
{
	for (int i = 0; i < 30000; i++)
		usleep(1);
	return 0;
}

static int use(const char *how, size_t size)
{
	pthread_t thread;

	if (!strcmp(how, "heap"))
		return !touched(size, MAP_PRIVATE | MAP_ANONYMOUS, -1);
	if (!strcmp(how, "populate"))
		return !touched(size, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1);
	if (!strcmp(how, "shared"))
		return !touched(size, MAP_SHARED | MAP_ANONYMOUS, -1);
	if (!strcmp(how, "memfd"))
		return written(memfd_create("runaway", 0), size);
	if (!strcmp(how, "sysv")) {
		for (size_t done = 0; done < size; done += MIB)
			shmdt(memset(shmat(shmget(IPC_PRIVATE, MIB, 0600), NULL, 0), 1, MIB));
		return 0;
	}
	if (!strcmp(how, "mapped-file")) {
		int fd = open("mapped", O_RDWR | O_CREAT, 0600);

		return ftruncate(fd, (off_t)size) || !touched(size, MAP_SHARED, fd);
	}
	if (!strcmp(how, "forks")) { /* eight processes that share their pages */
		touched(size, MAP_PRIVATE | MAP_ANONYMOUS, -1);
		for (int i = 0; i < 7; i++)
			if (fork() == 0)
				pause();
		return 0;
	}
	for (size_t i = 0; !strcmp(how, "threads") && i < size / MIB; i++)
		pthread_create(&thread, NULL, idle, NULL);
	return 0;
}

int main(int argc, char **argv)
{
	return argc != 3 || use(argv[1], strtoul(argv[2], NULL, 10) * MIB) || linger();
}
