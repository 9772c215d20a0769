/*
 * The test of snapshots in simrun-debug: every branch must equal the straight run (docs/design/snapshots.md).
 *
 * SIMRUN_DEBUG_SNAPSHOTS=COUNT,SALT,FILE turns it on for every run of a command, so that any script can be the subject.
 * Each run is repeated with COUNT snapshots at syscalls that SALT and the run's length choose. FILE gets one line a
 * run:
 *
 *     same|differs|fallback|skipped SNAPSHOTS BRANCHES REPLANNED PROGRAM: DETAIL
 *
 * A run that differs has the class nondeterminism.
 */
#include "base/io.h"
#include "base/mem.h"
#include "base/rng.h"
#include "binary/memo.h"
#include "run/config/fault_config.h"
#include "run/files_request.h"
#include "run/observed.h"
#include "run/result.h"
#include "trial/worker.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum finding { SAME, SKIPPED, FALLBACK, DIFFERS };

struct outcome {
	struct run_result res;
	struct buf trace, output;
	bool has_trace; /* the real run's may be a pipe */
};

struct oracle {
	run_fn *run;
	struct run_config cfg;
	struct files_request files;
	struct rng rng;
	unsigned count;
	unsigned snapshots, branches, replanned;
	enum finding finding;
	bool broken; /* the command would end the family */
	char detail[400];
};

/* The first of the gravest kind stands. */
__attribute__((format(printf, 3, 4))) static void find(struct oracle *o, enum finding finding, const char *fmt, ...)
{
	va_list ap;

	if (finding <= o->finding)
		return;
	o->finding = finding;
	va_start(ap, fmt);
	vsnprintf(o->detail, sizeof o->detail, fmt, ap);
	va_end(ap);
}

/* ---- single runs ---- */

static bool read_from(int fd, off_t at, struct buf *out)
{
	struct stat st;
	ssize_t n;

	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return false;
	while ((n = pread(fd, buf_reserve(out, BUFSIZ), BUFSIZ, at + (off_t)out->len)) > 0)
		out->len += (size_t)n;
	return !n;
}

static void outcome_clear(struct outcome *out)
{
	run_result_clear(&out->res);
	buf_clear(&out->trace);
	buf_clear(&out->output);
}

_Noreturn static void run_in_child(run_fn *run, const struct run_config *cfg, int result_fd, pid_t parent)
{
	struct run_result res = {0};
	struct buf message = {0};
	struct err e = {0};

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(1);
	memo_withhold();
	if (cfg->family)
		family_enter(cfg->family, result_fd);
	if (run(cfg, &res, &e) < 0) {
		res.cls = CLASS_HARNESS;
		snprintf(res.message, sizeof res.message, "%.*s", (int)sizeof res.message - 1, e.msg);
	}
	result_pack(&message, &res);
	write_fully(result_fd, message.data, message.len);
	close(result_fd);
	if (cfg->family)
		family_serve(cfg->family);
	_exit(0);
}

static void await_result(int pipe, struct run_result *res)
{
	struct buf in = {0};

	for (ssize_t n;
	     !result_complete(&in) && (n = TEMP_FAILURE_RETRY(read(pipe, buf_reserve(&in, BUFSIZ), BUFSIZ))) > 0;)
		in.len += (size_t)n;
	if (!result_complete(&in) || result_unpack(&in, res) < 0)
		*res = (struct run_result){.cls = CLASS_HARNESS, .message = "the supervisor ended without a result"};
	buf_clear(&in);
}

/* A branch of `from`, or else a run in a new process. Returns that process, 0 for a branch, or -1 if it is refused. */
static pid_t execute(struct oracle *o, const struct run_config *cfg, const struct snapshot *from, struct outcome *out)
{
	const off_t trace_start = lseek(cfg->trace_fd, 0, SEEK_END), output_start = lseek(cfg->output_fd, 0, SEEK_END);
	const pid_t self = getpid();
	int ends[2];
	pid_t pid;

	*out = (struct outcome){0};
	ENSURE(!pipe2(ends, O_CLOEXEC));
	if (from) {
		pid = branch_start(from, cfg, ends[1]) == BRANCH_STARTS ? 0 : -1;
	} else if (!(pid = fork())) {
		close(ends[0]);
		run_in_child(o->run, cfg, ends[1], self);
	}
	ENSURE(from || pid > 0);
	close(ends[1]);
	if (pid >= 0)
		await_result(ends[0], &out->res);
	close(ends[0]);
	out->has_trace = trace_start >= 0 && read_from(cfg->trace_fd, trace_start, &out->trace);
	read_from(cfg->output_fd, output_start, &out->output);
	return pid;
}

