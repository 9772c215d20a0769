#include "binary/simrun_note.h"

#include "base/seen_path.h"
#include "binary/elf_file.h"

#include <fcntl.h>
#include <unistd.h>

enum { SIMRUN_SIZE_MIN = 256 << 10 };

bool tool_may_be_simrun(const struct stat *st)
{
	return S_ISREG(st->st_mode) && (st->st_mode & 0111) && st->st_size >= SIMRUN_SIZE_MIN;
}

bool tool_is_simrun(int fd)
{
	struct elf_file file;
	const bool found = elf_file_open_fd(&file, fd) && elf_file_has_note(&file, TOOL_NOTE_NAME, TOOL_NOTE_TYPE);

	elf_file_close(&file);
	return found;
}

bool tool_path_is_simrun(const char *path)
{
	const int fd = open(seen_path(path), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	const bool found = fd >= 0 && tool_is_simrun(fd);

	if (fd >= 0)
		close(fd);
	return found;
}
