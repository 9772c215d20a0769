/*
 * A 32-bit program that the kernel cannot run gives ENOEXEC, also as a script's interpreter, and the caller goes on.
 * Natively, a kernel with 32-bit support runs it instead.
 */
#include "guest.h"

#include <elf.h>

enum { BASE = 0x8048000, RAN = 42 };

static void write_program(const char *path)
{
	const struct {
		Elf32_Ehdr header;
		Elf32_Phdr segment;
		unsigned char code[12];
	} file = {
		.header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS32, ELFDATA2LSB, EV_CURRENT},
			   .e_type = ET_EXEC,
			   .e_machine = EM_386,
			   .e_version = EV_CURRENT,
			   .e_entry = BASE + sizeof file.header + sizeof file.segment,
			   .e_phoff = sizeof file.header,
			   .e_ehsize = sizeof file.header,
			   .e_phentsize = sizeof file.segment,
			   .e_phnum = 1},
		.segment = {.p_type = PT_LOAD,
			    .p_vaddr = BASE,
			    .p_filesz = sizeof file,
			    .p_memsz = sizeof file,
			    .p_flags = PF_R | PF_X},
		.code = {0xb8, 1, 0, 0, 0, 0xbb, RAN, 0, 0, 0, 0xcd, 0x80}, /* exit(RAN) */
	};
	const int fd = OK(open(path, O_WRONLY | O_CREAT, 0755));

	CHECK_EQ(write(fd, &file, sizeof file), sizeof file);
	OK(close(fd));
}

static void execute(void *path)
{
	CHECK_ERR(execl(path, path, NULL), ENOEXEC);
}

static void execute_descriptor(void *path)
{
	CHECK_ERR(fexecve(OK(open(path, O_RDONLY)), (char *[]){path, NULL}, environ), ENOEXEC);
}

static void expect_refusal(pid_t pid)
{
	const int status = wait_status(pid);

	CHECK(!status || (native() && WIFEXITED(status) && WEXITSTATUS(status) == RAN));
}

int main(void)
{
	workdir();
	write_program("program");
	OK(close(file_with("script", "#!./program\n")));
	OK(chmod("script", 0755));
	expect_refusal(child(execute, "./program"));
	expect_refusal(child(execute, "./script"));
	expect_refusal(child(execute_descriptor, "./program"));
	return guest_ok();
}