/* The same for a run that the user does not see. */
static pid_t execute_aside(struct oracle *o, struct run_config cfg, const struct snapshot *from, struct outcome *out)
{
	pid_t pid;

	cfg.guest_out = cfg.guest_err = -1;
	cfg.pcap = NULL;
	cfg.trace_fd = memfd_create("trace", MFD_CLOEXEC);
	cfg.output_fd = memfd_create("output", MFD_CLOEXEC);
	o->files.archive = memfd_create("archive", MFD_CLOEXEC);
	cfg.files = cfg.files ? &o->files : NULL;
	pid = execute(o, &cfg, from, out);
	close(cfg.trace_fd);
	close(cfg.output_fd);
	close(o->files.archive);
	return pid;
}

/* ---- comparing ---- */

static bool bytes_differ(const struct buf *a, const struct buf *b)
{
	return a->len != b->len || (a->len && memcmp(a->data, b->data, a->len) != 0);
}

/* Describes the line of each text in which they first differ. */
static void describe_lines(const struct buf *a, const struct buf *b, struct buf *out)
{
	enum { SHOWN = 140 };
	size_t line = 0;

	for (size_t at = 0; at < MIN(a->len, b->len) && a->data[at] == b->data[at]; at++)
		line = a->data[at] == '\n' ? at + 1 : line;
	for (int i = 0; i < 2; i++) {
		const struct buf *text = i ? b : a;

		buf_adds(out, i ? "] became [" : ": [");
		for (size_t at = line; at < MIN(text->len, line + SHOWN) && text->data[at] != '\n'; at++)
			buf_addc(out, text->data[at] < ' ' ? '?' : text->data[at]);
	}
	buf_adds(out, "]");
}

/* Returns a copy of the run's observations without its expenses, which are wall-clock times. The caller clears it. */
static struct buf repeatable_observations(const struct run_result *r)
{
	struct buf copy = {};

	if (r->observed.len < sizeof(struct observed_summary))
		return copy;
	buf_add(&copy, r->observed.data, r->observed.len);
	memset(copy.data + offsetof(struct observed_summary, expenses), 0, sizeof(struct expenses));
	return copy;
}

static void describe_difference(const struct outcome *x, const struct outcome *y, struct buf *out)
{
	const struct run_result *a = &x->res, *b = &y->res;
	struct buf seen_a = repeatable_observations(a), seen_b = repeatable_observations(b);
	const struct {
		const char *name;
		const struct buf *a, *b;
	} texts[] = {
		{"trace", x->has_trace ? &x->trace : &y->trace, &y->trace},
		{"output", &x->output, &y->output},
		{"plan", &a->plan, &b->plan},
		{"warnings", &a->warnings, &b->warnings},
		{"details", &a->details, &b->details},
		{"history", &a->history, &b->history},
		{"properties", &a->properties, &b->properties},
		{"power losses", &a->disks, &b->disks},
		{"crash points", &a->survey, &b->survey},
		{"crash pairs", &a->crash_pairs, &b->crash_pairs},
		{"observations", &seen_a, &seen_b},
		{"switches", &a->threads, &b->threads},
		{"store profile", &a->stores, &b->stores},
		{"edges", &a->edges, &b->edges},
	};

	for (size_t i = 0; !out->len && i < ARRAY_LEN(texts); i++)
		if (bytes_differ(texts[i].a, texts[i].b)) {
			buf_adds(out, texts[i].name);
			describe_lines(texts[i].a, texts[i].b, out);
		}
	buf_clear(&seen_a);
	buf_clear(&seen_b);
	if (out->len)
		return;
	if (a->cls != b->cls || strcmp(a->message, b->message) != 0)
		buf_addf(out, "verdict: %s", b->message);
	else if (a->hash != b->hash || a->calls != b->calls || a->virtual_ns != b->virtual_ns)
		buf_adds(out, "hash");
	else if (a->trace_hash != b->trace_hash)
		buf_adds(out, "hash of the trace");
	else if (a->branch.files_hash != b->branch.files_hash)
		buf_adds(out, "files");
}

/* Wall-clock time has decided how it ended. */
static bool is_unrepeatable(const struct run_result *r)
{
	return run_wants_restart(r) || r->cls == CLASS_UNREPEATABLE || verdict_by_host(r);
}

static void compare(struct oracle *o, const struct outcome *expected, const struct outcome *got, const char *what)
{
	const struct run_result *r = &got->res;
	struct buf text = {0};

	if (r->branch.abandoned) {
		o->broken |= r->branch.family_broken || !r->branch.is_branch;
		find(o, FALLBACK, "%s from syscall %" PRIu64 ": %s", what, r->branch.from_syscall, r->branch.problem);
		return;
	}
	if (r->cls == CLASS_HARNESS)
		buf_adds(&text, r->message);
	else if (r->again || r->cls == CLASS_UNREPEATABLE)
		find(o, SKIPPED, "%s met a new busy wait", what);
	else
		describe_difference(expected, got, &text);
	if (text.len)
		find(o, DIFFERS, "%s from syscall %" PRIu64 ": %s", what, r->branch.from_syscall, text.data);
	buf_clear(&text);
}

