#include "tracer/files/test_reports.h"

#include "base/env.h"
#include "base/whole_file.h"
#include "run/result.h"
#include "symptom/retries.h"
#include "symptom/symptom.h"
#include "tracer/core/output.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/remount.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

enum { REPORT_BYTES_MAX = 64 << 20 };

bool change_may_be_test_report(const struct change *c)
{
	const char *suffix = strrchr(c->entry.path, '.');

	return suffix && !strcmp(suffix, ".xml") && c->entry.change != FILE_DELETED && S_ISREG(c->entry.mode) &&
	       c->entry.size <= REPORT_BYTES_MAX;
}

/* An XML file that is no JUnit report has no tests. */
static void read_report(const struct change *c, struct reported_tests *out)
{
	const int fd = change_open(c);
	struct buf xml = {0};

	if (fd < 0)
		return;
	whole_file_read_fd(fd, &xml, SIZE_MAX);
	junit_report_parse(out, xml.data, xml.len, &(struct err){0});
	buf_clear(&xml);
	close(fd);
}

static int read_reports(struct sim *s, struct reported_tests *out, struct err *e)
{
	struct changes all = {0};
	struct elevation el;
	char cwd[PATH_MAX];
	int rc;

	if (elevation_begin(&el) < 0)
		return err_set(e, 0, "%s", strerror(errno));
	rc = changes_find(&all, s, view_getcwd(cwd, sizeof cwd) ? cwd : "/", e);
	for (size_t i = 0; i < all.n; i++)
		if (change_may_be_test_report(&all.v[i]))
			read_report(&all.v[i], out);
	changes_clear(&all);
	elevation_end(&el);
	reported_tests_find_retries(out);
	return rc;
}

void test_reports_check_retries(struct sim *s)
{
	const char *wish = env_get((char *const *)s->cfg->env, RETRIES_VARIABLE);
	struct run_result *r = s->res;
	struct reported_tests reports = {0};
	struct buf text = {0};
	struct printed output;
	struct err e = {0};
	json_t *retried;

	if (!wish || !strcmp(wish, "pass") || r->cls != CLASS_PASS || r->stopped || run_wants_restart(r))
		return;
	if (read_reports(s, &reports, &e) < 0)
		buf_addf(&r->warnings, "cannot look for retries in the run's test reports: %s\n", e.msg);
	output_recent(s, &text);
	printed_split(&output, text.data, text.len);
	retried = retries_find(&reports, &output);
	if (json_array_size(retried)) {
		r->cls = CLASS_OUTPUT;
		SYMPTOM_SET(r->node, "driver");
		SYMPTOM_SET(r->message, "a test passed only when its runner tried it again");
		buf_adds(&r->hints,
			 "the command exited with 0 after a retry; -env " RETRIES_VARIABLE "=pass accepts that\n");
		symptoms_store(&r->symptoms, json_incref(retried));
	}
	json_decref(retried);
	printed_clear(&output);
	buf_clear(&text);
	reported_tests_clear(&reports);
}
