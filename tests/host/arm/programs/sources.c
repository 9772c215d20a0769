/* Prints each of Arm's sources of nondeterminism, also in a thread and after an exec. Runs of one seed must agree. */
#include "guest.h"

#include <sys/auxv.h>

#define READ(name)                                                                                                     \
	({                                                                                                             \
		uint64_t value_;                                                                                       \
		__asm__ volatile("mrs %0, " name : "=r"(value_) : : "cc");                                             \
		value_;                                                                                                \
	})

/* RNDR in assembly without unwind tables. It returns 0 if the flags report a failure. */
uint64_t bare_random(void);
__asm__(".pushsection .text\n.balign 4\nbare_random:\n cmp x0, x0\n mrs x7, s3_3_c2_c4_0\n csel x0, x7, xzr, ne\n ret\n.popsection");

/* The same instruction and a return, as constants. */
static const uint32_t decoy[] = {0xd53b2407, 0xd65f03c0};

static void counter(void)
{
	const uint64_t before = READ("cntvct_el0");
	uint64_t seconds;

	sleep(100);
	seconds = (READ("cntvct_el0") - before) / READ("cntfrq_el0");
	CHECK_EQ(seconds, 100);
	printf("counter %lx\n", before);
}

static void random_numbers(void)
{
	const uint64_t a = READ("s3_3_c2_c4_0"), b = READ("s3_3_c2_c4_1"), c = bare_random();
	const uint32_t *volatile constants = decoy;

	CHECK(a != b && c);
	CHECK_EQ(*constants, 0xd53b2407);
	printf("random %lx %lx %lx\n", a, b, c);
}

static void identification(void)
{
	const uint64_t isar0 = READ("id_aa64isar0_el1");

	CHECK_EQ(READ("midr_el1"), 0xf0000);
	CHECK_EQ(isar0 >> 60, 0);                        /* RNDR */
	CHECK_EQ(READ("id_aa64pfr0_el1") >> 32 & 15, 0); /* SVE */
	CHECK_EQ((isar0 >> 20 & 15) == 2, !!(getauxval(AT_HWCAP) & HWCAP_ATOMICS));
	CHECK(!(getauxval(AT_HWCAP) & (HWCAP_CPUID | HWCAP_SVE | HWCAP_PACA)) && !(getauxval(AT_HWCAP2) & HWCAP2_RNG));
	printf("identification %lx %lx %lx\n", isar0, READ("mpidr_el1"), READ("revidr_el1"));
}

/* The processor must have PACGA. */
static void authentication(void)
{
	uint64_t pointer, code;

	__asm__ volatile(".arch_extension pauth\n mov %0, #4096\n paciza %0\n pacdzb %0\n pacga %1, %0, %0"
			 : "=&r"(pointer), "=r"(code));
	CHECK_EQ(pointer, 4096);
	printf("authentication %lx\n", code);
}

static void *all(void *unused)
{
	counter();
	random_numbers();
	identification();
	authentication();
	return NULL;
}

int main(int argc, char **argv)
{
	pthread_t thread;
	sigset_t signals;

	all(NULL);
	sigfillset(&signals);
	OK(sigprocmask(SIG_BLOCK, &signals, NULL));
	PT(pthread_create(&thread, NULL, all, NULL));
	PT(pthread_join(thread, NULL));
	fflush(stdout);
	if (argc == 1)
		OK(execl(argv[0], argv[0], "again", (char *)NULL));
	return guest_ok();
}
