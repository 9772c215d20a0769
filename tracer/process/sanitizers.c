#include "tracer/process/sanitizers.h"

#include "base/env.h"
#include "base/mem.h"
#include "run/behaviour.h"
#include "symptom/formats.h"
#include "tracer/core/call.h"
#include "tracer/core/launch.h"
#include "tracer/core/sim.h"
#include "tracer/process/fail_stop.h"

#include <string.h>

enum { REPORTS_MAX = 256, REPORT_BYTES = 8 << 10, OPENING_BYTES = 2048 };

struct sanitizers {
	struct report {
		const struct node *node;
		int tid; /* a report takes many writes, all of one thread to one descriptor; 0: it is complete */
		uint64_t fd;
		struct buf text;
	} v[REPORTS_MAX];
	size_t n;
};

/* As formats_survived(). */
static const char *read_report(const char *data, size_t n, struct symptom *out)
{
	struct printed lines;
	const char *variable;

	printed_split(&lines, data, n);
	variable = formats_survived(&lines, out);
	printed_clear(&lines);
	return variable;
}

static const char *options_of(const struct call *c, const char *variable)
{
	const struct launch *l = proc_host(c->proc)->launch;

	return (l ? env_get(l->envp, variable) : NULL) ?: "";
}

/* Returns whether any sanitizer's variable has a log_path. Sanitizers that are linked together share that option. */
static bool has_any_log_path(const struct call *c)
{
	static const char *const variables[] = {"ASAN_OPTIONS", "LSAN_OPTIONS", "MSAN_OPTIONS", "TSAN_OPTIONS",
						"UBSAN_OPTIONS"};

	for (size_t i = 0; i < ARRAY_LEN(variables); i++)
		if (strstr(options_of(c, variables[i]), "log_path="))
			return true;
	return false;
}

/* With exitcode=0 the user has said that a report is no failure. The last value of an option counts. */
static bool begins_report(const struct call *c, bool is_stderr, const char *data, size_t n)
{
	const bool follows_memory = run_has(c->sim->cfg, BEHAVIOUR_MEMORY_REPORTS);
	const char *variable, *options;
	struct symptom symptom;
	struct captures code;

	if (!formats_may_open_survived(data, n))
		return false;
	variable = read_report(data, n, &symptom);
	if (!variable || (!follows_memory && text_matches(variable, "^[AM]SAN_", NULL)))
		return false;
	options = options_of(c, variable);
	if (text_matches(options, ".*exitcode=([0-9]+)", &code) && !strcmp(code.group[1], "0"))
		return false;
	return is_stderr || strstr(options, "log_path=") || (follows_memory && has_any_log_path(c));
}

void sanitizers_write(const struct call *c, bool is_stderr, const char *data, size_t n)
{
	static const char leak_check_failed[] = "LeakSanitizer has encountered a fatal error";
	const bool begins = run_has(c->sim->cfg, BEHAVIOUR_SANITIZER_REPORTS) &&
			    begins_report(c, is_stderr, data, MIN(n, (size_t)OPENING_BYTES));
	const int tid = c->task->thread->tid;
	struct sanitizers *all = c->sim->sanitizers;

	if (is_stderr && memmem(data, MIN(n, (size_t)OPENING_BYTES), leak_check_failed, strlen(leak_check_failed)))
		sim_hint(c->sim, "LeakSanitizer cannot run under simrun, because it needs ptrace; set detect_leaks=0");
	if (!all && !begins)
		return;
	if (begins)
		fail_stop_note_report(sim_node_of(c->sim, c->proc));
	if (!all)
		all = c->sim->sanitizers = xnew(struct sanitizers);
	for (size_t i = 0; begins && i < all->n; i++)
		if (all->v[i].tid == tid)
			all->v[i].tid = 0;
	if (begins && all->n < REPORTS_MAX)
		all->v[all->n++] = (struct report){.node = sim_node_of(c->sim, c->proc), .tid = tid, .fd = c->arg[0]};
	for (struct report *r = all->v; r < all->v + all->n; r++)
		if (r->tid == tid && r->fd == c->arg[0])
			buf_add(&r->text, data, MIN(n, REPORT_BYTES - r->text.len));
}

bool sanitizers_next(const struct sim *s, size_t *position, struct symptom *out)
{
	while (s->sanitizers && *position < s->sanitizers->n) {
		const struct report *r = &s->sanitizers->v[(*position)++];

		if (!read_report(r->text.data, r->text.len, out)) /* its first line went on in another way */
			continue;
		SYMPTOM_SET(out->node, r->node->name);
		return true;
	}
	return false;
}
