/* simrun replay [OPTIONS] seed-N|DIR: repeats the run of a run folder and compares the two. */
#include "base/mem.h"
#include "base/printable.h"
#include "binary/simrun_note.h"
#include "cli/cmd.h"
#include "cli/cmd_folder.h"
#include "run/exit_codes.h"
#include "config/fault_value.h"
#include "run/judge.h"
#include "run/result.h"
#include "sweep/rundir.h"
#include "cli/runner.h"
#include "abi/timespec.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* In the run directory: the files of a replay that is not the recorded run, which must not replace the evidence. */
#define REPLAY_DIR "replay"

struct replay {
	struct rundir_record rec;
	char *dir;        /* the run folder, absolute */
	bool differs;
	bool own_trace;   /* the trace goes to REPLAY_DIR */
	bool ended;       /* by itself, before a place of -until */
	struct buf again; /* the command */
	struct buf notes; /* what changed, a line each */
};

/* The digest that a list of "path digest" lines has for a path; NULL: none. n: length of the path. */
static const char *digest_of(const struct strvec *list, const char *path, size_t n)
{
	for (size_t i = 0; i < list->n; i++)
		if (!strncmp(list->v[i], path, n) && list->v[i][n] == ' ' && !strchr(list->v[i] + n + 1, ' '))
			return list->v[i] + n + 1;
	return NULL;
}

/* Runs of 0.1.0 have no built-in tool, and later runs execute the real binary for commands such as `simrun check`. */
static void name_replaced_simrun(struct replay *rp, const char *line, size_t n)
{
	char *path = xstrndup(line, n);

	if (tool_path_is_simrun(path))
		buf_addf(&rp->notes, "the run executed simrun itself: to replay it, put the simrun %s binary that it used at %s\n",
			 rp->rec.version, path);
	free(path);
}

/* Names the binaries that are not the same as then. */
static void compare_binaries(struct replay *rp, const struct buf *now)
{
	for (size_t at = 0; at < now->len;) {
		const char *line = now->data + at, *end = memchr(line, '\n', now->len - at), *space, *then;
		size_t n = end ? (size_t)(end - line) : now->len - at;
		at += n + 1;
		space = memrchr(line, ' ', n);
		if (!space)
			continue;
		then = digest_of(&rp->rec.binaries, line, (size_t)(space - line));
		n -= (size_t)(space + 1 - line);
		if (!then || (strlen(then) == n && !memcmp(then, space + 1, n)))
			continue;
		buf_addf(&rp->notes, "%.*s has changed: its digest was %s and is now %.*s\n", (int)(space - line), line, then,
			 (int)n, space + 1);
		name_replaced_simrun(rp, line, (size_t)(space - line));
	}
}

static void name_host_changes(struct replay *rp, const struct buf *paths)
{
	for (size_t at = 0; at < paths->len;) {
		const char *end = memchr(paths->data + at, '\n', paths->len - at);
		buf_addf(&rp->notes, "the host has changed %.*s since the run was made\n", (int)(end - paths->data - at),
			 paths->data + at);
		at = (size_t)(end - paths->data) + 1;
	}
}

/* The view has a working directory of its own (view.c), whose times tell nothing of the host's. Python, for one, lists it. */
static void name_new_files(struct replay *rp, struct timespec since, const struct buf *changed)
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
		    timespec_before(since, (struct timespec){st.stx_btime.tv_sec, st.stx_btime.tv_nsec}) && shown++ < SHOWN)
			buf_addf(&rp->notes, "'%s' is new in the working directory, or was replaced; "
					     "a new file matters only if a program lists the directory\n", name);
		free(list[i]);
	}
	free(list);
}

