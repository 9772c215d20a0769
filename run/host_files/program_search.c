#include "run/host_files/program_search.h"

#include "base/env.h"
#include "base/mem.h"
#include "run/exit_codes.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static struct path_candidate inspect(const struct guest_view *guest, const char *file)
{
	struct stat st;

	if (guest)
		return guest->inspect(guest->call, file);
	if (stat(file, &st) < 0)
		return (struct path_candidate){.error = errno};
	return (struct path_candidate){.regular = S_ISREG(st.st_mode),
				       .executable = S_ISREG(st.st_mode) && !access(file, X_OK)};
}

/* As in a shell, a directory of the PATH without search permission counts as empty. */
static int probe(void *guest, const char *file)
{
	const struct path_candidate f = inspect(guest, file);

	return f.executable ? 0 : f.error ? ENOENT : EACCES;
}

char *program_search(const struct guest_view *guest, const char *program, const char *path)
{
	char *found = path_search(path, program, probe, (void *)(uintptr_t)guest);

	if (!found && errno == ENOENT && strchr(program, '/'))
		errno = inspect(guest, program).error == EACCES ? EACCES : ENOENT;
	return found;
}

int program_check(const struct guest_view *guest, const char *program, const char *path, FILE *err)
{
	char *found = program_search(guest, program, path);
	const bool missing = !found && errno == ENOENT;
	const char *reason, *hint = "";
	struct path_candidate here;

	if (found) {
		free(found);
		return 0;
	}
	here = inspect(guest, program);
	if (!missing) {
		reason = "not executable";
		hint = here.regular ? "; give it to its interpreter, as in bash FILE, or chmod +x it" : "";
	} else if (strchr(program, '/')) {
		reason = "no such file";
	} else if (here.error) {
		reason = "not found in PATH";
	} else {
		fprintf(err, "simrun: %s: not found in PATH; write ./%s for the one here\n", program, program);
		return STATUS_NOT_FOUND;
	}
	fprintf(err, "simrun: %s: %s%s\n", program, reason, hint);
	return missing ? STATUS_NOT_FOUND : STATUS_NOT_EXECUTABLE;
}

char *find_program(const char *program, char *const *env)
{
	return program_search(NULL, program, env_get(env, "PATH"));
}

int check_program(const char *program, char *const *env, int *status)
{
	/* Guests always find simrun. */
	const int failure = !strcmp(program, "simrun") ? 0 : program_check(NULL, program, env_get(env, "PATH"), stderr);

	if (failure)
		*status = failure;
	return failure ? -1 : 0;
}
