/* The plan as it was applied, and what came of each fault. */
#include "run/result/evidence.h"
#include "run/result/idle_actions.h"
#include "tracer/fault/fault_engine.h"
#include "kernel/abi/syscalls.h"

#include "base/mem.h"
#include "run/config/plan/fault_selector.h"
#include "tracer/process/auto_node.h"
#include "run/config/scenario.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static bool had_effect(const struct fault *f)
{
	const struct fault total = lasting_total(f);

	for (int i = 0; i < EFFECTS; i++)
		if (total.effect[i])
			return true;
	if (f->spec.kind->flags & KIND_GRACEFUL) /* the node has got the signal, even if the run ended before the node */
		return f->applied > 0;
	return (f->spec.kind->flags & (KIND_NO_FAULT | KIND_GENERATOR)) == KIND_NO_FAULT;
}

static void add_entry(const struct faults *fs, const struct fault *f, struct plan *plan)
{
	const struct fault_param *params = f->spec.kind->params;
	const bool recurs = fault_trigger_recurs(&f->spec.trigger);
	struct fault_outcome o = {.fired = f->first_ns >= 0, .applied = f->applied, .without_effect = !had_effect(f)};
	struct fault_spec spec;

	fault_spec_copy(&spec, f->dynamic ? &f->written : &f->spec);
	o.has_resolved = f->dynamic && f->applied;
	for (int i = 0; o.has_resolved && params[i].name; i++)
		if (fault_value_is_nodes(params[i].type) && f->spec.val[i].text && !selector_used(f->spec.val[i].text))
			o.resolved[i] = xstrdup(f->spec.val[i].text);
	if (f->of_caller && !f->dynamic) { /* as a setting, it would be the only node whose syscalls count */
		fault_spec_drop(&spec, fault_whom(f));
		o.caller = xstrdup(f->node->name);
	}
	o.has_seen = recurs || (f->spec.matches && fault_spec_by_call(&f->spec));
	o.seen = recurs ? f->cues : f->seen;
	o.suppressed = f->suppressed ? xstrdup(f->suppressed) : NULL;
	o.first_ns = o.fired ? f->first_ns - fs->origin_ns : 0;
	memcpy(o.effect, f->effect, sizeof o.effect);
	plan_insert(plan, plan->n, &spec)->outcome = o;
}

void fault_applied_plan(const struct sim *s, struct plan *plan)
{
	const struct faults *fs = s->faults;

	*plan = (struct plan){0};
	if (!fs)
		return;
	plan_copy_scope(plan, &fs->cfg->plan);
	plan->notify = (struct callset){0};
	for (long nr = 0; nr < SYSROW_MAX; nr++) {
		const struct sysrow *r = sysrow_get(nr);
		if (r && callset_has(faults_counted(fs->s), nr) && (r->cls == CLS_NATIVE || r->argf))
			callset_add(&plan->notify, nr);
	}
	list_each(f, &fs->all, struct fault, link) {
		const struct fault total = lasting_total(f);

		if (!(f->spec.kind->flags & KIND_GENERATOR) && !f->original)
			add_entry(fs, &total, plan);
	}
}

void fault_plan_json(const struct sim *s, struct buf *out)
{
	json_t *j = json_object();
	struct plan plan;
	char *text;

	fault_applied_plan(s, &plan);
	json_object_set_new(j, "version", json_integer(1));
	json_object_set_new(j, "seed", s->cfg->seed <= INT64_MAX ? json_integer((json_int_t)s->cfg->seed) :
								   json_sprintf("%" PRIu64, s->cfg->seed));
	plan_scope_json(&plan, j);
	if (s->faults)
		json_object_set_new(j, "notify", plan_notify_json(&plan));
	json_object_set_new(j, "faults", plan_faults_json(&plan, true));
	plan_clear(&plan);
	text = json_dumps(j, JSON_INDENT(1) | JSON_PRESERVE_ORDER);
	buf_adds(out, text ? text : "{}");
	buf_addc(out, '\n');
	free(text);
	json_decref(j);
}

/* A node that it names and that never was: most likely a slip of the pen. Its length; 0: all were there. */
static size_t missing_node(const struct faults *fs, const char *names, const char **out)
{
	for (const char *s = selector_used(names) ? NULL : names; s && *s;) {
		size_t n = strcspn(s, "+|");
		struct node *v[1];
		char *one = xstrndup(s, n);
		bool there = fault_parse_nodes(fs, one, v, 1);
		free(one);
		*out = s;
		if (!there)
			return n;
		s += n + !!s[n];
	}
	return 0;
}