static void compare(struct replay *rp, struct seed_outcome *o)
{
	struct run_result *res = &o->res;

	rp->ended = !res->stopped;
	compare_binaries(rp, &res->digests);
	judge_page(o->cfg.scenario, res);
	if (strcmp(rp->rec.version, SIMRUN_VERSION))
		buf_addf(&rp->notes, "the run was made by simrun %s, this is %s\n", rp->rec.version, SIMRUN_VERSION);
	if (!rp->rec.has_result || res->stopped || res->cls == CLASS_HARNESS || res->cls == CLASS_TIMEOUT)
		return;
	o->as_recorded = rp->rec.hash == res->hash && rp->rec.calls == res->calls;
	if (o->as_recorded)
		return;
	if (res->cls == CLASS_LIMIT || !strcmp(rp->rec.cls, verdict_class_name(CLASS_LIMIT))) {
		buf_adds(&rp->notes, "a limit ended one of the two runs at another point, so their hashes are not compared\n");
		return;
	}
	rp->differs = true;
	res->cls = CLASS_NONDETERMINISM;
	snprintf(res->message, sizeof res->message,
		 "the replay differs: the run had determinism hash %016" PRIx64 " over %" PRIu64 " host calls", rp->rec.hash,
		 rp->rec.calls);
	name_host_changes(rp, &res->host_changes);
	name_new_files(rp, o->cfg.since, &res->host_changes);
}

/* Removes what an earlier replay left in REPLAY_DIR, but for the trace, which may be open. */
static void clear_replay_dir(const char *path)
{
	int dir = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	if (dir < 0)
		return;
	unlinkat(dir, "history.jsonl", 0);
	unlinkat(dir, "timeline.html", 0);
	close(dir);
}

static void store(struct replay *rp, struct seed_outcome *o)
{
	char *aside = xasprintf("%s/" REPLAY_DIR, rp->dir);
	char *from = xasprintf("%s/trace.jsonl", aside), *to = xasprintf("%s/trace.jsonl", rp->dir);
	bool in_place = o->as_recorded || !rp->rec.has_result;
	struct err e = {0};

	clear_replay_dir(aside);
	if (!rp->own_trace)
		unlink(from);
	else if (in_place && rename(from, to) < 0)
		buf_addf(&rp->notes, "cannot move %s to %s: %s\n", from, to, strerror(errno));
	if (!in_place && o->res.history.len)
		mkdir(aside, 0777);
	if (o->res.history.len && rundir_add_history(in_place ? rp->dir : aside, &o->res, &e) < 0)
		buf_addf(&rp->notes, "no history: %s\n", e.msg);
	if (rmdir(aside) < 0 && errno == ENOTEMPTY && !in_place)
		buf_addf(&rp->notes, "the files of this replay are in %s; those of the recorded run are unchanged\n", aside);
	free(aside);
	free(from);
	free(to);
}

static void watch(void *ctx, struct seed_outcome *o)
{
	struct replay *rp = ctx;

	compare(rp, o);
	store(rp, o);
	if (!rp->differs)
		return;
	buf_clear(&o->res.details);
	buf_add(&o->res.details, rp->notes.data, rp->notes.len);
}

static int go(const char *dir, struct run_options *o, struct replay *rp)
{
	struct err e = {0};
	struct runner r;
	int status;

	if (runner_open(&r, o, &e) < 0) {
		fprintf(stderr, "simrun: %s\n", e.msg);
		return STATUS_HARNESS;
	}
	r.folders = false; /* the folder stays as the first run wrote it */
	r.watch = watch;
	rp->dir = realpath(dir, NULL);
	folder_replay_command(&rp->again, dir);
	r.reporter.again = rp->again.data;
	r.ctx = rp;
	status = folder_enter(dir, o, &rp->rec);
	if (status)
		return status;
	status = runner_go(&r);
	if (rp->differs)
		return STATUS_UNREPEATABLE; /* whatever the run's own verdict */
	if (rp->ended && o->cfg.until_event)
		fprintf(stderr, "simrun: -until: no line of the trace or of output matches '%s'\n", o->cfg.until_event);
	else if (rp->ended && o->cfg.until_ns)
		fprintf(stderr, "simrun: -until: the run ended before that time\n");
	if (rp->notes.len) {
		FILE *text = printable_stream(stderr);
		fputs(rp->notes.data, text);
		fclose(text);
	}
	if (!rp->rec.has_result)
		fprintf(stderr, "simrun: %s has no recorded result to compare with\n", dir);
	return status;
}

