#include "tracer/scenario/stage.h"

#include "base/mem.h"
#include "judge/node_end.h"
#include "run/result/excused.h"
#include "catalog/catalog.h"
#include "run/result/evidence.h"
#include "run/exit_codes.h"
#include "tracer/process/fail_stop.h"
#include "tracer/vfs/simrun_alias.h"
#include "tracer/core/trace.h"
#include "tracer/fault/action/action.h"
#include "tracer/fault/fault.h"
#include "tracer/net/hosts.h"
#include "tracer/process/exit.h"
#include "tracer/process/last_words.h"
#include "tracer/process/node.h"
#include "tracer/process/node_setup.h"
#include "tracer/scenario/forbid.h"
#include "tracer/scenario/leftover/leftover.h"
#include "tracer/scenario/phase.h"
#include "tracer/scenario/program_launch.h"
#include "tracer/scenario/readiness.h"
#include "run/config/scenario.h"
#include "netsim/machine.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/server_exit.h"
#include "tracer/scenario/shutdown.h"
#include "tracer/core/sim.h"
#include "tracer/scenario/template.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

enum { STAGGER_US = 1000 };

/* One program of the scenario in this run. */
struct actor {
	struct sim *s;
	const struct program *program;
	struct node *node; /* NULL: not started yet */
	struct timer start;
	int64_t failed_ns; /* with check_exits: its last error after the set-up and before any fault, since the start */
	bool called; /* a final program: its start is arranged */
	bool over;
};

struct stage {
	struct sim *sim;
	struct actor *actor;
	size_t n;
	struct readiness *readiness; /* NULL: no program waits for another */
	struct rng stagger;
	int64_t next_start_ns;
	bool script_runs;  /* the driver is a workload, too */
	bool any_passed;   /* the driver, a workload, a test command or a final check has ended with 0 */
	bool nodes_lasted; /* until the virtual time limit */
	bool check_unfinished; /* at the virtual time limit */
	bool parting;           /* all is done; nodes have been asked to end */
	struct timer grace;
	bool awaits_action; /* recovery has begun, and the final checks wait for an action */
	struct timer action_poll;
	struct strvec failed_starts; /* names of nodes whose program could not be executed */
	bool script_stopped_node;    /* a node has ended by the signal of the script or of another node */
	bool checked[SIM_NODES_MAX];           /* by index: stage_checked() */
};

void stage_init(struct sim *s)
{
	const struct scenario *sc = s->cfg->scenario;
	struct stage *st = xnew(struct stage);

	s->stage = st;
	st->sim = s;
	if (sc)
		net_set_paths(s->net, sc->link, sc->nlinks);
	st->script_runs = s->cfg->argv && s->cfg->argv[0];
	st->n = sc ? sc->n : 0;
	st->actor = xnewn(struct actor, st->n + 1);
	for (size_t i = 0; i < st->n; i++)
		st->actor[i] = (struct actor){.s = s, .program = &sc->program[i], .over = !program_is_started(&sc->program[i])};
	forbid_init(s);
}

void stage_node_new(struct sim *s, struct node *n)
{
	const struct program *p = scenario_find(s->cfg->scenario, n->name);

	if (p)
		fault_exempt(s, n, !p->faults, &p->unlike);
	if (p && p->restart.when != RESTART_NO)
		node_host(n)->restart = p->restart;
	if (p && p->service.network_of) {
		n->machine = machine_get(s->net, p->service.network_of);
		hosts_alias(s, n->machine, n->name);
	}
	if (p)
		node_setup(s, n, &p->service.settings);
	if (p && s->stage->readiness)
		readiness_node_up(s->stage->readiness, p, n);
}

/* ---- starting ---- */

static void start_actor(struct actor *a)
{
	struct sim *s = a->s;
	const struct program *p = a->program;
	struct launch *l = program_launch(s, p);
	int rc;

	if (!l)
		return;
	a->node = node_start(s, p->name, l, &rc);
	launch_unref(s, l);
	if (rc)
		sim_verdict(s, CLASS_HARNESS, "cannot start %s: %s", p->name, strerror(-rc));
}

