#include "report/replay_compare.h"

#include "base/commit.h"
#include "base/mem.h"
#include "base/printable.h"
#include "binary/simrun_note.h"
#include "kernel/abi/guest_paths.h"
#include "kernel/abi/timespec.h"
#include "run/result.h"
#include "store/pin/recorded_failure.h"
#include "store/rundir/inputs.h"

#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* The inputs that have changed. */
struct changes {
	struct strvec paths;
	struct buf lines;
	bool complete; /* the run directory lists every file that the run read */
	bool masked;   /* it is from an archive that lacks secrets */
};

/*
 * Records that `path` has changed, unless that is already known. `text` describes the change in one line, and is freed.
 */
static void add_change(struct changes *c, const char *path, char *text)
{
	enum { SHOWN = 10 };
	const bool known = strvec_has(&c->paths, path);

	if (!known && c->paths.n <= SHOWN) {
		const char *line = c->paths.n < SHOWN ? text : "and more; -json lists them all";
		printable_add(&c->lines, line, strlen(line));
		buf_adds(&c->lines, "\n");
	}
	if (!known)
		strvec_add(&c->paths, path);
	free(text);
}

static void find_recorded_inputs(struct changes *c, const char *dir, const struct run_config *cfg, struct buf *notes)
{
	struct input_changes found;
	struct err e = {0};
	int rc = inputs_changed(dir, cfg, &found, &e);

	c->complete = rc > 0;
	if (rc < 0)
		buf_addf(notes, "%s\n", e.msg);
	for (size_t i = 0; i < found.n; i++) {
		struct buf text = {0};
		input_change_describe(&text, &found.v[i]);
		add_change(c, found.v[i].path, text.data);
	}
	input_changes_clear(&found);
}

/* Returns the digest of `path` in a list of "path digest" lines, or NULL. */
static const char *digest_of(const struct strvec *list, const char *path)
{
	size_t n = strlen(path);

	for (size_t i = 0; i < list->n; i++)
		if (!strncmp(list->v[i], path, n) && list->v[i][n] == ' ' && !strchr(list->v[i] + n + 1, ' '))
			return list->v[i] + n + 1;
	return NULL;
}

static void find_binaries(struct changes *c, const struct rundir_record *rec, const struct buf *digests,
			  struct buf *notes)
{
	char *all = xstrndup(digests->len ? digests->data : "", digests->len), *rest = all;

	for (char *path; (path = strsep(&rest, "\n"));) {
		char *now = strrchr(path, ' ');
		const char *then;
		if (!now)
			continue;
		*now++ = 0;
		then = digest_of(&rec->binaries, path);
		if (!then || !strcmp(then, now))
			continue;
		add_change(c, path, xasprintf("%s has changed: its digest was %s and is now %s", path, then, now));
		/* Runs of 0.1.0 have no built-in tool, and later ones execute the binary for commands such as check. */
		if (!strcmp(path, OWN_BINARY_PATH))
			buf_addf(notes,
				 "the run executed simrun itself: replay it with the simrun %s binary that it used\n",
				 rec->version);
		else if (tool_path_is_simrun(path))
			buf_addf(
				notes,
				"the run executed simrun itself: to replay it, put the simrun %s binary that it used at %s\n",
				rec->version, path);
	}
	free(all);
}

/*
 * Records each of `paths`, the files that the replay opened and that are newer than the recording, as changed. Guests
 * can see a new time even if the content is the same.
 */
static void find_newer_files(struct changes *c, const struct buf *paths)
{
	char *all = xstrndup(paths->len ? paths->data : "", paths->len), *rest = all;

	for (char *path; (path = strsep(&rest, "\n"));)
		if (*path)
			add_change(c, path, xasprintf("the host has changed %s since the run was made", path));
	free(all);
}

/*
 * Adds notes that name files of the working directory that were created after the recording. They matter to a program
 * that lists the directory, as Python does. The directory's own times in the sandbox do not reveal them.
 */
