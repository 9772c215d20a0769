/* Polls the state of a child that works and then sleeps. No file of /proc may show it asleep before that. */
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static bool shows(pid_t pid, const char *file, const char *wanted)
{
	char path[64], text[2048] = "";
	FILE *f;

	snprintf(path, sizeof path, "/proc/%d/task/%d/%s", pid, pid, file);
	f = fopen(path, "r");
	return f && fread(text, 1, sizeof text - 1, f) && !fclose(f) && strstr(text, wanted);
}

int main(void)
{
	volatile int *worked = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	const pid_t child = fork();

	if (!child) {
		for (int i = 0; i < 20; i++)
			(void)!access("/marker", F_OK);
		*worked = 1;
		return pause();
	}
	while (!shows(child, "stat", ") S ") && !shows(child, "status", "S (sleeping)"))
		usleep(200);
	puts(*worked ? "asleep after its work" : "asleep too early");
	kill(child, SIGKILL);
	return !*worked;
}
