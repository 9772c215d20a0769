/* Two processes draw identifiers from one seed in a shared mapping. The race is inside a library of the system. */
#include <assert.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

int main(void)
{
	struct {
		unsigned seed;
		int id[2];
	} *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	assert(shared != MAP_FAILED);
	shared->seed = 1;
	for (int i = 0; i < 2; i++)
		if (fork() == 0) {
			shared->id[i] = rand_r(&shared->seed);
			_exit(0);
		}
	while (wait(NULL) > 0)
		continue;
	assert(shared->id[0] != shared->id[1]);
	return 0;
}