static void name_new_files(struct buf *notes, struct timespec since, const struct buf *changed)
{
	enum { SHOWN = 5 };
	struct dirent **list = NULL;
	int n = scandir(".", &list, NULL, alphasort), shown = 0;

	for (int i = 0; i < n; i++) {
		const char *name = list[i]->d_name;
		char *line_end = xasprintf("/%s\n", name);
		/* An editor replaces a file with a new one. */
		bool was_read = changed->len && memmem(changed->data, changed->len, line_end, strlen(line_end));
		struct statx st;
		free(line_end);
		if (*name != '.' && !was_read && !statx(AT_FDCWD, name, AT_SYMLINK_NOFOLLOW, STATX_BTIME, &st) &&
		    st.stx_mask & STATX_BTIME &&
		    timespec_before(since, (struct timespec){st.stx_btime.tv_sec, st.stx_btime.tv_nsec}) &&
		    shown++ < SHOWN)
			buf_addf(notes,
				 "'%s' is new in the working directory, or was replaced; "
				 "a new file matters only if a program lists the directory\n",
				 name);
		free(list[i]);
	}
	free(list);
}

/* ---- the verdict ---- */

/*
 * Returns whether `masked` has runs of stars in place of secrets, and `text` differs from it only there. The stars
 * never stand for a blank.
 */
static bool fits_mask(const char *masked, const char *text)
{
	struct buf glob = {0};
	long blanks = 0;
	bool fits;

	if (!masked || !strstr(masked, "**"))
		return false;
	for (const char *c = masked; *c; c++) {
		const bool is_lone_star = *c == '*' && c[1] != '*' && (c == masked || c[-1] != '*');

		buf_addf(&glob, "%s%c", is_lone_star || strchr("\\?[", *c) ? "\\" : "", *c);
		blanks += *c == ' ';
	}
	for (const char *c = text; *c; c++)
		blanks -= *c == ' ';
	fits = !blanks && !fnmatch(glob.data, text, 0);
	buf_clear(&glob);
	return fits;
}

/*
 * Returns whether the run shows the failure of a public archive, which has stars where the replay has a secret or its
 * stand-in. Texts are compared as well as keys, because a key may have N for a number there.
 */
static bool matches_masked(const json_t *failure, const struct run_result *res)
{
	struct failure then = recorded_failure_load(failure);
	struct failures now = failures_of(res);
	bool same = false;

	for (size_t i = 0; then.cls == res->cls && i < now.n; i++)
		same |= fits_mask(failure_key(&then), failure_key(&now.v[i])) || fits_mask(then.text, now.v[i].text);
	failures_clear(&now);
	failure_clear(&then);
	return same;
}

/*
 * Appends a sentence that compares the replay's verdict with the recorded one. Returns the value for "replay_outcome"
 * in JSON, such as "same-failure".
 */
static const char *add_outcome(struct buf *out, const char *dir, bool masked, const struct run_result *res)
{
	json_t *failure = recorded_failure_read(dir);
	enum exit_status status = verdict_status(res->cls);
	const char *word, *text;

	if (status == STATUS_PASS && !res->inconclusive) {
		word = "passes";
		text = failure ? "the run passes now" : "the run passes, as it did";
	} else if (status == STATUS_PASS || status == STATUS_UNKNOWN) {
		word = "no-verdict";
		text = "the run neither passes nor fails now";
	} else if (recorded_failure_matches(failure, res) || (masked && matches_masked(failure, res))) {
		word = "same-failure";
		text = "the run still fails in the same way";
	} else {
		word = "other-failure";
		text = failure ? "the run fails in another way now" : "the run fails now; the recorded one passed";
	}
	buf_adds(out, text);
	if (failure && strcmp(word, "same-failure") != 0) {
		buf_adds(out, "; it failed with ");
		recorded_failure_describe(failure, out);
	}
	buf_adds(out, "\n");
	if (failure && !strcmp(word, "passes"))
		buf_adds(out, "one run proves little, because a change shifts the timing: use simrun retest\n");
	json_decref(failure);
	return word;
}

/*
 * Prepends to the run's details that it differs because its inputs have changed, and which ones. The run keeps its own
 * verdict.
 */