static void on_start(struct timer *t)
{
	start_actor(container_of(t, struct actor, start));
}

static void start_at(struct sim *s, struct actor *a, int64_t at_ns)
{
	timer_arm(&s->kern.clock, &a->start, at_ns, on_start);
}

/* Servers that start in the same nanosecond live in step ever after (elections that never end): each a little later. */
void stage_schedule(struct sim *s, const struct program *p)
{
	struct stage *st = s->stage;

	st->next_start_ns = vclock_add(MAX(st->next_start_ns, s->kern.clock.now_ns), p->stagger_ns);
	start_at(s, &st->actor[p - s->cfg->scenario->program], st->next_start_ns);
	st->next_start_ns += (1 + (int64_t)rng_below(&st->stagger, STAGGER_US)) * NS_PER_US;
}

static void start_role(struct sim *s, enum role role)
{
	for (size_t i = 0; i < s->stage->n; i++)
		if (s->stage->actor[i].program->role == role && !s->stage->actor[i].over)
			stage_schedule(s, s->stage->actor[i].program);
}

bool stage_nodes_ready(struct sim *s)
{
	struct err e = {0};

	if (s->finished || s->stage->parting || phase_now(s) == PHASE_FINALLY)
		return false;
	sim_event(s, NULL, "all nodes are ready");
	if (s->cfg->scenario->setup_when_healthy)
		phase_setup_complete(s, NULL);
	if (s->stage->script_runs && driver_start(s, &e) < 0)
		sim_verdict(s, CLASS_HARNESS, "%s", e.msg);
	return true;
}

struct readiness *stage_readiness(const struct sim *s)
{
	return s->stage->readiness;
}

/* All names are known before the first program runs: its peers may not be up yet, but they can be found. */
static void give_addresses(struct sim *s)
{
	hosts_begin(s);
	for (size_t i = 0; i < s->stage->n; i++) {
		const struct program *p = s->stage->actor[i].program;

		if (!p->ip)
			continue;
		hosts_give(s, p->name, p->ip);
		node_setup_machine(s, machine_get(s->net, p->name), &p->service.settings);
	}
}

int stage_begin(struct sim *s, struct err *e)
{
	struct stage *st = s->stage;
	const bool awaits_nodes = scenario_awaits_nodes(s->cfg->scenario);

	if (st->script_runs && !awaits_nodes && driver_start(s, e) < 0)
		return -1;
	give_addresses(s);
	if (programs_mount(s, e) < 0)
		return -1;
	rng_init(&st->stagger, s->cfg->seed, "stagger");
	if (awaits_nodes) {
		st->readiness = readiness_begin(s);
		return 0;
	}
	start_role(s, ROLE_NODE);
	start_role(s, ROLE_WORKLOAD);
	if (s->templates && !st->script_runs && !scenario_has(s->cfg->scenario, ROLE_NODE) &&
	    !scenario_has(s->cfg->scenario, ROLE_WORKLOAD))
		templates_begin(s); /* there is nothing to set up */
	return 0;
}

/* ---- ending ---- */

const char *stage_waits_for(struct sim *s)
{
	struct stage *st = s->stage;

	if (st->readiness && readiness_waits_for(st->readiness))
		return readiness_waits_for(st->readiness)->name;
	if (s->templates && templates_wait_for(s))
		return templates_wait_for(s);
	for (int role = s->templates ? ROLE_FINALLY : ROLE_WORKLOAD; role <= ROLE_FINALLY; role++) {
		if (role == ROLE_WORKLOAD && st->script_runs)
			return s->nodes[0]->name;
		for (size_t i = 0; i < st->n; i++)
			if ((int)st->actor[i].program->role == role && !st->actor[i].over)
				return st->actor[i].program->name;
	}
	return NULL;
}

bool stage_any_passed(const struct sim *s)
{
	return s->stage->any_passed;
}

bool stage_awaits_end(const struct sim *s, const struct node *n)
{
	const struct stage *st = s->stage;

	for (size_t i = 0; i < st->n; i++)
		if (st->actor[i].node == n)
			return st->actor[i].program->role >= ROLE_WORKLOAD && !st->actor[i].over;
	return st->script_runs && !n->index;
}

