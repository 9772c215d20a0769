#include "store/pin/pin_command.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "base/whole_file.h"
#include "masking/masking.h"
#include "run/exit_codes.h"
#include "store/pin/pin.h"
#include "store/pin/recorded_failure.h"
#include "store/rundir/relative_path.h"

#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { COMMAND_SHOWN = 80 };

/*
 * Returns the file's absolute path, or NULL with *e. The caller frees it. A relative path would not do, because the
 * current directory is about to change.
 */
static char *target_path(const char *file, struct err *e)
{
	char *dir = xstrdup(file), *name = xstrdup(file), *real = realpath(dirname(dir), NULL), *path = NULL;

	if (real)
		path = xasprintf("%s/%s", real, basename(name));
	else
		err_set(e, errno, "cannot write %s", file);
	free(real);
	free(name);
	free(dir);
	return path;
}

static void export_missing(const struct strvec *variables)
{
	for (size_t i = 0; i < variables->n; i++) {
		char *value = xstrdup(variables->v[i]), *name = strsep(&value, "=");

		setenv(name, value, 0);
		free(name);
	}
}

static int write_checked(const char *path, const struct buf *text, const struct strvec *withheld, struct err *e)
{
	export_missing(withheld);
	if (pin_check_text(text, e) < 0)
		return err_wrap(e, "no pin is written, because simrun could not read it back");
	return whole_file_replace(AT_FDCWD, path, text->data, text->len) ? err_set(e, errno, "cannot write %s", path)
									 : 0;
}

/*
 * Adds a note with the time, the command and the failure of the run. A later run that passes leaves the directory of an
 * earlier failure in place, so a name such as seed-1 need not be the run that the user has just made.
 */
static void note_pinned_run(const struct subject *s, struct buf *notes)
{
	struct buf command = {};
	char date[32] = "";
	struct tm tm;

	if (!s->failure) {
		buf_adds(notes, "the recorded run did not fail\n");
		return;
	}
	if (localtime_r(&s->o.cfg.since.tv_sec, &tm))
		strftime(date, sizeof date, "%F %R", &tm);
	buf_adds(&command, s->rec.argv.n ? "" : " the configuration");
	for (size_t i = 0; i < s->rec.argv.n; i++) {
		buf_addc(&command, ' ');
		shell_quote(&command, s->rec.argv.v[i]);
	}
	masking_apply(&command, MASK_TEXT); /* before a cut can split a secret */
	buf_adds(notes, "pinned the run of");
	printable_add(notes, command.data, MIN(command.len, (size_t)COMMAND_SHOWN));
	buf_addf(notes, "%s from %s, which failed with ", command.len > COMMAND_SHOWN ? "..." : "", date);
	recorded_failure_describe(s->failure, notes);
	buf_adds(notes, "\n");
	buf_clear(&command);
}

static int pin_to(const struct pinning *p, const char *dir, const char *path, struct buf *notes, struct err *e)
{
	char *beside = xstrdup(path), *cwd = NULL, *way = NULL, *absolute = realpath(dir, NULL);
	struct strvec withheld = {0};
	struct pin_request request = {
		.run_directory = absolute, .variables = &p->variables, .withheld = &withheld, .warnings = notes};
	struct buf text = {0}, unshown = {0};
	struct subject s;
	struct stat st;
	const bool is_directory = stat(dir, &st) == 0 && S_ISDIR(st.st_mode);
	int status = subject_enter(&s, dir, e);

	if (!status && (!is_directory || !(cwd = getcwd(NULL, 0)))) {
		err_set(e, 0, "%s is not a run directory", dir);
		status = STATUS_HARNESS;
	}
	if (p->is_brief)
		notes = &unshown;
	if (!status) {
		request.directory = way = relative_path(dirname(beside), cwd);
		if (pin_write(&s, &request, &text, notes, e) < 0 || write_checked(path, &text, &withheld, e) < 0)
			status = STATUS_HARNESS;
		note_pinned_run(&s, notes);
	}
	strvec_clear(&withheld);
	subject_clear(&s);
	buf_clear(&text);
	buf_clear(&unshown);
	free(absolute);
	free(way);
	free(cwd);
	free(beside);
	return status;
}

static void print_result(const char *file, const struct buf *notes, bool is_brief)
{
	FILE *out = printable_stream(stdout);
	struct buf command = {0};

	for (const char *line = notes->data; line && *line; line = strchr(line, '\n') + 1)
		fprintf(out, "note: %.*s\n", (int)strcspn(line, "\n"), line);
	shell_quote(&command, program_invocation_name);
	buf_adds(&command, " retest ");
	shell_quote(&command, file);
	if (!is_brief)
		fprintf(out, "wrote %s; test it with: %s\n", file, command.data);
	buf_clear(&command);
	fclose(out);
}

char *pin_file_name(const struct pinning *p)
{
	char *dir = rundir_find(p->run);
	char *file = p->file ? xstrdup(p->file) : xasprintf("%s.pin.json", basename(dir));

	free(dir);
	return file;
}

int pin_run(const struct pinning *p, struct err *e)
{
	char *dir = rundir_find(p->run), *file = pin_file_name(p);
	char *path = target_path(file, e);
	struct buf notes = {0};
	int status = STATUS_HARNESS;
	struct stat st;
	bool exists = path && lstat(path, &st) == 0;

	if (exists && !S_ISREG(st.st_mode))
		err_set(e, 0, "%s is not a regular file; name the file to write", file);
	else if (exists && !p->replace)
		err_set(e, 0, "%s exists; name another file, or replace it with -f", file);
	else if (path)
		status = pin_to(p, dir, path, &notes, e);
	if (!status)
		print_result(file, &notes, p->is_brief);
	buf_clear(&notes);
	free(path);
	free(file);
	free(dir);
	return status;
}