/* ---- families ---- */

struct subject {
	struct family family;
	pid_t first;
	struct snapshot snapshots[SNAPSHOT_POINTS_MAX];
	unsigned n;
};

static void collect(struct oracle *o, struct subject *s)
{
	while (s->n < SNAPSHOT_POINTS_MAX && family_next_snapshot(&s->family, &s->snapshots[s->n])) {
		s->n++;
		o->snapshots++;
	}
}

static void subject_begin(struct oracle *o, struct subject *s, struct run_config cfg, struct outcome *out)
{
	*s = (struct subject){0};
	ENSURE(!family_open(&s->family, UINT64_MAX, &(struct err){0}));
	s->family.with_disks = cfg.faults != o->cfg.faults;
	cfg.family = &s->family;
	s->first = execute_aside(o, cfg, NULL, out);
	family_forked(&s->family);
	collect(o, s);
}

static void subject_end(struct subject *s)
{
	for (unsigned i = 0; i < s->n; i++)
		snapshot_drop(&s->snapshots[i]);
	family_close(&s->family);
	TEMP_FAILURE_RETRY(waitpid(s->first, NULL, 0));
}

/* False: the snapshot has refused it. */
static bool check_branch(struct oracle *o, const struct snapshot *from, const struct run_config *cfg,
			 const struct outcome *expected, const char *what)
{
	struct outcome got;
	bool started;

	if (o->finding == DIFFERS || o->broken)
		return true;
	started = execute_aside(o, *cfg, from, &got) == 0;
	o->branches += started;
	if (started)
		compare(o, expected, &got, what);
	outcome_clear(&got);
	return started;
}

static void require_branch(struct oracle *o, const struct snapshot *from, const struct run_config *cfg,
			   const struct outcome *expected, const char *what)
{
	if (!check_branch(o, from, cfg, expected, what))
		find(o, FALLBACK, "the snapshot at syscall %" PRIu64 " refused %s", from->syscalls, what);
}

static struct snapshot_points random_points(struct oracle *o, unsigned n, uint64_t from, uint64_t to)
{
	struct snapshot_points points = {0};

	while (from < to && points.nsyscalls < n)
		points.syscall[points.nsyscalls++] = from + rng_below(&o->rng, to - from);
	return points;
}

/* The later branch of each snapshot follows a branch of every other one, and the last one takes a snapshot itself. */
static void check_same_plan(struct oracle *o, const struct outcome *straight)
{
	const uint64_t calls = straight->res.calls;
	struct snapshot_points points = random_points(o, o->count, 0, calls);
	struct run_config cfg = o->cfg;
	struct outcome first;
	struct subject s;
	unsigned n;

	cfg.snapshot_points = &points;
	subject_begin(o, &s, cfg, &first);
	compare(o, straight, &first, "the first run");
	if (!s.n)
		find(o, *first.res.branch.problem ? FALLBACK : SKIPPED, "no snapshot: %s", first.res.branch.problem);
	outcome_clear(&first);
	n = s.n;
	for (unsigned i = 0; i < n; i++)
		require_branch(o, &s.snapshots[i], &o->cfg, straight, "the first branch");
	for (unsigned i = 0; i < n; i++) {
		points = random_points(o, i == n - 1, s.snapshots[i].syscalls + 1, calls);
		require_branch(o, &s.snapshots[i], &cfg, straight, "a later branch");
	}
	collect(o, &s);
	if (s.n > n)
		require_branch(o, &s.snapshots[n], &o->cfg, straight, "a branch of a branch");
	subject_end(&s);
}

/* Snapshots of `from` must give the run of `to` wherever they accept it. Returns the run of `from`. */
static void check_replan(struct oracle *o, struct run_config from, const struct run_config *to,
			 const struct outcome *expected, struct outcome *first)
{
	enum { POINTS = 8 };
	struct snapshot_points points = random_points(o, POINTS, 0, expected->res.calls);
	struct subject s;
	unsigned left = o->count;

	for (unsigned i = 0; i < points.nsyscalls; i++)
		points.syscall[i] >>= i / 2; /* most plans differ early */
	from.snapshot_points = &points;
	subject_begin(o, &s, from, first);
	for (unsigned i = s.n; left && i-- && !is_unrepeatable(&first->res);)
		if (check_branch(o, &s.snapshots[i], to, expected, "a branch with another plan")) {
			o->replanned++;
			left--;
		}
	subject_end(&s);
}

