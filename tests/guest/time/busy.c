/*
 * busy MODE MILLISECONDS: is busy in one way until the deadline, and prints how many rounds that took.
 */
#define _GNU_SOURCE
#include <linux/membarrier.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static int64_t duration_ns, began_ns;
static volatile long rounds;
static volatile int stop;

static int64_t now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * INT64_C(1000000000) + t.tv_nsec;
}

static int in_time(void)
{
	return now_ns() - began_ns < duration_ns;
}

static void sleep_and_stop(void)
{
	usleep((useconds_t)(duration_ns / 1000));
	stop = 1;
}

static pthread_t spawn(void *(*f)(void *))
{
	pthread_t t;

	if (pthread_create(&t, NULL, f, NULL))
		exit(2);
	return t;
}

/* About a million instructions. */
static __attribute__((noinline)) void piece(void)
{
	static _Thread_local uint64_t state = 1;
	uint64_t x = state;

	for (int i = 0; i < 150000; i++)
		x = (x ^ x >> 7) * 1103515245 + 12345;
	state = x;
	__asm__ volatile("" : : "r"(x));
}

static void compute(void)
{
	for (; in_time(); rounds++)
		piece();
}

/* Several reads lie between two pieces. `rounds` counts the pieces whose time passed before the first. */
static void compute_between_reads(void)
{
	for (int64_t last = began_ns; last - began_ns < duration_ns;) {
		piece();
		rounds += now_ns() - last > 100000;
		for (int i = 0; i < 5; i++)
			last = now_ns();
	}
}

/* The first loop outlasts a meter's first sample, but is a hundredth of the work. */
static void prepare_and_compute(void)
{
	static volatile unsigned prepared;

	for (; in_time(); rounds++) {
		for (int i = 0; i < 2000; i++)
			prepared++;
		piece();
	}
}

/* The computation begins after the second sample, and needs many seconds to reach the third. */
static void compute_late(void)
{
	static volatile unsigned prepared;

	for (; in_time(); rounds++) {
		for (int i = 0; i < 2000; i++)
			prepared++;
		for (int i = 0; rounds > 500 && i < 100; i++)
			piece();
	}
}

/* The first sample finds only clock reads. */
static void start_and_compute(void)
{
	for (int i = 0; i < 200; i++)
		now_ns();
	compute();
}

/* Each round has three reads, and the first sample begins at one that no piece follows. */
static void compute_timed(void)
{
	for (now_ns(); in_time(); rounds++) {
		now_ns();
		for (int i = 0; i < 20; i++)
			piece();
		now_ns();
	}
}

/* A round takes some ten microseconds, but has too few instructions to count as work. */
static void poll_slowly(void)
{
	double x = 2;

	for (; in_time(); rounds++)
		for (int i = 0; i < 400; i++) /* a trampoline fits at the MOV */
			__asm__ volatile(".rept 16; sqrtsd %0, %0; .endr; mov $1, %%ecx" : "+x"(x) : : "ecx");
}

static void compute_and_call(void)
{
	for (; in_time(); rounds++) {
		getppid();
		piece();
	}
}

/* No clock read and no syscall until the deadline: long enough for a busy-wait site to be found in piece(). */
static void compute_blindly(void)
{
	for (; rounds < duration_ns / 1000000; rounds++)
		piece();
}