static int set_until(void *to, const char *v, struct err *e)
{
	struct run_config *cfg = &((struct run_options *)to)->cfg;
	char msg[256];
	regex_t re;
	int rc;

	if (!*v)
		return err_set(e, 0, "expected a time such as 1.204s, or a pattern for a trace line");
	if (!time_parse(v, &cfg->until_ns, &(struct err){0})) {
		if (cfg->until_ns <= 0)
			return err_set(e, 0, "a run starts at 0s");
		return 0;
	}
	rc = regcomp(&re, v, REG_EXTENDED | REG_NOSUB);
	if (rc) {
		regerror(rc, &re, msg, sizeof msg);
		return err_set(e, 0, "neither a time nor an extended regular expression: %s", msg);
	}
	regfree(&re);
	cfg->until_event = v;
	return 0;
}

static int set_gdb(void *to, const char *v, struct err *e)
{
	struct run_config *cfg = &((struct run_options *)to)->cfg;

	cfg->gdb = v;
	return *v ? 0 : err_set(e, 0, "expected a node name");
}

static const struct option own_options[] = {
	{"until", "TIME|EVENT", OPTION_REPLAY,
	 "stop at this virtual time, or at the first trace or output\nline that matches this regular expression", set_until},
	{"gdb", "NODE[:PID]", OPTION_REPLAY, "attach gdb to this process when the replay stops or fails", set_gdb},
	{"exec", "COMMAND", OPTION_REPLAY,
	 "run this shell command in the simulation when the replay\nstops or ends, and exit with its status", files_set_exec},
	{"exec-node", "NODE", OPTION_REPLAY, "run the command of -exec on this node", files_set_exec_node},
	OPTIONS_END,
};

static int replay(const char *arg, struct run_options *o)
{
	struct replay rp = {0};
	struct err e = {0};
	char *dir = rundir_find(arg), *trace = NULL;
	/* Nobody shall be hurried who looks at a process. */
	int64_t timeout_s = o->cfg.gdb ? (int64_t)100 * 366 * 86400 : o->cfg.timeout_s;
	bool wants_trace = o->cfg.trace != TRACE_OFF;
	enum trace_level level = o->cfg.trace;
	int status = STATUS_HARNESS;

	if (!wants_trace) { /* the last lines are shown all the same */
		level = TRACE_EVENTS;
		o->trace_path = "/dev/null";
	} else if (!o->trace_path) {
		o->trace_path = trace = xasprintf("%s/" REPLAY_DIR "/trace.jsonl", dir);
		rp.own_trace = true;
	}
	if (rundir_load(dir, o, &rp.rec, &e) < 0) {
		fprintf(stderr, "simrun: %s\n", e.msg);
	} else {
		char *aside = xasprintf("%s/" REPLAY_DIR, dir);
		if (rp.own_trace)
			mkdir(aside, 0777); /* if this fails, so does opening the trace, with the reason */
		free(aside);
		o->cfg.trace = level;
		if (o->cfg.gdb && !o->cfg.until_ns && !o->cfg.until_event)
			o->cfg.until_ns = rp.rec.history_fails_ns; /* a history is judged when no process is left */
		if (timeout_s)
			o->cfg.timeout_s = timeout_s;
		status = go(dir, o, &rp);
	}
	rundir_record_clear(&rp.rec);
	buf_clear(&rp.notes);
	buf_clear(&rp.again);
	free(rp.dir);
	free(trace);
	free(dir);
	return status;
}

int cmd_replay(int argc, char **argv)
{
	static const struct folder_command cmd = {
		.flag = OPTION_REPLAY, .own = own_options, .run = replay,
		.help = "usage: simrun replay [OPTIONS] seed-N|DIR\n"
			"\n"
			"Replays a run directory (.simrun/seed-N, or any path) and compares the result with the recording.\n",
	};

	return folder_command(&cmd, argc, argv);
}
