/* Stores to a mapping of "data", and then acknowledges a write to "log" before its fsync. A restart does nothing. */
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

int main(void)
{
	const int data = open("data", O_RDWR | O_CLOEXEC), log = open("log", O_WRONLY | O_CLOEXEC);
	char *page = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED, data, 0);

	if (page == MAP_FAILED || *page)
		return page == MAP_FAILED;
	*page = 1;
	return msync(page, 1, MS_SYNC) || write(log, "x", 1) != 1 || write(1, "ack", 3) != 3 || fsync(log);
}
