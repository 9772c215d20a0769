/* Stores a record, and then that it is there, to another page of a mapping; "safe" makes the record durable before. Started again:
 * status 3 if there is no record where one is said to be. */
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static void pause_a_little(void)
{
	nanosleep(&(struct timespec){0, 1000000}, NULL);
}

int main(int argc, char **argv)
{
	int fd = open("db", O_RDWR | O_CREAT, 0644);
	char *p;

	if (fd < 0 || ftruncate(fd, 8192) < 0 || fsync(fd) < 0 || fsync(open(".", O_RDONLY)) < 0)
		return 1;
	p = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (p == MAP_FAILED)
		return 1;
	if (p[4096])
		return strcmp(p, "record") ? 3 : 0;
	strcpy(p, "record");
	if (argc > 1 && msync(p, 4096, MS_SYNC) < 0)
		return 1;
	pause_a_little();
	p[4096] = 1;
	pause_a_little();
	return msync(p, 8192, MS_SYNC) < 0;
}
