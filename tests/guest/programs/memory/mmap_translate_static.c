/* A program that maps others to translate them, as valgrind does, finds their code as it stands in the files. */
#include "guest.h"
#include "machine.h"

#include <elf.h>
#include <sys/mman.h>

/* All of a file's code, mapped as it would be to run it. */
static void compare(const char *path)
{
	Elf64_Ehdr e;
	Elf64_Phdr p;
	int fd = OK(open(path, O_RDONLY));

	CHECK_EQ(pread(fd, &e, sizeof e, 0), sizeof e);
	for (int i = 0; i < e.e_phnum; i++) {
		CHECK_EQ(pread(fd, &p, sizeof p, (off_t)(e.e_phoff + (size_t)i * sizeof p)), sizeof p);
		if (p.p_type != PT_LOAD || !(p.p_flags & PF_X))
			continue;
		char *was = malloc(p.p_filesz);
		void *code = mmap(NULL, p.p_filesz, PROT_READ | PROT_EXEC, MAP_PRIVATE, fd, (off_t)p.p_offset);
		CHECK(code != MAP_FAILED);
		CHECK_EQ(pread(fd, was, p.p_filesz, (off_t)p.p_offset), p.p_filesz);
		CHECK_EQ(memcmp(code, was, p.p_filesz), 0);
		free(was);
	}
	OK(close(fd));
}

int main(void)
{
	compare("/bin/sh");
	compare(DYNAMIC_LINKER);
	return guest_ok();
}