static void explain_by_inputs(struct replay_comparison *c, const char *dir, const struct changes *changes,
			      struct run_result *res)
{
	struct buf details = {0};

	buf_adds(&details, "this is not the recorded run, because its inputs have changed:\n");
	buf_add(&details, changes->lines.data, changes->lines.len);
	buf_add(&details, c->notes.data, c->notes.len);
	json_object_set_new(c->members, "replay_outcome",
			    json_string(add_outcome(&details, dir, changes->masked, res)));
	buf_add(&details, res->details.data, res->details.len);
	buf_clear(&res->details);
	res->details = details;
}

static bool fails_as_recorded(const char *dir, const struct run_result *res)
{
	json_t *failure = recorded_failure_read(dir);
	const bool same = verdict_status(res->cls) == STATUS_FAIL && recorded_failure_matches(failure, res);

	json_decref(failure);
	return same;
}

static void explain_by_machine(struct replay_comparison *c, const struct rundir_record *rec, struct run_result *res)
{
	struct buf details = {0};

	buf_addf(&details,
		 "the same failure as recorded, with another hash than %016" PRIx64
		 "; the files are the same, but the machine differs:\n",
		 rec->hash);
	buf_add(&details, c->notes.data, c->notes.len);
	buf_add(&details, res->details.data, res->details.len);
	json_object_set_new(c->members, "replay_outcome", json_string("same-failure"));
	buf_clear(&res->details);
	res->details = details;
}

static void report_nondeterminism(struct replay_comparison *c, const char *dir, const struct rundir_record *rec,
				  const struct changes *changes, struct trial *out)
{
	struct run_result *res = &out->res;

	buf_clear(&res->details);
	buf_add(&res->details, c->notes.data, c->notes.len);
	if (changes->complete)
		buf_adds(&res->details, "no file that the run read has changed\n");
	else
		name_new_files(&res->details, out->cfg.since, &res->host_changes);
	json_object_set_new(c->members, "replay_outcome",
			    json_string(add_outcome(&res->details, dir, changes->masked, res)));
	res->cls = CLASS_NONDETERMINISM;
	snprintf(res->message, sizeof res->message,
		 "the replay differs: the run had determinism hash %016" PRIx64 " over %" PRIu64 " host calls",
		 rec->hash, rec->calls);
}

/*
 * Returns whether the replay's hash is known to differ from the recording's, and sets out->as_recorded if they are
 * equal. Runs that were stopped early are not compared.
 */
static bool hashes_differ(const struct rundir_record *rec, struct trial *out, struct buf *notes)
{
	const struct run_result *res = &out->res;

	if (!rec->has_result || res->stopped || res->cls == CLASS_HARNESS ||
	    (res->cls == CLASS_TIMEOUT && !res->timed_out_idle))
		return false;
	out->as_recorded = rec->hash == res->hash && rec->calls == res->calls;
	if (out->as_recorded)
		return false;
	if (res->cls != CLASS_LIMIT && strcmp(rec->cls, verdict_class_name(CLASS_LIMIT)) != 0)
		return true;
	buf_adds(notes, "a limit ended one of the two runs at another point, so their hashes are not compared\n");
	return false;
}

/*
 * Returns whether the recording ended at the wall-clock limit, and the replay got at least as far. The host's speed
 * decides where that limit ends a run, but the same run cannot end before that point.
 */
static bool outlasts_timeout(const struct rundir_record *rec, const struct run_result *res)
{
	return rec->at_wall_limit && res->calls >= rec->calls;
}

/* Returns whether the recording ended with an error of simrun or of its host, and the replay got past that point. */
static bool outlasts_error(const struct rundir_record *rec, const struct run_result *res)
{
	return !strcmp(rec->cls, verdict_class_name(CLASS_HARNESS)) && res->calls >= rec->calls;
}

/*
 * Adds a note if another version of simrun made the recording. Another commit of the same version is mentioned only if
 * the replay differs, because it may have a corrected result.
 */
