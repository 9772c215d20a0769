/*
 * sequence SIGNAL: a node with a bug that needs four crashes in order, for the tests and the benchmark of feedback.
 *
 * After a crash, the node repairs its state. A crash during that repair leaves a state that needs the next repair, and
 * a crash during the third repair loses it. Each repair takes 50 ms of a run of 10 s, and begins at a random time.
 * The state is a shared mapping, so only SIGNAL shows a repair: lines or properties.
 */
#include "simrun.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { CLEAN, OPEN, LOST = OPEN + 3, RUN_MS = 10000, REPAIR_MS = 50 };

struct state {
	int damage;
	time_t end;
};

static volatile struct state *state;

static void sleep_ms(long ms)
{
	nanosleep(&(struct timespec){ms / 1000, ms % 1000 * 1000000}, NULL);
}

static void show(const char *signal, int damage)
{
	static const char *const names[] = {"log", "index", "manifest"};
	const char *name = names[damage - OPEN];

	if (!strcmp(signal, "lines"))
		dprintf(STDOUT_FILENO, "repairing the %s\n", name);
	else
		SIMRUN_ALWAYS_LESS_THAN(damage, LOST, "the damage can be repaired");
}

static int node(const char *signal)
{
	const int damage = state->damage;
	unsigned short delay;

	if (damage == LOST)
		return 0;
	state->damage = OPEN;
	if (damage != CLEAN && getrandom(&delay, sizeof delay, 0) == sizeof delay) {
		sleep_ms(200 + delay % 800);
		state->damage = damage + 1;
		show(signal, damage);
		sleep_ms(REPAIR_MS);
		state->damage = OPEN;
	}
	while (time(NULL) < state->end)
		sleep_ms(500);
	return 0;
}

int main(int argc, char **argv)
{
	const int fd = open("state", O_RDWR | O_CREAT, 0644);
	const bool is_node = argc == 3;
	int status;

	if (argc < 2 || fd < 0 || (!is_node && ftruncate(fd, sizeof *state) < 0))
		return 2;
	state = mmap(NULL, sizeof *state, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (state == MAP_FAILED)
		return 2;
	if (is_node)
		return node(argv[1]);
	state->end = time(NULL) + RUN_MS / 1000;
	sync();
	if (fork() == 0) {
		execle(argv[0], argv[0], argv[1], "node", NULL, (char *[]){"SIMRUN_NODE=n1", NULL});
		_exit(2);
	}
	if (wait(&status) < 0 || status != 0)
		return 2;
	if (state->damage == LOST)
		puts("the state is lost");
	return state->damage == LOST;
}
