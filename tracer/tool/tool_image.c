#include "tracer/tool/tool_image.h"

#include "base/mem.h"
#include "binary/simrun_note.h"
#include "sdk/c/simrun_wire.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#ifndef MFD_EXEC
#define MFD_EXEC 0x10 /* since Linux 6.3 */
#endif

enum { PAGE = 4096, TEXT = TOOL_DATA - PAGE };

/* clang-format off */
__asm__(".pushsection .rodata\n"
	"tool_code:\n"
	"	mov $" TOOL_TEXT(TOOL_DATA) ", %ebx\n"
	"1:	mov $" TOOL_TEXT(SIMRUN_NR) ", %eax\n"
	"	mov $" TOOL_TEXT(TOOL_WIRE) ", %edi\n"
	"	xor %esi, %esi\n"
	"	xor %edx, %edx\n"
	"	xor %r10d, %r10d\n"
	"	xor %r8d, %r8d\n"
	"	syscall\n"
	"	test %rax, %rax\n"
	"	jnz 2f\n"
	"	mov 8(%rbx), %rax\n"
	"	mov 16(%rbx), %rdi\n"
	"	mov 24(%rbx), %rsi\n"
	"	mov 32(%rbx), %rdx\n"
	"	mov 40(%rbx), %r10\n"
	"	syscall\n"
	"	mov %rax, (%rbx)\n"
	"	jmp 1b\n"
	"2:	mov $231, %eax\n" /* exit_group(STATUS_HARNESS) */
	"	mov $125, %edi\n"
	"	syscall\n"
	"	hlt\n"
	"tool_code_end:\n"
	".popsection\n");
/* clang-format on */
extern const unsigned char tool_code[] __attribute__((visibility("hidden")));
extern const unsigned char tool_code_end[] __attribute__((visibility("hidden")));
_Static_assert(offsetof(struct tool_syscall, nr) == 8 && offsetof(struct tool_syscall, arg) == 16, "see tool_code");

struct image {
	Elf64_Ehdr header;
	Elf64_Phdr segment[3];
	unsigned char code[128];
};

static void build(struct image *image)
{
	*image = (struct image){0};
	image->header = (Elf64_Ehdr){
		.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
		.e_type = ET_EXEC,
		.e_machine = EM_X86_64,
		.e_version = EV_CURRENT,
		.e_entry = TEXT + offsetof(struct image, code),
		.e_phoff = offsetof(struct image, segment),
		.e_ehsize = sizeof(Elf64_Ehdr),
		.e_phentsize = sizeof(Elf64_Phdr),
		.e_phnum = ARRAY_LEN(image->segment),
	};
	image->segment[0] = (Elf64_Phdr){PT_LOAD, PF_R | PF_X, 0, TEXT, TEXT, sizeof *image, sizeof *image, PAGE};
	image->segment[1] = (Elf64_Phdr){PT_LOAD, PF_R | PF_W, 0, TOOL_DATA, TOOL_DATA, 0, TOOL_DATA_SIZE, PAGE};
	image->segment[2] = (Elf64_Phdr){.p_type = PT_GNU_STACK, .p_flags = PF_R | PF_W};
	memcpy(image->code, tool_code, MIN((uintptr_t)tool_code_end - (uintptr_t)tool_code, sizeof image->code));
}

int tool_image_open(void)
{
	int fd = memfd_create("simrun", MFD_CLOEXEC | MFD_EXEC);
	struct image image;
	ssize_t n;

	if (fd < 0 && errno == EINVAL)
		fd = memfd_create("simrun", MFD_CLOEXEC);
	if (fd < 0)
		return -errno;
	build(&image);
	n = TEMP_FAILURE_RETRY(write(fd, &image, sizeof image));
	if (n == sizeof image)
		return fd;
	n = n < 0 ? errno : ENOSPC;
	close(fd);
	return (int)-n;
}
