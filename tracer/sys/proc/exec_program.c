#include "tracer/sys/proc/exec_program.h"

#include "arch/arch.h"
#include "base/io.h"
#include "base/mem.h"
#include "base/strvec.h"
#include "tracer/core/call.h"
#include "tracer/core/launch.h"
#include "tracer/core/sim.h"
#include "tracer/disk/busy_text.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/plain/linker.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

enum { HEAD = 256 /* BINPRM_BUF_SIZE */, SCRIPTS_MAX = 5 /* exec_binprm() */ };

static int open_program(struct call *c, const char *path)
{
	char *found = NULL;
	const int fd = vfs_open_exec(c, AT_FDCWD, path, 0, &found);
	const int rc = fd < 0 ? 0 : bigfile_fill_fd(c->sim, fd, 0, UINT64_MAX);

	free(found);
	if (rc < 0)
		close(fd);
	return rc < 0 ? rc : fd;
}

/* ---- scripts ---- */

static bool is_open_for_writing(const struct call *c, int fd)
{
	struct stat st;

	if (view_is_on_host(fd) || view_fstat(fd, &st) < 0)
		return false;
	list_each(p, &c->k->proc_list, struct proc, in_kern) {
		for (unsigned i = 0; p->fds && i < p->fds->cap; i++) {
			const struct file *f = p->fds->ent[i].file;
			const struct realfile *rf = f && file_writable(f) ? realfile_io(f) : NULL;

			if (rf && !rf->memfd && rf->dev == st.st_dev && rf->ino == st.st_ino)
				return true;
		}
	}
	return false;
}

/* Adds the line's argument, if it has one, and then its interpreter: load_script() in fs/binfmt_script.c. */
static bool parse_line(char head[HEAD + 1], struct strvec *words)
{
	char *name = head + 2 + strspn(head + 2, " \t"), *after = name + strcspn(name, " \t\n");
	char *end = MIN(strchrnul(after, '\n'), head + HEAD - 1);

	if (after == name || after == head + HEAD) /* the name may have been cut off */
		return false;
	while (end > after && (end[-1] == ' ' || end[-1] == '\t'))
		end--;
	*end = 0;
	if (*after)
		strvec_add(words, after + strspn(after, " \t"));
	*after = 0;
	strvec_add(words, name);
	return true;
}

/* `words` gets the arguments that come before the script's path, the last one first. */
static int follow_scripts(struct call *c, int *fd, struct strvec *words)
{
	for (unsigned depth = 0;; depth++) {
		char head[HEAD + 1] = "";
		int next;

		if (pread(*fd, head, HEAD, 0) < 2 || strncmp(head, "#!", 2) != 0)
			return 0;
		if (is_open_for_writing(c, *fd))
			return -ETXTBSY;
		if (depth == SCRIPTS_MAX)
			return -ELOOP;
		next = parse_line(head, words) ? open_program(c, words->v[words->n - 1]) : -ENOEXEC;
		if (next < 0)
			return next;
		close(*fd);
		*fd = next;
	}
}

/* ---- ELF files ---- */

/* Returns whether the launch only asks a dynamic linker for its version, as ldd does with that of each architecture. */
static bool probes_linker(const struct launch *l)
{
	return strstr(l->path, "/ld-linux") && l->argv[0] && l->argv[1] && !strcmp(l->argv[1], "--version");
}

/* Returns -ENOEXEC with a warning if the file is a 32-bit program, as a kernel without support for those does. Else 0.
 */
static int refuse_32_bit(struct call *c, const struct launch *l, int fd)
{
	Elf32_Ehdr header;

	if (pread(fd, &header, sizeof header, 0) != sizeof header || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0)
		return 0;
	if (header.e_machine != ARCH_ELF_MACHINE_32 &&
	    (header.e_machine != ARCH_ELF_MACHINE || header.e_ident[EI_CLASS] != ELFCLASS32))
		return 0;
	if (probes_linker(l))
		return (int)call_refuse_probe(c, ENOEXEC, "execve of the 32-bit linker %.150s", l->path).value;
	return (int)call_refuse(c, ENOEXEC, "execve of %.150s: 32-bit programs are not supported", l->path).value;
}

