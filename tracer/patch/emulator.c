#include "tracer/patch/emulator.h"

#include "tracer/core/gmem.h"
#include "tracer/core/task.h"

#include <elf.h>
#include <string.h>
#include <unistd.h>

enum { PAGE = 4096, HEADERS = 64, DYNAMICS = 128 };

/* The caller is linked statically to a fixed address. The dynamic linker as a program of its own, which runs what it maps, is not,
 * nor is what dlopen() is used in as a rule. */
static bool stands_alone(struct task *t)
{
	const struct hostproc *h = proc_host(t->thread->proc);
	uint64_t at = hostproc_aux(h, AT_PHDR);
	Elf64_Ehdr e;

	return !hostproc_aux(h, AT_BASE) && at && !gm_read(t->tid, &e, at / PAGE * PAGE, sizeof e) && !memcmp(e.e_ident, ELFMAG, SELFMAG) &&
	       e.e_type == ET_EXEC;
}

static bool says_pie(int fd, const Elf64_Phdr *dynamic)
{
	Elf64_Dyn d[DYNAMICS];
	ssize_t n = pread(fd, d, sizeof d, (off_t)dynamic->p_offset);

	for (size_t i = 0; n > 0 && i < (size_t)n / sizeof *d && d[i].d_tag != DT_NULL; i++)
		if (d[i].d_tag == DT_FLAGS_1)
			return d[i].d_un.d_val & DF_1_PIE;
	return false;
}

/* A program, and no library: dlopen(3) takes none of these. */
static bool is_program(int fd)
{
	Elf64_Phdr p[HEADERS];
	Elf64_Ehdr e;
	ssize_t n;

	if (pread(fd, &e, sizeof e, 0) != sizeof e || memcmp(e.e_ident, ELFMAG, SELFMAG) != 0 || e.e_ident[EI_CLASS] != ELFCLASS64)
		return false;
	if (e.e_type == ET_EXEC)
		return true;
	n = pread(fd, p, sizeof p, (off_t)e.e_phoff);
	for (size_t i = 0; n > 0 && i < e.e_phnum && i < (size_t)n / sizeof *p; i++)
		if (p[i].p_type == PT_DYNAMIC)
			return says_pie(fd, &p[i]);
	return false;
}

bool emulator_maps(struct task *t, int host_fd)
{
	struct hostproc *h = proc_host(t->thread->proc);

	if (!h->emulates)
		h->emulates = stands_alone(t) && is_program(host_fd);
	return h->emulates;
}
