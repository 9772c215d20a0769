/* A signal that dumps core: the status says so, and the file holds every thread and what was in memory; with a limit of 0, in a
 * directory that cannot be written to, or of a process that may not be looked at, there is none. */
#include "guest.h"

#include <elf.h>
#include <sys/prctl.h>
#include <sys/procfs.h>
#include <sys/resource.h>

static char *secret;
static bool limited, hidden;

static void *waits(void *arg)
{
	pause();
	return NULL;
}

static void dies(void *arg)
{
	struct rlimit r;
	pthread_t t;

	OK(getrlimit(RLIMIT_CORE, &r));
	r.rlim_cur = limited ? 0 : r.rlim_max;
	OK(setrlimit(RLIMIT_CORE, &r));
	OK(prctl(PR_SET_DUMPABLE, !hidden));
	PT(pthread_create(&t, NULL, waits, NULL));
	PT(pthread_create(&t, NULL, waits, NULL));
	secret = strdup("in memory when it died");
	if (arg)
		*(volatile int *)16 = 1;
	abort();
}

static bool says(const char *path, const char *want)
{
	char b[128] = "";
	int fd = open(path, O_RDONLY);
	bool same = fd >= 0 && read(fd, b, sizeof b - 1) > 0 && !strcmp(b, want);

	if (fd >= 0)
		close(fd);
	return same;
}

/* Cores of this machine go into a file of this name, and nothing forbids it. */
static bool usual(void)
{
	struct rlimit r;

	OK(getrlimit(RLIMIT_CORE, &r));
	return r.rlim_max == RLIM_INFINITY && says("/proc/sys/kernel/core_pattern", "core\n") &&
	       says("/proc/sys/kernel/core_uses_pid", "0\n");
}

static void look_into(const char *name, int sig)
{
	int fd = OK(open(name, O_RDONLY)), threads = 0, died_of = 0;
	struct stat st;
	char *core, *text = NULL;
	Elf64_Ehdr *eh;
	Elf64_Phdr *ph;

	OK(fstat(fd, &st));
	core = malloc((size_t)st.st_size);
	CHECK_EQ(read(fd, core, (size_t)st.st_size), st.st_size);
	close(fd);
	eh = (void *)core;
	CHECK(!memcmp(core, ELFMAG, SELFMAG));
	CHECK_EQ(eh->e_type, ET_CORE);
	ph = (void *)(core + eh->e_phoff);
	for (int i = 0; i < eh->e_phnum; i++) {
		if (ph[i].p_type == PT_LOAD) {
			if (!text && ph[i].p_filesz)
				text = memmem(core + ph[i].p_offset, ph[i].p_filesz, "in memory when it died", 22 + 1);
			continue;
		}
		for (char *n = core + ph[i].p_offset, *end = n + ph[i].p_filesz; n < end;) {
			Elf64_Nhdr *h = (void *)n;
			struct elf_prstatus *s = (void *)(n + sizeof *h + (h->n_namesz + 3) / 4 * 4);
			if (h->n_type == NT_PRSTATUS && !threads++)
				died_of = s->pr_cursig;
			n = (char *)s + (h->n_descsz + 3) / 4 * 4;
		}
	}
	CHECK_EQ(threads, 3);
	CHECK_EQ(died_of, sig);
	CHECK(text != NULL);
	free(core);
	OK(unlink(name));
}

static int status_of(int fault)
{
	return wait_status(child(dies, fault ? (void *)1 : NULL));
}

int main(void)
{
	char own[] = "/tmp/core-XXXXXX";
	int st;

	if (!usual()) {
		puts("the cores of this machine go elsewhere");
		return guest_ok();
	}
	CHECK(mkdtemp(own) != NULL);
	OK(chdir(own));
	for (int fault = 0; fault < 2; fault++) {
		st = status_of(fault);
		CHECK(WIFSIGNALED(st) && WTERMSIG(st) == (fault ? SIGSEGV : SIGABRT) && WCOREDUMP(st));
		look_into("core", fault ? SIGSEGV : SIGABRT);
	}
	limited = true;
	st = status_of(0);
	CHECK(WIFSIGNALED(st) && !WCOREDUMP(st));
	limited = false;
	hidden = true;
	st = status_of(0);
	CHECK(WIFSIGNALED(st) && !WCOREDUMP(st));
	hidden = false;
	OK(mkdir("core", 0700));
	st = status_of(0);
	CHECK(WIFSIGNALED(st) && !WCOREDUMP(st));
	OK(rmdir("core"));
	OK(chdir("/"));
	OK(rmdir(own));
	return guest_ok();
}