static bool any_node_up(const struct sim *s)
{
	for (unsigned i = 1; i < s->nnodes; i++)
		if (s->nodes[i]->up)
			return true;
	return false;
}

static void on_grace_over(struct timer *t)
{
	sim_verdict(container_of(t, struct stage, grace)->sim, CLASS_PASS, "%s", ""); /* which kills what is left */
}

/* All is done. Nodes that still run may end as whoever stops a service lets it; how they do that counts as well. */
static void part(struct sim *s)
{
	struct stage *st = s->stage;
	const int64_t grace_ns = scenario_grace_ns(s->cfg->scenario);
	const bool is_optional = shutdown_is_optional(s, st->checked);
	bool is_handled = false; /* otherwise the shutdown costs nothing */

	stage_note_undone(s);
	action_abandon(s);
	if (!grace_ns || !any_node_up(s)) {
		sim_verdict(s, CLASS_PASS, "%s", "");
		return;
	}
	phase_shutdown(s);
	st->parting = true;
	timer_arm(&s->kern.clock, &st->grace, vclock_add(s->kern.clock.now_ns, grace_ns), on_grace_over);
	for (unsigned i = 1; i < s->nnodes; i++)
		if (s->nodes[i]->up && node_host(s->nodes[i])->root)
			is_handled |= node_terminate(s, s->nodes[i]);
	s->res->shutdown = is_optional && is_handled ? SHUTDOWN_SKIPPED : SHUTDOWN_PLAIN;
	if (s->res->shutdown == SHUTDOWN_SKIPPED)
		sim_verdict(s, CLASS_PASS, "%s", "");
}

static bool is_due_finally(const struct stage *st, const struct actor *a)
{
	const struct scenario *sc = st->sim->cfg->scenario;
	const struct service *service = &a->program->service;

	for (size_t i = 0; i < service->ndependencies; i++) {
		const struct program *other = scenario_find(sc, service->depends_on[i].node);

		if (other->role == ROLE_FINALLY && !st->actor[other - sc->program].called)
			return false;
	}
	return a->program->role == ROLE_FINALLY && !a->called;
}

static void next_finally(struct sim *s);

static void on_action_poll(struct timer *t)
{
	next_finally(container_of(t, struct stage, action_poll)->sim);
}

/* The next program that checks the end; none left: the run has passed. */
static void next_finally(struct sim *s)
{
	struct stage *st = s->stage;
	struct actor *a = st->actor;

	while (a < st->actor + st->n && !is_due_finally(st, a))
		a++;
	if (a == st->actor + st->n) {
		if (server_exit_awaits_recovery(s))
			timer_arm(&s->kern.clock, &st->action_poll, s->kern.clock.now_ns + NS_PER_S, on_action_poll);
		else if (!leftovers_prolong_run(s))
			part(s);
		return;
	}
	if (phase_now(s) != PHASE_FINALLY) {
		if (!st->awaits_action)
			phase_recovery(s, "the workload is done");
		st->awaits_action = action_is_awaited(s, NULL);
		if (st->awaits_action) {
			timer_arm(&s->kern.clock, &st->action_poll, s->kern.clock.now_ns + ACTION_POLL_NS, on_action_poll);
			return;
		}
		phase_finally(s);
	}
	a->called = true;
	if (!st->readiness || !readiness_defers_final(st->readiness, a->program))
		start_at(s, a, vclock_add(s->kern.clock.now_ns, a->program->stagger_ns));
}

static bool workload_done(const struct stage *st)
{
	bool done = !st->script_runs;

	for (size_t i = 0; i < st->n; i++)
		done &= st->actor[i].program->role != ROLE_WORKLOAD || st->actor[i].over;
	return done;
}

bool stage_workload_runs(const struct sim *s)
{
	return !workload_done(s->stage);
}

/* With test templates, the script and the workloads are only the setup. */
static void after_workload(struct sim *s)
{
	if (s->templates)
		templates_begin(s);
	else
		next_finally(s);
}

