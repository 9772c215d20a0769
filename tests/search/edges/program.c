/* program N...: edges to be counted; each N goes another way, and one below 0 by a child. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

int part(int n);

/* Lines of /proc/self/maps about shared memory, of which this program has none but the kernel's. */
static int shared_lines(void)
{
	FILE *f = fopen("/proc/self/maps", "r");
	char line[500], perm[5] = "";
	int n = 0;

	while (fgets(line, sizeof line, f)) {
		sscanf(line, "%*s %4s", perm);
		n += (perm[3] == 's') & !strstr(line, "[vvar]"); /* no branch: nothing here is to depend on the machine */
	}
	fclose(f);
	return n;
}

static int way(int n)
{
	int sum = 0;

	switch (n) {
	case 0:
		return part(7);
	case 1:
		for (int i = 0; i < 5; i++)
			sum += part(i);
		return sum;
	case 2:
		return getpid() > 0 ? 2 : 3;
	case 3:
		return shared_lines();
	default:
		return -1;
	}
}

int main(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		int n = atoi(argv[i]);
		if (n >= 0) {
			printf("%d\n", way(n));
		} else if (fork() == 0) {
			printf("%d\n", way(-n));
			return 0;
		} else {
			wait(NULL);
		}
	}
	return 0;
}
