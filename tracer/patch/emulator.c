#include "tracer/patch/emulator.h"

#include "arch/arch.h"
#include "binary/elf_file.h"
#include "tracer/core/gmem.h"
#include "tracer/core/task.h"
#include "tracer/patch/state.h"

enum { PAGE = ARCH_PAGE_MIN };

/* The caller is linked statically to a fixed address. The dynamic linker as a program of its own, which runs what it maps, is not,
 * nor is what dlopen() is used in as a rule. */
static bool stands_alone(struct task *t)
{
	const struct hostproc *h = proc_host(t->thread->proc);
	uint64_t at = hostproc_aux(h, AT_PHDR);
	unsigned char header[sizeof(Elf64_Ehdr)];
	struct elf_file file;
	bool fixed;

	if (hostproc_aux(h, AT_BASE) || !at || gm_read(t->tid, header, at / PAGE * PAGE, sizeof header))
		return false;
	fixed = elf_file_open_memory(&file, header, sizeof header) && file.header.e_type == ET_EXEC;
	elf_file_close(&file);
	return fixed;
}

/* A program, and no library: dlopen(3) takes none of these. */
static bool is_program(int fd)
{
	struct elf_file file;
	const bool program = elf_file_open_fd(&file, fd) &&
			     (file.header.e_type == ET_EXEC || (elf_file_dynamic(&file, DT_FLAGS_1) & DF_1_PIE));

	elf_file_close(&file);
	return program;
}

bool emulator_maps(struct task *t, int host_fd)
{
	struct hostproc *h = proc_host(t->thread->proc);

	if (!h->patch->emulates)
		h->patch->emulates = stands_alone(t) && is_program(host_fd);
	return h->patch->emulates;
}
