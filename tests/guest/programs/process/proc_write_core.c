/* coredump_filter selects the kinds of mappings that a core file contains. */
#include "proc_write.h"

#include <elf.h>
#include <sys/mman.h>
#include <sys/resource.h>

enum { KINDS = 4 };

static void dies(void *filter)
{
	OK(put("/proc/self/coredump_filter", filter));
	abort();
}

static bool dumped(int core, const void *addr)
{
	Elf64_Ehdr header;
	Elf64_Phdr segment;

	CHECK_EQ(pread(core, &header, sizeof header, 0), sizeof header);
	for (size_t i = 0; i < header.e_phnum; i++) {
		CHECK_EQ(pread(core, &segment, sizeof segment, (off_t)(header.e_phoff + i * sizeof segment)),
			 sizeof segment);
		if (segment.p_type == PT_LOAD && (uintptr_t)addr - segment.p_vaddr < segment.p_filesz)
			return true;
	}
	return false;
}

int main(void)
{
	char dir[] = "/tmp/core-XXXXXX", *filters[KINDS] = {"1", "2", "4", "8"}, *mappings[KINDS];
	int fd;

	if (setrlimit(RLIMIT_CORE, &(struct rlimit){RLIM_INFINITY, RLIM_INFINITY}) ||
	    !reads("/proc/sys/kernel/core_pattern", "core\n") || !reads("/proc/sys/kernel/core_uses_pid", "0\n")) {
		CHECK(native());
		puts("the core files of this machine go elsewhere");
		return guest_ok();
	}
	CHECK(mkdtemp(dir) != NULL);
	OK(chdir(dir));
	fd = OK(open("file", O_RDWR | O_CREAT, 0600));
	OK(ftruncate(fd, PAGE));
	/* In the order of the filter's bits. */
	for (int i = 0; i < KINDS; i++) {
		mappings[i] =
			mmap(NULL, PAGE, PROT_READ | PROT_WRITE,
			     (i % 2 ? MAP_SHARED : MAP_PRIVATE) | (i < 2 ? MAP_ANONYMOUS : 0), i < 2 ? -1 : fd, 0);
		CHECK(mappings[i] != MAP_FAILED);
	}
	*mappings[0] = *mappings[1] = 1;
	for (int bit = 0; bit < KINDS; bit++) {
		CHECK_KILLED(child(dies, filters[bit]), SIGABRT);
		fd = OK(open("core", O_RDONLY));
		for (int i = 0; i < KINDS; i++)
			CHECK_EQ(dumped(fd, mappings[i]), i == bit);
		OK(close(fd));
		OK(unlink("core"));
	}
	OK(unlink("file"));
	OK(rmdir(dir));
	return guest_ok();
}