void stage_templates_done(struct sim *s)
{
	next_finally(s);
}

void stage_passed(struct sim *s)
{
	s->stage->any_passed = true;
}

void stage_driver_done(struct sim *s)
{
	s->stage->script_runs = false;
	stage_passed(s);
	if (workload_done(s->stage))
		after_workload(s);
}

bool stage_faults_over(struct sim *s)
{
	if (!workload_done(s->stage) || !scenario_has(s->cfg->scenario, ROLE_FINALLY))
		return false;
	next_finally(s);
	return true;
}

bool stage_parting(const struct sim *s)
{
	return s->stage->parting;
}

/* Others' properties become known at their exec. Of a text for the shell, the first word is taken for the program. */
static void catalog_unstarted(struct sim *s, const struct program *p)
{
	char *const *v = p->argv.v;
	const bool shell = p->argv.n == 3 && !strcmp(v[0], "/bin/sh") && !strcmp(v[1], "-c");
	char *name = shell ? xstrndup(v[2], strcspn(v[2], " \t\n;")) : xstrdup(v[0]);
	struct strvec env = program_environment(s, p);
	char *path = p->directory && *name != '/' && strchr(name, '/') ? xasprintf("%s/%s", p->directory, name) :
								   simrun_alias_find_program(s, name, env.v);

	if (path)
		catalog_elf(&s->sdk->props, path);
	free(path);
	strvec_clear(&env);
	free(name);
}

void stage_note_undone(struct sim *s)
{
	const struct program *unready = s->stage->readiness ? readiness_waits_for(s->stage->readiness) : NULL;

	s->stage->nodes_lasted = s->res->horizon && (any_node_up(s) || stage_nodes_down(s));
	if (unready) {
		gap_add(&s->res->gaps, GAP_UNSTARTED_NODE, unready->name);
		sim_warn(s, "node %s never became ready, so the programs that wait for it did not start", unready->name);
	}
	for (size_t i = 0; i < s->stage->n; i++) {
		const struct actor *a = &s->stage->actor[i];
		if (a->program->role == ROLE_FINALLY && !a->over) {
			s->stage->check_unfinished = true;
			gap_add(&s->res->gaps, GAP_UNFINISHED_CHECK, a->program->name);
			sim_warn(s, "the virtual time limit expired before %s finished its final check; with \"liveness\" it must finish",
				 a->program->name);
		}
		if (a->program->argv.n && !a->program->root && !a->node)
			catalog_unstarted(s, a->program);
		if (!program_is_started(a->program) && !node_find(s, a->program->name)) {
			gap_add(&s->res->gaps, GAP_UNSTARTED_NODE, a->program->name);
			sim_warn(s, "node %s was never started: it has no \"cmd\", and no script named it", a->program->name);
		}
	}
}

static void say_how_it_ended(struct sim *s, const struct node *n, int status)
{
	sim_blame(s, n, ending_of(status).text);
	s->res->exit_status = status;
	sim_verdict(s, exit_class(s, status), "%s %s", n->name, ending_of(status).text);
}

static void lost(struct sim *s, const struct node *n, const char *how)
{
	const int64_t us = sim_elapsed_ns(s) / 1000;

	sim_warn(s, "node %s ended by itself: it %s", n->name, how);
	snprintf(s->lost_node, sizeof s->lost_node, "node %s ended by itself at %" PRId64 ".%06" PRId64 "s: it %s", n->name, us / 1000000,
		 us % 1000000, how);
}