static size_t names_nobody(const struct faults *fs, const struct fault *f, const char **out)
{
	size_t n = missing_node(fs, f->spec.on, out);

	if (!n && f->spec.trigger.type == TRIGGER_DATA)
		n = missing_node(fs, f->spec.peer, out);
	for (int i = 0; !n && f->spec.kind->params[i].name; i++) {
		enum fault_type t = f->spec.kind->params[i].type;
		if (t == FV_NODE || t == FV_NODES || t == FV_GROUPS)
			n = missing_node(fs, f->spec.val[i].text, out);
	}
	return n;
}

static void add_nodes(const struct sim *s, struct buf *out)
{
	enum { SHOWN = 8 };

	for (unsigned i = 1; i < s->nnodes && i <= SHOWN; i++)
		buf_addf(out, "%s%s", i > 1 ? ", " : "", s->nodes[i]->name);
	if (s->nnodes > SHOWN + 1)
		buf_adds(out, " …");
}

/* It is for any node's calls, and there was only the driver. */
static bool spared_the_driver(const struct faults *fs, const struct fault *f)
{
	int node = fault_param_index(f->spec.kind, "node", 4);

	return fs->s->nnodes == 1 && !fs->cfg->plan.driver && f->spec.matches && !f->spec.on && node >= 0 && !f->spec.val[node].text;
}

/* Whether start-of= or end-of= names a fault that the run did not have. */
static bool awaits_unknown_fault(const struct faults *fs, const struct fault *f)
{
	if (f->spec.trigger.type != TRIGGER_START_OF && f->spec.trigger.type != TRIGGER_END_OF)
		return false;
	list_each(other, &fs->all, struct fault, link)
		if (!strcmp(other->spec.id, f->spec.trigger.text))
			return false;
	return true;
}

/* Appends a remark if node= has limited the messages that the trigger saw, as is_trigger() in fault_message.c does. */
static void add_message_scope(const struct fault *f, struct buf *out)
{
	const struct fault_spec *spec = &f->written;
	const char *target = fault_kind_has(spec->kind, "node") ? fault_spec_text(spec, "node") : nullptr;

	if (!spec->on && !spec->peer && target && !selector_used(target))
		buf_addf(out, "; it saw only the messages from and to %s, so name any other sender with on=", target);
}

/* Why nothing came of it, as far as that is known. */
static void add_why(const struct faults *fs, const struct fault *f, struct buf *out)
{
	const char *name;
	size_t n = names_nobody(fs, f, &name);

	if (n) {
		buf_addf(out, " (there was no node '%.*s'; the nodes were: ", (int)n, name);
		add_nodes(fs->s, out);
		buf_addc(out, ')');
	} else if (awaits_unknown_fault(fs, f)) {
		buf_addf(out, " (there was no fault '%s'; name one with id=)", f->spec.trigger.text);
	} else if (f->suppressed) {
		buf_addf(out, " (suppressed: %s)", f->suppressed);
	} else if (f->applied && (f->spec.kind->flags & KIND_GENERATOR)) {
		buf_adds(out, " (it chose no fault: the targets sent too little to each other, or changed too few files)");
	} else if (f->awaits_message) {
		buf_addf(out, " (no %s followed its trigger)", f->spec.kind->flags & KIND_REQUEST ? "suitable request" : "message");
	} else if (!f->applied && spared_the_driver(fs, f)) {
		buf_adds(out, " (only the driver ran, which is a target only with node=driver)");
	} else if (!f->applied && !f->cues && f->spec.trigger.request) {
		buf_adds(out, " (never triggered; the page of a hunt that passes has the names of the requests)");
	} else if (!f->applied && !f->cues && f->spec.trigger.type == TRIGGER_DATA) {
		buf_addf(out, " (never triggered; %s= sees %s, with a space for unprintable ones: *2 $3 GET $1 k)",
			 fault_trigger_name(&f->spec.trigger), f->spec.trigger.reads_text ? "decrypted bytes" : "raw bytes");
		add_message_scope(f, out);
	} else if (!f->applied) {
		buf_adds(out, " (never triggered)");
	}
}