static void note_version(struct replay_comparison *c, const struct rundir_record *rec)
{
	const char *then = json_string_value(json_object_get(rec->header, "commit")), *now = build_commit();

	if (strcmp(rec->version, SIMRUN_VERSION) != 0) {
		buf_addf(&c->notes, "the run was made by simrun %s, this is %s\n", rec->version, SIMRUN_VERSION);
	} else if (c->differs && then && now && strcmp(then, now) != 0) {
		buf_addf(&c->notes, "the run was made by simrun %s (commit ", rec->version);
		printable_add(&c->notes, then, strlen(then));
		buf_addf(&c->notes, "), this is commit %s\n", now);
	}
}

void replay_compare(struct replay_comparison *c, const char *dir, const struct rundir_record *rec,
		    const struct inputs_state *inputs, struct trial *out)
{
	struct changes changes = {.masked = inputs->withheld.n > 0};
	json_t *paths = json_array();

	*c = (struct replay_comparison){.members = json_pack("{s:o}", "inputs_changed", paths)};
	/* Find the changed inputs, and compare the hashes. */
	find_binaries(&changes, rec, &out->res.digests, &c->notes);
	find_recorded_inputs(&changes, dir, &out->cfg, &c->notes);
	c->differs = hashes_differ(rec, out, &c->notes);
	note_version(c, rec);
	for (size_t i = 0; c->differs && i < inputs->withheld.n; i++)
		add_change(&changes, inputs->withheld.v[i],
			   xasprintf("%s is not in the archive", inputs->withheld.v[i]));
	if (c->differs && !out->cfg.mirror && !(changes.complete && changes.paths.n))
		find_newer_files(&changes, &out->res.host_changes);
	for (size_t i = 0; i < changes.paths.n; i++)
		json_array_append_new(paths, json_bytes(changes.paths.v[i], strlen(changes.paths.v[i])));
	c->inputs_changed = changes.paths.n > 0;
	if (c->differs && !c->inputs_changed && outlasts_timeout(rec, &out->res)) {
		buf_adds(&c->notes,
			 "the recorded run timed out and this one went further, so their hashes are not compared\n");
		c->differs = false;
	}
	if (c->differs && !c->inputs_changed && outlasts_error(rec, &out->res)) {
		buf_adds(&c->notes,
			 "the recorded run ended with an error of simrun or its host that does not occur now, "
			 "so the hashes are not compared\n");
		c->differs = false;
	}
	if (c->differs && !c->inputs_changed && strcmp(rec->version, SIMRUN_VERSION) != 0)
		buf_adds(&c->notes, "the run may depend on a result that was corrected between these versions: "
				    "see \"Corrected results\" in compatibility.md\n");
	if (c->differs && inputs->restorable)
		buf_adds(&c->notes, "add -inputs recorded to replay the recorded files\n");
	if (c->differs && !c->inputs_changed && inputs->machine.len) {
		buf_add(&c->notes, inputs->machine.data, inputs->machine.len);
		json_object_set_new(c->members, "machine_differs", json_lines(&inputs->machine));
	}
	/* Explain a difference by the inputs or the machine, or else report nondeterminism. */
	if (c->differs && c->inputs_changed)
		explain_by_inputs(c, dir, &changes, &out->res);
	else if (c->differs && inputs->machine.len && fails_as_recorded(dir, &out->res))
		explain_by_machine(c, rec, &out->res);
	else if (c->differs)
		report_nondeterminism(c, dir, rec, &changes, out);
	else
		buf_add(&c->notes, changes.lines.data, changes.lines.len);
	if (c->differs)
		buf_reset(&c->notes);
	strvec_clear(&changes.paths);
	buf_clear(&changes.lines);
}

void replay_warn_of_changes(const char *dir, const struct run_config *cfg)
{
	struct changes changes = {0};
	struct buf notes = {0};

	find_recorded_inputs(&changes, dir, cfg, &notes);
	if (changes.lines.len)
		fprintf(stderr,
			"simrun: warning: this may not be the recorded run, because its inputs have changed:\n%s",
			changes.lines.data);
	strvec_clear(&changes.paths);
	buf_clear(&changes.lines);
	buf_clear(&notes);
}

void replay_comparison_clear(struct replay_comparison *c)
{
	buf_clear(&c->notes);
	json_decref(c->members);
}