/* A workload or a final program fails the run by its exit status. */
void stage_proc_ended(struct sim *s, struct proc *p)
{
	const struct symptom *crash = s->finished ? NULL : fail_stop_filter_exit(s, p, last_words_exit(s, p));
	const struct node *n = sim_node_of(s, p);
	const struct program *program = scenario_find(s->cfg->scenario, n->name);
	struct buf text = {0};

	server_exit_note_end(s, p);
	if (s->stage->readiness)
		readiness_proc_ended(s->stage->readiness, p);
	if (program && s->cfg->scenario->check_exits && node_host(n)->root == p && !s->finished &&
	    !s->stage->parting && phase_now(s) != PHASE_SETUP && exit_is_error(p->exit_status) && !stage_nodes_provoked(s))
		s->stage->actor[program - s->cfg->scenario->program].failed_ns = sim_elapsed_ns(s);
	/* The script may wait for it for ever, so the report would come too late. */
	if (last_words_death(s, n) && !s->finished && !s->stage->parting && s->res->setup == SETUP_OPEN &&
	    (!program || program->role == ROLE_NODE) && !stage_nodes_provoked(s))
		last_words_show(s, n);
	if (!crash || (program && program->role != ROLE_NODE))
		return;
	symptom_text(crash, &text);
	if (s->cfg->panics == PANICS_FAIL) {
		sim_blame(s, n, "");
		sim_verdict(s, CLASS_CRASH, "%s: %s", n->name, text.data);
	} else {
		excused_warn_of_crash(s->res, n->name, text.data, sim_elapsed_ns(s));
	}
	buf_clear(&text);
}

bool stage_nodes_provoked(const struct sim *s)
{
	bool provoked = s->stage->script_stopped_node;
	struct plan plan;

	for (unsigned i = 1; i < s->nnodes; i++)
		provoked |= node_host(s->nodes[i])->sent != 0;
	fault_applied_plan(s, &plan);
	plan_each(e, &plan)
		provoked |= e->outcome.applied && !(e->spec.kind->flags & KIND_NO_FAULT);
	plan_clear(&plan);
	return provoked;
}

static bool has_workload(const struct sim *s)
{
	return (s->cfg->argv && s->cfg->argv[0]) || s->templates || scenario_has(s->cfg->scenario, ROLE_WORKLOAD);
}

/* The node may be the test, so its error before any fault ends the run at once. */
static void check_exit(struct sim *s, const struct node *n, int status)
{
	if (!s->cfg->scenario->check_exits || has_workload(s) || s->finished || node_host(n)->asked || node_host(n)->sent)
		return;
	if (status && !stage_nodes_provoked(s))
		say_how_it_ended(s, n, status);
}

void stage_node_over(struct sim *s, struct node *n, int status)
{
	struct stage *st = s->stage;
	struct actor *a = NULL;

	if (s->finished)
		return;
	if (st->parting) {
		if (!any_node_up(s))
			sim_verdict(s, CLASS_PASS, "%s", "");
		return;
	}
	for (size_t i = 0; i < st->n && !a; i++)
		if (st->actor[i].node == n)
			a = &st->actor[i];
	st->script_stopped_node |= node_host(n)->sent != 0;
	if (a && st->readiness && readiness_node_over(st->readiness, a->program, status)) {
		a->over = true;
		return;
	}
	/* A script may start a node for one task, and end it. It cannot tell us that it did not expect its failure. */
	if (a ? a->program->role == ROLE_NODE : status && !server_exit_was_requested(s, n, status))
		lost(s, n, ending_of(status).text);
	if (!a)
		return;
	a->over = true;
	if (a->program->role == ROLE_NODE) {
		check_exit(s, n, status);
		return;
	}
	if (status) {
		say_how_it_ended(s, n, status);
		return;
	}
	stage_passed(s);
	if (a->program->role == ROLE_FINALLY)
		next_finally(s);
	else if (workload_done(st))
		after_workload(s);
}

unsigned stage_nodes_down(struct sim *s)
{
	unsigned n = 0;

	for (unsigned i = 1; i < s->nnodes; i++)
		n += !s->nodes[i]->up && !node_host(s->nodes[i])->over;
	return n;
}

/* ---- evidence and gaps. Their warnings are no events, so that the traces of stored runs stay as they are. ---- */

void stage_start_failed(struct sim *s, const struct proc *p, const char *name)
{
	struct strvec *names = &s->stage->failed_starts;
	char cut[sizeof s->nodes[0]->name];

	if (!name || !*name || p == s->driver || sim_node_of(s, p)->index)
		return;
	snprintf(cut, sizeof cut, "%.*s", (int)strcspn(name, "\n"), name);
	if (!strvec_has(names, cut))
		strvec_add(names, cut);
}

