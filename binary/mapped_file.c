#include "binary/mapped_file.h"
#include "base/seen_path.h"

#include <fcntl.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

bool mapped_file_open_fd(struct mapped_file *f, int fd)
{
	void *data = MAP_FAILED;
	struct stat st;

	if (fd >= 0 && !fstat(fd, &st) && S_ISREG(st.st_mode))
		data = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
	*f = data == MAP_FAILED ? (struct mapped_file){0} : (struct mapped_file){data, (size_t)st.st_size, st};
	return f->data;
}

bool mapped_file_open(struct mapped_file *f, const char *path)
{
	const int fd = open(seen_path(path), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	const bool mapped = mapped_file_open_fd(f, fd);

	if (fd >= 0)
		close(fd);
	return mapped;
}

void mapped_file_close(struct mapped_file *f)
{
	if (f->data)
		munmap((void *)(uintptr_t)f->data, f->size);
	*f = (struct mapped_file){0};
}
