/* What the dynamic linker learns from CPUID is the same in every program. simrun patches it only in later ones. */
#include "guest.h"

#include <sched.h>
#include <sys/platform/x86.h>

enum { PROGRAMS = 12, FEATURE_LEAVES = CPUID_INDEX_14_ECX_0 + 1 };

struct facts {
	struct cpuid_feature leaf[FEATURE_LEAVES];
	long cache[_SC_LEVEL4_CACHE_LINESIZE - _SC_LEVEL1_ICACHE_SIZE + 1];
	long signal_stack;
};

static void learn(struct facts *f)
{
	for (unsigned i = 0; i < FEATURE_LEAVES; i++)
		f->leaf[i] = *__x86_get_cpuid_feature_leaf(i);
	f->leaf[CPUID_INDEX_1].cpuid_array[1] &= 0xffffff; /* the number of the CPU */
	for (int name = _SC_LEVEL1_ICACHE_SIZE; name <= _SC_LEVEL4_CACHE_LINESIZE; name++)
		f->cache[name - _SC_LEVEL1_ICACHE_SIZE] = sysconf(name);
	f->signal_stack = sysconf(_SC_MINSIGSTKSZ);
}

static void ask_new_program(struct facts *f)
{
	int ends[2];
	pid_t pid;

	OK(pipe(ends));
	pid = OK(fork());
	if (!pid) {
		OK(dup2(ends[1], STDOUT_FILENO));
		OK(execl("/proc/self/exe", "id_cpu_linker", "report", NULL));
	}
	close(ends[1]);
	CHECK_EQ(read(ends[0], f, sizeof *f), sizeof *f);
	close(ends[0]);
	CHECK_EXIT(pid, 0);
}

int main(int argc, char **argv)
{
	static struct facts first, later;
	cpu_set_t one;

	(void)argv;
	if (argc > 1) {
		learn(&later);
		return write(STDOUT_FILENO, &later, sizeof later) != sizeof later;
	}
	CPU_ZERO(&one); /* the cores of one processor may differ */
	CPU_SET(sched_getcpu(), &one);
	OK(sched_setaffinity(0, sizeof one, &one));
	ask_new_program(&first);
	for (int i = 1; i < PROGRAMS; i++) {
		ask_new_program(&later);
		CHECK(!memcmp(&first, &later, sizeof first));
	}
	return guest_ok();
}