void stage_checked(struct sim *s, const struct proc *p)
{
	s->stage->checked[sim_node_of(s, p)->index] = true;
	if (s->res->shutdown == SHUTDOWN_PLAIN)
		s->res->shutdown = SHUTDOWN_CHECKS;
}

/* A failed exec alone means nothing, since a search of the PATH makes several before the one that succeeds. */
static void note_missing_nodes(struct sim *s)
{
	const struct stage *st = s->stage;

	for (size_t i = 0; i < st->failed_starts.n; i++) {
		const char *name = st->failed_starts.v[i];
		const struct program *p = scenario_find(s->cfg->scenario, name);

		if (node_find(s, name))
			continue;
		buf_addf(&s->res->warnings, "node %s was never started: its program could not be executed\n", name);
		if (!p) /* else stage_note_undone() has added it */
			gap_add(&s->res->gaps, GAP_UNSTARTED_NODE, name);
	}
}

static void note_unfinished(struct sim *s, enum gap gap, const char *name)
{
	gap_add(&s->res->gaps, gap, name);
	gap_say(&s->res->warnings, gap, name);
}

/* A driver gives its verdict by its exit. A workload that reports as it goes may be meant to run until the time limit. */
static void note_unfinished_workloads(struct sim *s)
{
	const struct stage *st = s->stage;

	if (st->script_runs)
		note_unfinished(s, GAP_UNFINISHED_DRIVER, "");
	for (size_t i = 0; i < st->n; i++) {
		const struct actor *a = &st->actor[i];

		if (a->program->role == ROLE_WORKLOAD && !a->over && !(a->node && st->checked[a->node->index]))
			note_unfinished(s, GAP_UNFINISHED_WORK, a->program->name);
	}
}

/* A server may fail until its peers are up. A node that its policy still restarts much later may be a failed test. */
static const char *node_in_restart_loop(struct sim *s)
{
	for (const struct actor *a = s->stage->actor; a < s->stage->actor + s->stage->n; a++)
		if (!a->over && a->failed_ns > sim_elapsed_ns(s) / 2)
			return a->program->name;
	return NULL;
}

void stage_result(struct sim *s)
{
	const struct scenario *sc = s->cfg->scenario;
	struct run_result *r = s->res;
	struct evidence e = {.names_model = sc && sc->judging.model,
			     .has_workload = has_workload(s),
			     .workload_passed = s->stage->any_passed,
			     .nodes_lasted = s->stage->nodes_lasted,
			     .check_unfinished = s->stage->check_unfinished,
			     .ok_operations = r->ops.ok};
	const char *missing;

	e.evaluated_property = sdk_evaluated_property(s);
	missing = evidence_missing(&e);
	/* A run that was stopped on purpose was not meant to get that far. */
	if (r->stopped || r->matched_output)
		return;
	note_missing_nodes(s);
	if (r->cls != CLASS_PASS)
		return;
	if (missing)
		snprintf(r->no_evidence, sizeof r->no_evidence, "%s", missing);
	else if (!e.has_workload && node_in_restart_loop(s))
		snprintf(r->no_evidence, sizeof r->no_evidence, "%.40s keeps failing; if it is the test, make it a workload",
			 node_in_restart_loop(s));
	else if (r->horizon && !s->templates)
		note_unfinished_workloads(s);
}

bool stage_has_verdict(const struct sim *s)
{
	const struct run_result *r = s->res;

	/* The engine finishes the runs that it has stopped, if they fail. */
	return (!r->stopped || r->too_costly) && !run_wants_restart(r);
}

bool stage_fail_late(struct sim *s, enum verdict_class cls, const char *node)
{
	struct run_result *r = s->res;

	if (!stage_has_verdict(s) || (r->cls != CLASS_PASS && r->cls != CLASS_INCONCLUSIVE && r->cls != CLASS_SETUP))
		return false;
	r->cls = cls;
	r->inconclusive = r->judged = r->horizon = false;
	*r->no_evidence = *r->group = *r->last_line = 0;
	snprintf(r->node, sizeof r->node, "%s", node);
	return true;
}
