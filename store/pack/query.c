#include "store/pack/query.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/strvec.h"
#include "base/whole_file.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

/*
 * Starts the program with the given standard output and error. Returns 0 or an errno. Some of Git's variables are
 * removed, because within a Git hook they would select the repository and change what patterns mean.
 */
static int spawn(pid_t *pid, const char *const *argv, int out, int complaints)
{
	posix_spawn_file_actions_t actions;
	struct strvec env = {0};
	int error;

	strvec_add(&env, "LC_ALL=C");
	for (char **v = environ; *v; v++)
		if (fnmatch("@(LC_ALL|GIT_DIR|GIT_WORK_TREE|GIT_INDEX_FILE|GIT_*_PATHSPECS)=*", *v, FNM_EXTMATCH) != 0)
			strvec_add(&env, *v);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_adddup2(&actions, out, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&actions, complaints, STDERR_FILENO);
	error = posix_spawnp(pid, argv[0], &actions, NULL, (char *const *)argv, env.v);
	posix_spawn_file_actions_destroy(&actions);
	strvec_clear(&env);
	return error;
}

static int read_back(int fd, struct buf *to)
{
	buf_adds(to, "");
	return lseek(fd, 0, SEEK_SET) < 0 ? -1 : whole_file_read_fd(fd, to, SIZE_MAX);
}

int pack_query(const char *const *argv, struct buf *out, struct err *e)
{
	const int output = memfd_create("stdout", MFD_CLOEXEC), complaints = memfd_create("stderr", MFD_CLOEXEC);
	struct buf text = {0};
	int error, status = 0, rc = 0;
	pid_t pid = 0;

	signal(SIGCHLD, SIG_DFL); /* if it is ignored, waitpid() gives no status */
	error = output < 0 || complaints < 0 ? errno : spawn(&pid, argv, output, complaints);
	if (error || waitpid(pid, &status, 0) < 0 || read_back(complaints, &text) < 0)
		rc = err_set(e, error ? error : errno, "cannot run %s", argv[0]);
	else if (status)
		rc = err_set(e, 0, "%s failed: %.*s", argv[0], (int)strcspn(text.data, "\n"), text.data);
	else if (read_back(output, out) < 0)
		rc = err_set(e, errno, "cannot read the output of %s", argv[0]);
	buf_clear(&text);
	close_keeping_errno(output);
	close_keeping_errno(complaints);
	return rc;
}
