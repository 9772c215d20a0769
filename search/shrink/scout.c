#include "search/shrink/scout.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/io.h"
#include "base/whole_file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { VISITS_MAX = 2 * FORECASTS_MAX };
#define WEIGHT_MIN 0.05 /* a less likely run is not worth its CPU time */

struct tree_path {
	uint32_t guesses; /* bit N: run N fails in the same way */
	unsigned length;
};

struct scout {
	struct tree_path rest;
	int pipe;
};

struct tree_node {
	struct tree_path path;
	double weight;  /* the chance that a pass asks for this run */
	json_t *report; /* of its scout */
};

/* Each visit replaces one node by two. */
struct frontier {
	struct tree_node v[VISITS_MAX + 1];
	size_t n;
};

static json_t *config_of(const struct shrinker *s, const struct candidate *c)
{
	struct run_config cfg = s->o->cfg;
	struct scenario scenario = s->o->scenario;
	struct fault_config faults;

	shrinker_configure(c, &cfg, &faults, &scenario);
	cfg.scenario = NULL;
	return config_json(&cfg);
}

/* ---- in a scout ---- */

static void become_scout(struct shrinker *s, struct tree_path path, int pipe)
{
	s->scout = xnew(struct scout);
	*s->scout = (struct scout){path, pipe};
	/* Guessed results need not be consistent, so an assertion may fail. That leaves no message and no core. */
	close(STDERR_FILENO);
	prctl(PR_SET_DUMPABLE, 0);
}

static json_t *report_of(const struct shrinker *s, const struct attempt *a)
{
	const struct candidate *c = a->of;

	return json_pack("{s:I, s:f, s:b, s:I, s:b, s:o, s:I, s:I, s:I, s:I, s:O*}", "digest", (json_int_t)a->digest,
			 "chance", a->chance, "is_probe", a->is_probe, "cut_ns", (json_int_t)a->cut_ns,
			 "ends_at_verdict", a->ends_at_verdict, "config", config_of(s, c), "ops", (json_int_t)c->ops,
			 "clients", (json_int_t)c->clients, "keys", (json_int_t)c->keys, "until_ns",
			 (json_int_t)c->cfg.until_ns, "disk_stacks", c->cfg.disk_stacks);
}

bool scout_guess(struct shrinker *s, const struct attempt *a)
{
	struct tree_path *rest = &s->scout->rest;
	const bool alike = rest->guesses & 1;

	if (!rest->length) {
		const char *text = json_dumps(report_of(s, a), JSON_COMPACT);

		_exit(!text || write_fully(s->scout->pipe, text, strlen(text)) < 0);
	}
	*rest = (struct tree_path){rest->guesses >> 1, rest->length - 1};
	return alike;
}

void scout_stop(const struct shrinker *s)
{
	if (s->scout)
		_exit(0);
}

/* ---- the tree ---- */

/* Returns its report. NULL if the path leads to no run, and in the scout itself. */
static json_t *send_scout(struct shrinker *s, struct tree_path path)
{
	struct buf text = {0};
	json_t *report = NULL;
	int ends[2];
	pid_t pid;

	if (s->scout || pipe2(ends, O_CLOEXEC) < 0)
		return NULL;
	pid = fork();
	close(ends[pid ? 1 : 0]);
	if (!pid) {
		become_scout(s, path, ends[1]);
		return NULL;
	}
	if (whole_file_read_fd(ends[0], &text, SIZE_MAX) == 0)
		report = json_loadb(text.data, text.len, 0, NULL);
	close(ends[0]);
	while (pid > 0 && waitpid(pid, NULL, 0) < 0 && errno == EINTR)
		;
	buf_clear(&text);
	return report;
}

static uint64_t digest_in(const json_t *report)
{
	return (uint64_t)json_integer_value(json_object_get(report, "digest"));
}

static void add_child(struct shrinker *s, struct frontier *f, struct tree_path parent, bool alike, double weight)
{
	const struct tree_path path = {parent.guesses | (uint32_t)alike << parent.length, parent.length + 1};
	json_t *report = weight < WEIGHT_MIN ? NULL : send_scout(s, path);

	if (!report)
		return;
	for (struct tree_node *same = f->v; same < f->v + f->n; same++) {
		if (digest_in(same->report) != digest_in(report))
			continue;
		if (weight > same->weight)
			same->path = path;
		same->weight += weight;
		json_decref(report);
		return;
	}
	ENSURE(f->n < ARRAY_LEN(f->v));
	f->v[f->n++] = (struct tree_node){path, weight, report};
}