/* Returns 0 or -ENOEXEC. Other formats would go to the host's binfmt_misc, which opens them by their paths. */
static int read_headers(struct exec_program *p, int fd)
{
	Elf64_Ehdr header;
	size_t size;

	if (pread(fd, &header, sizeof header, 0) != sizeof header || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0)
		return -ENOEXEC;
	if (header.e_machine != ARCH_ELF_MACHINE)
		return -ENOEXEC;
	size = header.e_phnum * sizeof *p->segments;
	if ((header.e_type != ET_EXEC && header.e_type != ET_DYN) || header.e_phentsize != sizeof *p->segments || !size)
		return -ENOEXEC;
	*p = (struct exec_program){.relocatable = header.e_type == ET_DYN,
				   .entry = header.e_entry,
				   .lo = UINT64_MAX,
				   .align = ARCH_PAGE,
				   .header_offset = header.e_phoff,
				   .segments = xmalloc(size),
				   .nsegments = header.e_phnum};
	if (pread(fd, p->segments, size, (off_t)header.e_phoff) != (ssize_t)size)
		return -ENOEXEC;
	for (const Elf64_Phdr *segment = p->segments; segment < p->segments + p->nsegments; segment++) {
		p->has_linker |= segment->p_type == PT_INTERP;
		if (segment->p_type != PT_LOAD)
			continue;
		p->lo = MIN(p->lo, segment->p_vaddr / ARCH_PAGE * ARCH_PAGE);
		p->hi = MAX(p->hi, arch_page_up(segment->p_vaddr + segment->p_memsz));
		if (!(segment->p_align & (segment->p_align - 1)))
			p->align = MAX(p->align, segment->p_align);
	}
	return 0;
}

/* Returns whether the file can be executed as a dynamic linker. One that has a linker itself would get the host's. */
static bool is_linker(int fd)
{
	struct exec_program linker = {0};
	const bool valid = !read_headers(&linker, fd) && linker.relocatable && !linker.has_linker;

	exec_program_clear(&linker);
	return valid;
}

/* Replaces the program *fd with its dynamic linker, unless the kernel would find the right one by itself. */
static int choose_linker(struct exec_program *p, struct call *c, int *fd)
{
	const Elf64_Phdr *segment = p->segments;
	char path[PATH_MAX] = "";
	int linker, rc = 0;

	while (segment->p_type != PT_INTERP)
		segment++;
	if (pread(*fd, path, MIN(segment->p_filesz, PATH_MAX - 1), (off_t)segment->p_offset) < 2)
		return -ENOEXEC;
	linker = open_program(c, path);
	if (linker < 0)
		return linker;
	if (!linker_is_loadable(path, linker)) {
		rc = is_open_for_writing(c, *fd) ? -ETXTBSY
		     : p->lo >= p->hi            ? -ENOEXEC
		     : is_linker(linker)         ? 0
						 : -ELIBBAD;
		p->by_linker = !rc;
	}
	if (p->by_linker) {
		p->fd = *fd;
		*fd = linker;
	} else {
		close(linker);
	}
	return rc;
}

/* ---- both ---- */

static size_t add_string(struct exec_program *p, const char *text)
{
	buf_add(&p->strings, text, strlen(text) + 1);
	return 1;
}

int exec_program_find(struct exec_program *p, struct call *c, const struct launch *l, const char *name, int *fd)
{
	struct strvec words = {0};
	int rc = follow_scripts(c, fd, &words);

	if (!rc && (fcntl(*fd, F_GETFL) & O_PATH))
		rc = (int)call_refuse(c, EACCES, "execve of a program that simrun's user may not read").value;
	if (!rc)
		rc = refuse_32_bit(c, l, *fd);
	if (!rc)
		rc = read_headers(p, *fd);
	if (!rc)
		p->id = busy_text_program_id(c->sim, *fd);
	if (!rc && view_path_of(*fd, p->path) < 0)
		*p->path = 0;
	if (!rc && p->has_linker)
		rc = choose_linker(p, c, fd);
	for (size_t i = words.n; i--;)
		p->argc += add_string(p, words.v[i]);
	p->argc += add_string(p, words.n ? l->path : l->argv[0] ? l->argv[0] : "");
	for (size_t i = 1; l->argv[0] && l->argv[i]; i++)
		p->argc += add_string(p, l->argv[i]);
	for (size_t i = 0; l->envp[i]; i++)
		p->envc += add_string(p, l->envp[i]);
	add_string(p, name);
	strvec_clear(&words);
	return rc;
}

int exec_program_check(struct call *c, const struct launch *l, int fd)
{
	struct strvec words = {0};
	int program = view_dup(fd), rc = 0;

	if (program < 0)
		return -errno;
	if (!follow_scripts(c, &program, &words)) /* the kernel reports a script's errors */
		rc = refuse_32_bit(c, l, program);
	close(program);
	strvec_clear(&words);
	return rc;
}

void exec_program_clear(struct exec_program *p)
{
	if (p->by_linker)
		close(p->fd);
	buf_clear(&p->strings);
	free(p->segments);
}