/* Adds the run's faults, switches and -throttle to a run without them, and removes them again. */
static void check_other_plan(struct oracle *o, const struct outcome *straight)
{
	struct run_config bare = o->cfg;
	struct fault_config faults;
	struct outcome without, with;

	if (bare.faults && bare.faults->is_plan && bare.faults->plan.n) {
		faults = *bare.faults;
		faults.plan.n = 0;
		bare.faults = &faults;
	} else if (!json_array_size(bare.switches) && !bare.throttle) {
		return;
	}
	bare.switches = NULL;
	bare.throttle = false;
	check_replan(o, bare, &o->cfg, straight, &without);
	if (!is_unrepeatable(&without.res) && o->finding < FALLBACK) {
		check_replan(o, o->cfg, &bare, &without, &with);
		outcome_clear(&with);
	}
	outcome_clear(&without);
}

static void log_finding(const struct oracle *o, const char *path)
{
	static const char *const names[] = {"same", "skipped", "fallback", "differs"};
	const int fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
	const char *program = o->cfg.argv && o->cfg.argv[0] ? o->cfg.argv[0] : "-";

	if (fd < 0)
		return;
	dprintf(fd, "%s %u %u %u %s: %s\n", names[o->finding], o->snapshots, o->branches, o->replanned, program,
		o->detail);
	close(fd);
}

/* The path of the log, or NULL if the text is invalid. */
static const char *parse(const char *text, unsigned *count, uint64_t *salt)
{
	char *end;

	*count = (unsigned)strtoul(text, &end, 10);
	if (*end != ',' || !*count || *count >= SNAPSHOT_POINTS_MAX)
		return NULL;
	*salt = strtoull(end + 1, &end, 10);
	return *end == ',' ? end + 1 : NULL;
}

static int branch_oracle_run(run_fn *run, const struct run_config *cfg, struct run_result *res, struct err *e)
{
	const char *setting = getenv("SIMRUN_DEBUG_SNAPSHOTS"), *log;
	struct oracle o = {.run = run, .cfg = *cfg};
	struct outcome straight;
	uint64_t salt;

	if (!setting || cfg->family || cfg->gdb || cfg->inventory_of || (cfg->files && cfg->files->exec.command))
		return run(cfg, res, e);
	log = parse(setting, &o.count, &salt);
	if (!log)
		return err_set(e, 0, "SIMRUN_DEBUG_SNAPSHOTS: expected COUNT,SALT,FILE with a COUNT from 1 to 31");
	memo_bequeath();
	o.files = cfg->files ? *cfg->files : o.files;
	o.cfg.hash_files = true;
	o.cfg.snapshot_points = NULL;
	if (cfg->trace_fd < 0) {
		o.cfg.trace = TRACE_EVENTS;
		o.cfg.trace_fd = memfd_create("trace", MFD_CLOEXEC);
	}
	if (cfg->output_fd < 0)
		o.cfg.output_fd = memfd_create("output", MFD_CLOEXEC);
	TEMP_FAILURE_RETRY(waitpid(execute(&o, &o.cfg, NULL, &straight), NULL, 0));
	/* Not the hash, which depends on the names of a suite's temporary directories. */
	rng_init(&o.rng, salt ^ straight.res.calls, "snapshots");
	if (is_unrepeatable(&straight.res))
		find(&o, SKIPPED, "%s", straight.res.again ? "the run met a new busy wait" : straight.res.message);
	else
		check_same_plan(&o, &straight);
	if (o.finding == SAME)
		check_other_plan(&o, &straight);
	log_finding(&o, log);
	*res = straight.res;
	if (o.finding == DIFFERS) {
		res->cls = CLASS_NONDETERMINISM;
		snprintf(res->message, sizeof res->message, "snapshots: %s", o.detail);
	}
	return 0;
}

/* The linker's --wrap puts the oracle between the command and the supervisor. */
int real_run_seed(const struct run_config *cfg, const struct tool_commands *tool, struct run_result *res,
		  struct err *e) __asm__("__real_run_seed");
int oracle_run_seed(const struct run_config *cfg, const struct tool_commands *tool, struct run_result *res,
		    struct err *e) __asm__("__wrap_run_seed");

static const struct tool_commands *the_tool;

static int run_straight(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	return real_run_seed(cfg, the_tool, res, e);
}

int oracle_run_seed(const struct run_config *cfg, const struct tool_commands *tool, struct run_result *res,
		    struct err *e)
{
	the_tool = tool;
	return branch_oracle_run(run_straight, cfg, res, e);
}