static struct tree_node take_likeliest(struct frontier *f)
{
	struct tree_node *best = f->v, taken;

	for (struct tree_node *node = f->v; node < f->v + f->n; node++)
		if (node->weight > best->weight)
			best = node;
	taken = *best;
	*best = f->v[--f->n];
	return taken;
}

/* ---- forecasts ---- */

/* Candidates are compared by the addresses of their options, so those that equal the best run's stay its own. */
static bool read_config(const struct shrinker *s, json_t *config, struct forecast *f)
{
	json_t *best = config_of(s, &s->best);
	struct run_config cfg = s->best.cfg;
	struct scenario scenario = {0};
	struct sites sites = {0};
	const struct config_storage storage = {&f->faults, &scenario, &sites};
	const bool is_valid = config_from_json(&cfg, config, NULL, &storage, &(struct err){0}) == 0;

	for (const struct config_row *row = config_table; is_valid && row->key; row++) {
		const json_t *own = json_object_get(config, row->key), *usual = json_object_get(best, row->key);

		if ((own || usual) && !json_equal(own, usual))
			config_copy(row, &f->candidate.cfg, &cfg);
	}
	f->candidate.cfg.faults = s->best.cfg.faults;
	f->candidate.plan = &f->faults.plan;
	json_decref(best);
	return is_valid;
}

/* Takes over the report. Returns false if that does not describe the run, as with other values of -vary. */
static bool read_forecast(const struct shrinker *s, json_t *report, struct forecast *f)
{
	struct candidate *c = &f->candidate;

	*f = (struct forecast){.candidate = s->best, .report = report};
	if (!read_config(s, json_object_get(report, "config"), f) || plan_check(c->plan, &(struct err){0}) < 0)
		return false;
	c->ops = json_number_at(report, "ops");
	c->clients = json_number_at(report, "clients");
	c->keys = json_number_at(report, "keys");
	c->cfg.until_ns = json_number_at(report, "until_ns");
	c->cfg.disk_stacks = json_object_get(report, "disk_stacks");
	f->attempt = (struct attempt){
		.of = c,
		.digest = shrinker_digest(s, c),
		.is_ahead = true,
		/* Its lane may lack the snapshot of the start-up, and should then take one. */
		.is_probe = json_flag_at(report, "is_probe") && !shrinker_shares_startup(s, c),
		.cut_ns = json_number_at(report, "cut_ns"),
		.may_be_cut = true,
		.ends_at_verdict = json_flag_at(report, "ends_at_verdict"),
	};
	return f->attempt.digest == digest_in(report);
}

void forecast_clear(struct forecast *f)
{
	attempt_clear(&f->attempt);
	fault_config_clear(&f->faults);
	json_decref(f->report);
}

static bool is_slow(const struct shrinker *s, const struct candidate *c)
{
	return s->has_long_startup && (c->cfg.disk_stacks || !shrinker_shares_startup(s, c));
}

/* The pass waits for all runs, so none should take much longer than the one that it wants. */
static bool may_join(const struct shrinker *s, const struct attempt *wanted, const struct forecast *v, size_t last)
{
	for (size_t i = 0; i < last; i++)
		if (v[i].attempt.digest == v[last].attempt.digest)
			return false;
	return is_slow(s, wanted->of) || !is_slow(s, &v[last].candidate);
}

size_t scouts_send(struct shrinker *s, const struct attempt *wanted, struct forecast *out, size_t room)
{
	const int64_t deadline_ms = sweep_now_ms() + s->latest_ms / 2; /* scouts must cost less than they save */
	struct tree_node node = {.weight = 1};
	struct frontier f = {0};
	double chance = wanted->chance;
	size_t n = 0;

	for (unsigned visits = 0; n < room && visits < VISITS_MAX; visits++) {
		if (!visits || sweep_now_ms() < deadline_ms) {
			add_child(s, &f, node.path, false, node.weight * (1 - chance));
			add_child(s, &f, node.path, true, node.weight * chance);
		}
		if (s->scout || !f.n)
			break;
		node = take_likeliest(&f);
		chance = json_number_value(json_object_get(node.report, "chance"));
		if (read_forecast(s, node.report, &out[n]) && may_join(s, wanted, out, n))
			n++;
		else
			forecast_clear(&out[n]);
	}
	while (f.n)
		json_decref(f.v[--f.n].report);
	return n;
}