static void compute_in_generated_code(void)
{
	/* mov $1000000, %ecx; 1: dec %ecx; jnz 1b; ret */
	static const unsigned char loop[] = {0xb9, 0x40, 0x42, 0x0f, 0, 0xff, 0xc9, 0x75, 0xfc, 0xc3};
	void *code = mmap(NULL, sizeof loop, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	void (*run)(void);

	if (code == MAP_FAILED)
		exit(2);
	memcpy(code, loop, sizeof loop);
	memcpy(&run, &code, sizeof run);
	for (; in_time(); rounds++)
		run();
}

static int there[2], back[2];

static void *echo(void *arg)
{
	char c;

	while (read(there[0], &c, 1) == 1 && write(back[1], &c, 1) == 1)
		;
	return arg;
}

static void ping_pong(void)
{
	char c = 0;

	if (pipe(there) || pipe(back))
		exit(2);
	spawn(echo);
	for (; in_time(); rounds++)
		if (write(there[1], &c, 1) != 1 || read(back[0], &c, 1) != 1)
			exit(2);
}

static void forks(void)
{
	for (; in_time(); rounds++) {
		const pid_t child = fork();

		if (!child)
			_exit(0);
		waitpid(child, NULL, 0);
	}
}

static void cpu_clock(void)
{
	while (clock() < duration_ns / (1000000000 / CLOCKS_PER_SEC))
		rounds++;
}

static sem_t handled;
static pthread_t spinner;

static void on_signal(int sig)
{
	(void)sig;
	sem_post(&handled);
}

static void *spin(void *arg)
{
	while (!stop)
		;
	return arg;
}

static void *send_signals(void *arg)
{
	for (; !stop; rounds++) {
		sem_wait(&handled);
		pthread_kill(spinner, SIGUSR1);
	}
	return arg;
}

static void signals(void)
{
	sem_init(&handled, 0, 1);
	signal(SIGUSR1, on_signal);
	spinner = spawn(spin);
	spawn(send_signals);
	sleep_and_stop();
}

/* Two threads alternate, as under a ticket lock. */
static void *alternate(void *odd)
{
	for (long mine = odd != NULL; !stop; rounds++, mine += 2)
		while (!stop && rounds != mine)
			;
	return NULL;
}

static void handovers(void)
{
	pthread_t t;

	spawn(alternate);
	if (pthread_create(&t, NULL, alternate, &t))
		exit(2);
	sleep_and_stop();
}

static volatile int turn;

/* Each wait has the registers of the one before. This loop even takes the same path at a handover. */
static void *return_turns(void *arg)
{
	for (;;)
		__sync_val_compare_and_swap(&turn, 1, 0);
	return arg;
}

static void flag_handovers(void)
{
	spawn(return_turns);
	__asm__ volatile("1: movl $1, %0; 2: cmpl $0, %0; jne 2b; incq %1; cmpq $25, %1; jne 1b"
			 : "+m"(turn), "+m"(rounds));
	if (!in_time())
		exit(1);
}

static void *make_barriers(void *arg)
{
	for (; !stop; rounds++)
		if (syscall(SYS_membarrier, MEMBARRIER_CMD_GLOBAL, 0, 0))
			exit(2);
	return arg;
}

static void barriers(void)
{
	const pthread_t t = spawn(make_barriers);

	sleep_and_stop();
	pthread_join(t, NULL);
}

/* Reads each clock after short pieces of work. `rounds` is a digest of the values. */
static void timestamps(void)
{
	struct timeval tv;
	struct timespec ts;

	for (unsigned i = 0; i < 3000; i++) {
		if (i < 300)
			piece();
		gettimeofday(&tv, NULL);
		clock_gettime(i % 2 ? CLOCK_TAI : CLOCK_BOOTTIME, &ts);
		rounds = (rounds * 31 + tv.tv_usec + ts.tv_sec + ts.tv_nsec + time(NULL) + now_ns()) % 1000000007;
	}
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} modes[] = {
		{"compute", compute},
		{"compute-and-call", compute_and_call},
		{"compute-between-reads", compute_between_reads},
		{"compute-late", compute_late},
		{"compute-timed", compute_timed},
		{"start-and-compute", start_and_compute},
		{"poll", poll_slowly},
		{"blind", compute_blindly},
		{"ping-pong", ping_pong},
		{"forks", forks},
		{"cpu-clock", cpu_clock},
		{"signals", signals},
		{"handovers", handovers},
		{"flag-handovers", flag_handovers},
		{"barriers", barriers},
		{"timestamps", timestamps},
		{"generated", compute_in_generated_code},
		{"prepare-and-compute", prepare_and_compute},
	};

	for (size_t i = 0; argc == 3 && i < sizeof modes / sizeof *modes; i++) {
		if (strcmp(argv[1], modes[i].name) != 0)
			continue;
		duration_ns = strtol(argv[2], NULL, 10) * 1000000;
		began_ns = now_ns();
		modes[i].run();
		printf("rounds %ld\n", rounds);
		return 0;
	}
	return 2;
}