/* Those of -fault are the first. A sweep's table is by kind, in which one that is mistyped would vanish. */
static void warn_of_idle(const struct faults *fs, struct buf *warnings)
{
	unsigned written = fs->cfg->is_plan ? 0 : fs->cfg->plan.n;

	list_each(f, &fs->all, struct fault, link) {
		if (!written--)
			return;
		if (had_effect(f))
			continue;
		gap_add(&fs->s->res->gaps, GAP_IDLE_FAULT, f->spec.id);
		buf_addf(warnings, "-fault %s had no effect", f->spec.id);
		add_why(fs, f, warnings);
		buf_addc(warnings, '\n');
	}
}

static bool had_node(const struct sim *s, const char *name)
{
	for (unsigned i = 1; i < s->nnodes; i++)
		if (!strcmp(s->nodes[i]->name, name))
			return true;
	return false;
}

static void warn_of_dependencies(const struct sim *s, struct buf *warnings)
{
	const struct scenario *sc = s->cfg->scenario;

	for (size_t i = 0; sc && i < sc->dependencies.n; i++)
		if (!had_node(s, sc->dependencies.v[i])) {
			buf_addf(warnings, "dependency: there was no node '%s'; %s", sc->dependencies.v[i],
				 s->nnodes > 1 ? "the nodes were: " : "name one with SIMRUN_NODE");
			add_nodes(s, warnings);
			buf_addc(warnings, '\n');
		}
	for (unsigned i = 1; s->faults && i < s->nnodes; i++)
		if (node_is_dependency(s->nodes[i]) && !node_host(s->nodes[i])->exempt && !node_host(s->nodes[i])->startup.waits)
			buf_addf(warnings, "the dependency %s never waited for input from a socket, so it got no faults\n",
				 s->nodes[i]->name);
}

/* Adds a gap for each power loss whose lose= has a selector that never named a file of its node. */
static void warn_of_unmatched_losses(const struct faults *fs, struct buf *warnings)
{
	unsigned written = fs->cfg->is_plan ? 0 : fs->cfg->plan.n;

	list_each(f, &fs->all, struct fault, link) {
		if (f->unmatched_losses)
			gap_add(&fs->s->res->gaps, GAP_UNMATCHED_LOSS, f->spec.id);
		if (f->unmatched_losses && written)
			gap_say(warnings, GAP_UNMATCHED_LOSS, f->spec.id);
		written -= written > 0;
	}
}

bool fault_has_targets(struct sim *s)
{
	const struct plan *scope = s->cfg->faults ? &s->cfg->faults->plan : &(struct plan){0};

	for (unsigned i = 1; i < s->nnodes; i++)
		if (!node_host(s->nodes[i])->exempt && !auto_node_is_spared(s, s->nodes[i], false) &&
		    !plan_exempts(scope, s->nodes[i]->name))
			return true;
	return scope->driver;
}

void fault_warnings(const struct sim *s, struct buf *warnings)
{
	const char *name;

	if (s->res->cls == CLASS_PASS && !s->res->stopped)
		warn_of_dependencies(s, warnings);
	if (!s->faults)
		return;
	if (s->res->cls == CLASS_PASS && !s->res->stopped) { /* else it may just have ended before them */
		warn_of_idle(s->faults, warnings);
		warn_of_unmatched_losses(s->faults, warnings);
	}
	if (s->cfg->scenario)
		idle_actions_warn(s->cfg->scenario->actions, s->faults->cfg, s->res);
	auto_node_warnings(s, warnings);
	for (char **x = s->faults->cfg->plan.exempt; x && *x; x++)
		if (missing_node(s->faults, *x, &name)) {
			buf_addf(warnings, "exempt: there was no node '%s'; the nodes were: ", name);
			add_nodes(s, warnings);
			buf_addc(warnings, '\n');
		}
}

void fault_summary(const struct sim *s, struct buf *kinds, struct buf *idle)
{
	const struct faults *fs = s->faults;

	if (!fs)
		return;
	for (unsigned i = 0; i < fault_nkinds(); i++) {
		unsigned applied = 0, effective = 0;
		list_each(f, &fs->all, struct fault, link)
			if (f->spec.kind == &fault_kinds[i] && !f->original && lasting_total(f).applied) {
				applied++;
				effective += had_effect(f);
			}
		if (applied && !(fault_kinds[i].flags & KIND_NO_FAULT))
			buf_addf(kinds, "%s %u %u\n", fault_kinds[i].name, applied, effective);
	}
	list_each(f, &fs->all, struct fault, link)
		if (!f->original && !had_effect(f)) {
			buf_adds(idle, f->spec.id);
			add_why(fs, f, idle);
			buf_addc(idle, '\n');
		}
}
