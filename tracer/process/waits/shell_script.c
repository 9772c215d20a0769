#include "tracer/process/waits/shell_script.h"

#include "base/mem.h"
#include "base/parse/match.h"
#include "tracer/core/launch.h"
#include "tracer/core/sim.h"
#include "tracer/vfs/realfile.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	FIRST_PRIVATE_FD = 10, /* a shell keeps its script open at this descriptor or a higher one */
	SCRIPT_BYTES = 256 << 10,
};

bool proc_is_shell(const struct proc *p)
{
	const char *path = proc_host(p) ? proc_host(p)->exe : NULL;

	return path && text_matches(path, "/((ba|da|a|k|z)?sh|busybox)$", NULL);
}

/* Looks for the command outside comments. `job & wait $!` does not count, because it is only for that new job. */
static bool text_has_wait(const char *text)
{
	char *copy = xstrdup(text), *rest = copy;
	bool has = false;

	for (const char *line; !has && (line = strsep(&rest, "\n"));)
		has = strstr(line, "wait") && text_matches(line, "(^|[[:space:];&|({])wait([[:space:];&|)]|$)", NULL) &&
		      !text_matches(line, "(^|[[:space:]])#.*wait|& *wait \"?\\$!", NULL);
	free(copy);
	return has;
}

static bool file_has_wait(const struct file *f)
{
	char *text;
	bool has;

	if (!f || !realfile_io(f))
		return false;
	text = xnewn(char, SCRIPT_BYTES + 1);
	has = pread(realfile_io(f)->fd, text, SCRIPT_BYTES, 0) > 0 && text_has_wait(text);
	free(text);
	return has;
}

static bool shell_has_wait(const struct proc *shell)
{
	const struct launch *l = proc_host(shell)->launch;

	for (size_t i = 0; l && l->argv[i]; i++)
		if (text_has_wait(l->argv[i]))
			return true;
	for (unsigned fd = FIRST_PRIVATE_FD; shell->fds && fd < shell->fds->cap; fd++)
		if (file_has_wait(fdtab_get(shell->fds, (int)fd)))
			return true;
	return false;
}

bool script_has_wait(const struct proc *p)
{
	for (; p; p = p->parent)
		if (proc_is_shell(p) && shell_has_wait(p))
			return true;
	return false;
}
