#include "report/export.h"

#include "base/mem.h"
#include "base/printable.h"
#include "masking/masked_stream.h"
#include "report/page/perfetto.h"
#include "report/page/run_page.h"
#include "run/exit_codes.h"
#include "store/rundir/rundir.h"
#include "store/rundir/secret_record.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static long write_page(FILE *out, int dir, const char *path, struct err *e)
{
	struct buf page = {0};
	long rc = run_page_build(&page, dir, path, -1, e);

	if (rc >= 0)
		fwrite(page.data, 1, page.len, out);
	buf_clear(&page);
	return rc;
}

/* Writes the run directory to `out` as a page or a Perfetto trace, and closes `out`. Returns 0, or -1 with *e. */
static int convert(const struct export_command *cmd, int dir, const char *path, FILE *out, const char *name,
		   struct err *e)
{
	long malformed = cmd->html ? write_page(out, dir, path, e) : perfetto_write(out, dir, e);
	bool lost = ferror(out);

	if (fclose(out) || lost)
		return err_set(e, errno, "cannot write '%s'", name);
	if (malformed < 0)
		return err_wrap(e, "%s", path);
	if (malformed)
		fprintf(stderr, "simrun: skipped %ld malformed line%s of the trace or the history\n", malformed,
			malformed == 1 ? "" : "s");
	if (faccessat(dir, "trace.jsonl", F_OK, 0) < 0)
		fputs("simrun: the run has no trace, so nodes, faults and output are missing; "
		      "simrun replay -trace events records one\n",
		      stderr);
	return 0;
}

static int export_to_file(const struct export_command *cmd, int dir, const char *path, const char *name, struct err *e)
{
	bool is_stdout = !strcmp(name, "-");
	FILE *out;

	/* A run directory may come from elsewhere, so a link in it is replaced and not followed. */
	if (!cmd->output)
		unlink(name);
	out = masked_fopen(name, cmd->output ? "we" : "wxe", cmd->html ? MASK_MARKUP : MASK_JSON);
	if (!out)
		return err_set(e, errno, "cannot write '%s'", name);
	if (convert(cmd, dir, path, out, name, e) < 0) {
		if (!cmd->output)
			unlink(name);
		return -1;
	}
	if (!is_stdout) {
		printable_put(stdout, name);
		putchar('\n');
	}
	return 0;
}

int export_run(const struct export_command *cmd, const char *path)
{
	char *inside = xasprintf("%s/%s", path, cmd->html ? RUN_PAGE_NAME : "perfetto.json");
	int dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), status = STATUS_PASS;
	struct err e = {0};

	if (dir < 0 || faccessat(dir, "run.json", R_OK, 0) < 0) {
		err_set(&e, errno, "'%s' is not a run directory", path);
		printable_error(e.msg);
		status = STATUS_USAGE;
	} else if (rundir_check(path, &e) < 0 || secret_record_check(path, &e) < 0 ||
		   export_to_file(cmd, dir, path, cmd->output ? cmd->output : inside, &e) < 0) {
		printable_error(e.msg);
		status = STATUS_HARNESS;
	}
	if (dir >= 0)
		close(dir);
	free(inside);
	return status;
}
