#include "tracer/tool/tool_image.h"

#include "arch/arch.h"
#include "base/mem.h"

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

enum { PAGE = ARCH_PAGE_MAX, TEXT = TOOL_DATA - PAGE };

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
		.e_machine = ARCH_ELF_MACHINE,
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
	stub_copy_tool(image->code, sizeof image->code);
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
