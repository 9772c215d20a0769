#include "tracer/tool/tool_workload.h"

#include "base/duration.h"
#include "base/env.h"
#include "base/mem.h"
#include "base/text.h"
#include "kernel/wall.h"
#include "masking/of_run.h"
#include "netsim/net.h"
#include "netsim/tcp/tcp.h"
#include "run/behaviour.h"
#include "run/config/plan/lasting.h"
#include "run/config/scenario.h"
#include "run/exit_codes.h"
#include "run/result/evidence.h"
#include "tracer/core/sim.h"
#include "tracer/fault/action/action.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/observe/observe.h"
#include "tracer/process/fail_stop.h"
#include "tracer/process/node.h"
#include "tracer/scenario/phase.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/stage.h"
#include "tracer/tool/tool_availability.h"
#include "workload/kind.h"
#include "workload/kv_value.h"
#include "workload/wire/wire.h"
#include "workload/workload.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

/* In the tool's mapping, after the mailbox of tool_guest.c. A child counts its syscalls in its own copy. */
enum { CHILD_STEP_AT = TOOL_DATA + (64 << 10), MEMORY_AT = CHILD_STEP_AT + 64 };
static_assert(MEMORY_AT + WORKLOAD_MEMORY <= TOOL_DATA + TOOL_DATA_SIZE, "the tool's mapping is too small");

struct guest_workload {
	struct workload_host host;
	struct workload *workload;
	struct availability *availability;
	int pid;
	bool counts_output;   /* its clients get payloads, and may ignore them */
	int64_t client_bytes; /* that they have written or sent, if so */
	struct sim *sim;
	struct call *call; /* the syscall that is being handled */
};

static const struct scenario no_scenario;

static struct call *call_of(struct workload_host *host)
{
	return container_of(host, struct guest_workload, host)->call;
}

/* ---- the host ---- */

/* These fail only if the process has been killed, and it then makes no further syscall. */
static void put(struct workload_host *host, const void *from, size_t n)
{
	(void)copy_out_raw(call_of(host), MEMORY_AT, from, n);
}

static void get(struct workload_host *host, void *to, size_t n)
{
	if (copy_in_raw(call_of(host), to, MEMORY_AT, n))
		memset(to, 0, n);
}

static int64_t send_message(struct workload_host *host, const char *message)
{
	struct sender from = {.s = call_of(host)->sim, .p = call_of(host)->proc};

	return sdk_take(&from, message, strlen(message));
}

static int64_t budget(struct workload_host *host, int64_t n)
{
	char message[64];

	snprintf(message, sizeof message, "{\"simrun\":\"budget\",\"n\":%" PRId64 "}", n);
	return send_message(host, message);
}

static void fill_progressed(struct workload_host *host, const struct fill_progress *fill)
{
	struct sim *s = call_of(host)->sim;
	struct workload_record *record = &s->res->workload;

	if (record->fill.stage == FILL_NONE) {
		record->fill_start_ns = sim_elapsed_ns(s);
		phase_unbound_setup(s);
	}
	record->fill = *fill;
}

static uint64_t calls(struct workload_host *host)
{
	return call_of(host)->sim->hash.calls;
}

static int64_t begin_faults(struct workload_host *host)
{
	phase_setup_complete(call_of(host)->sim, call_of(host)->proc);
	return phase_faults_left_ns(call_of(host)->sim);
}

static int64_t longer_load(struct workload_host *host)
{
	const int64_t ns = fault_take_longer_load(call_of(host)->sim);

	return MIN(ns, phase_faults_left_ns(call_of(host)->sim));
}

static struct load_change other_load(struct workload_host *host)
{
	return fault_take_other_load(call_of(host)->sim);
}

static void end_faults(struct workload_host *host)
{
	phase_recovery(call_of(host)->sim, "the workload begins its final phase");
}

static bool recover_setup(struct workload_host *host)
{
	return phase_recover_setup(call_of(host)->sim);
}

static int64_t final_delay_ns(struct workload_host *host)
{
	return action_is_awaited(call_of(host)->sim, call_of(host)->proc) ? ACTION_POLL_NS : 0;
}

static void request_failed(struct workload_host *host, int64_t took_ns)
{
	fail_stop_note_failed_request(call_of(host)->sim, took_ns);
}

static void write_ended(struct workload_host *host, const struct ended_write *write)
{
	availability_add_write(container_of(host, struct guest_workload, host)->availability, write);
}

static int64_t least_final_ns(struct workload_host *host)
{
	struct plan applied;
	bool is_silent;

	fault_applied_plan(call_of(host)->sim, &applied);
	is_silent = plan_lasting(&applied, LASTS_BEYOND_QUIET);
	plan_clear(&applied);
	return is_silent ? SILENCE_RECOVERY_NS : 0;
}

static bool had_faults(struct workload_host *host)
{
	return stage_nodes_provoked(container_of(host, struct guest_workload, host)->sim);
}

/* ---- the start ---- */

/* The run's own options win over the workload's. A custom model gets the history of the workload's model. */
static void take_run_options(struct workload_spec *spec, const struct scenario *sc)
{
	const struct workload_kind *kind = workload_kind_find(spec->name);
	const struct workload_model *own = workload_model_find(kind, spec->model);
	const char *model = sc->judging.model;

	if (model && !strchr(model, '/') && !(own->checked_as && !strcmp(own->checked_as, model)))
		spec->model = model;
	if (sc->judging.consistency && kind->has_transactions)
		spec->consistency = sc->judging.consistency;
	spec->has_other_checker = sc->judging.order || (model && strchr(model, '/'));
	if (!spec->for_ns)
		spec->for_ns = sc->duration_ns;
	/* Just before the run's own limit, whose verdict could not name the target. */
	if (!spec->within_ns)
		spec->within_ns = sc->within_ns - sc->within_ns / 1000;
}

static bool can_fill(const struct workload_spec *spec, const struct run_config *cfg)
{
	const struct workload_kind *kind = workload_kind_find(spec->name);

	return kind->fill && (kind != &kind_queue || run_has(cfg, BEHAVIOUR_FILLS_QUEUE));
}

/* Returns the most bytes that the workload can put into one write, or 0 if it writes only numbers. */
static int64_t largest_size(const struct workload_spec *spec)
{
	const struct workload_kind *kind = workload_kind_find(spec->name);

	if (!kind->has_texts && !kind->has_payloads)
		return 0;
	return spec->client || wire_is_wanted(spec) ? KV_FILLER_LARGE : KV_FILLER_MAX;
}

/* Stores the run's variable `name` in *number, or 0 if it is unset. Returns 0, or -1 with *e. */
static int take_dose(const struct run_config *cfg, const char *name, int64_t most, int64_t *number, struct err *e)
{
	const char *text = env_get((char *const *)cfg->env, name);
	uint64_t value = 0;

	if (text && (parse_u64(text, &value, &(struct err){}) < 0 || value > (uint64_t)most))
		return err_set(e, 0, "invalid %s: expected a number from 0 to %" PRId64, name, most);
	*number = (int64_t)value;
	return 0;
}

/*
 * Takes the doses from the variables of the run, which a script cannot remove. -fill wins over its variable.
 * Returns 0, or -1 with *e.
 */
static int take_variables(struct workload_spec *spec, const struct run_config *cfg, struct err *e)
{
	const char *fill = env_get((char *const *)cfg->env, FILL_VARIABLE);
	const char *age = env_get((char *const *)cfg->env, AGE_VARIABLE);
	struct err why = {0};

	if (fill && !spec->fill && can_fill(spec, cfg) && workload_parse_fill(fill, &spec->fill, &why) < 0)
		return err_set(e, 0, "invalid " FILL_VARIABLE ": %s", why.msg);
	if (age && !strcmp(age, AGE_WHILE_CHEAP_TEXT))
		spec->age_ns = AGE_WHILE_CHEAP;
	else if (age && (duration_parse_or_zero(age, &spec->age_ns, &why) < 0 || spec->age_ns > WORKLOAD_TIME_MAX))
		return err_set(e, 0, "invalid " AGE_VARIABLE ": expected a duration of at most a year, such as 10m");
	if (take_dose(cfg, SIZE_VARIABLE, KV_FILLER_LARGE, &spec->size, e) < 0 ||
	    take_dose(cfg, CONNECTIONS_VARIABLE, WORKLOAD_CONNECTIONS_MAX, &spec->connections, e) < 0)
		return -1;
	spec->size = MIN(spec->size, largest_size(spec));
	if (spec->connections && !wire_is_wanted(spec))
		return err_set(e, 0,
			       CONNECTIONS_VARIABLE " needs a built-in client; give URLs as targets, or unset it");
	return 0;
}

/* A shell command costs a process for each operation, so more of them would leave a hunt few runs. */
static void note_freedom(const struct workload_spec *spec, struct workload_record *record)
{
	const struct workload_kind *kind = workload_kind_find(spec->name);

	record->has_large_fill = kind->has_texts;
	record->has_short_fill = kind->has_texts || kind == &kind_queue;
	record->has_own_sockets = wire_is_wanted(spec);
	record->largest_size = largest_size(spec);
	record->may_lose_keys = spec->retention && !kind->catch_up;
	record->has_free_rate = !spec->rate && (spec->client || wire_is_wanted(spec));
	record->has_free_mix = !spec->write_percent && kind != &kind_ids && kind != &kind_lock &&
			       !(workload_model_find(kind, spec->model)->flags & MODEL_FINAL_READS);
}

static void limit_size(struct workload_spec *spec, const struct scenario *sc, struct workload_record *record)
{
	workload_spec_complete(spec);
	record->clients = spec->clients;
	record->keys = spec->keys;
	record->available_ns = spec->available_ns;
	record->timeout_ns = spec->timeout_ns;
	record->writes_per_s = spec->rate * spec->write_percent / 100;
	record->fewest_keys = workload_kind_find(spec->name)->fewest_keys;
	if (sc->max_clients)
		spec->clients = MIN(spec->clients, sc->max_clients);
	if (sc->max_keys)
		spec->keys = MIN(spec->keys, MAX(sc->max_keys, record->fewest_keys));
}

bool tool_workload_begin(struct call *c, const struct tool *t)
{
	struct sim *s = c->sim;
	const struct scenario *sc = s->cfg->scenario ? s->cfg->scenario : &no_scenario;
	struct workload_spec spec = t->workload;
	const bool has_deadline = spec.within_ns || sc->within_ns;
	struct guest_workload *g;
	struct err e = {0};

	take_run_options(&spec, sc);
	take_variables(&spec, s->cfg, &e);
	if (s->sdk->workload)
		err_set(&e, 0, "a run has one history, so it can have only one workload");
	if (*e.msg || workload_spec_check(&spec, &e) < 0) {
		sim_verdict(s, CLASS_HARNESS, "simrun workload: %s", e.msg);
		return false;
	}
	if (s->cfg->stops_at_workload) {
		s->finished = s->res->met_workload = true;
		return false;
	}
	note_freedom(&spec, &s->res->workload);
	s->res->workload.has_free_fill = !t->workload.fill && can_fill(&spec, s->cfg);
	if (has_deadline && s->observer)
		observe_workload_deadline(s, spec.within_ns);
	limit_size(&spec, sc, &s->res->workload);
	g = s->sdk->workload = xnew(struct guest_workload);
	g->pid = c->proc->pid;
	g->host = (struct workload_host){.env = t->env,
					 .client_path = t->client_path ? xstrdup(t->client_path) : NULL,
					 .seed = rng_u64(&s->sdk->random),
					 .checks_all = run_has(s->cfg, BEHAVIOUR_WORKLOAD_CHECKS_ALL),
					 .doubts_client = run_has(s->cfg, BEHAVIOUR_WORKLOAD_DOUBTS_CLIENT),
					 .loads_clients_once = run_has(s->cfg, BEHAVIOUR_LOADS_CLIENTS_ONCE),
					 .reads_own_target = run_has(s->cfg, BEHAVIOUR_READS_OWN_TARGET),
					 .records_loss = run_has(s->cfg, BEHAVIOUR_RECORDS_LOSS),
					 .checks_every_client = run_has(s->cfg, BEHAVIOUR_CHECKS_EVERY_CLIENT),
					 .waits_for_pipe = run_has(s->cfg, BEHAVIOUR_FILLS_QUEUE),
					 .limits_final_phase = sc->within_ns,
					 .memory = MEMORY_AT,
					 .put = put,
					 .get = get,
					 .record = send_message,
					 .budget = budget,
					 .fill_progressed = fill_progressed,
					 .calls = calls,
					 .begin_faults = begin_faults,
					 .longer_load = longer_load,
					 .other_load = other_load,
					 .end_faults = end_faults,
					 .recover_setup = recover_setup,
					 .final_delay_ns = final_delay_ns,
					 .request_failed = request_failed,
					 .write_ended = write_ended,
					 .least_final_ns = has_deadline ? NULL : least_final_ns,
					 .had_faults = had_faults};
	g->sim = s;
	g->counts_output = spec.size && workload_kind_find(spec.name)->has_payloads && !wire_is_wanted(&spec);
	g->availability = availability_new(s, &spec);
	g->workload = workload_new(&spec, &g->host);
	s->res->workload.checker = workload_checker(g->workload);
	node_host(sim_node_of(s, c->proc))->runs_workload = true;
	return true;
}

unsigned tool_workload_open_files(const struct run_config *cfg)
{
	constexpr int64_t spare_files = 1024;
	int64_t connections = 0;

	/* tool_workload_begin() reports an invalid number. */
	take_dose(cfg, CONNECTIONS_VARIABLE, WORKLOAD_CONNECTIONS_MAX, &connections, &(struct err){});
	return connections ? (unsigned)(2 * connections + spare_files) : 0;
}

void tool_workload_reseed(struct sim *s)
{
	if (s->sdk->workload && run_has(s->cfg, BEHAVIOUR_RESEEDS_WORKLOAD))
		workload_reseed(s->sdk->workload->workload, guest_seed(s->cfg, s->seed));
}

void tool_workload_after_call(const struct call *c, int64_t result)
{
	struct guest_workload *g = c->sim->sdk ? c->sim->sdk->workload : nullptr;

	if (!g || !g->counts_output || result <= 0 ||
	    (c->nr != SYS_write && c->nr != SYS_writev && c->nr != SYS_pwrite64 && c->nr != SYS_sendto &&
	     c->nr != SYS_sendmsg))
		return;
	for (const struct proc *p = c->proc; p->parent; p = p->parent)
		if (p->parent->pid == g->pid)
			g->client_bytes += result;
}

/* ---- targets ---- */

/* A server is a port, and the process that has opened it. After a fault, a client may fall back on another. */
void tool_workload_connected(const struct sock *client)
{
	struct sim *s = client->net->k->host;
	const struct guest_workload *g = s->sdk->workload;
	const struct tcp *peer = container_of(client, struct tcp, sock)->conn->end[1];
	struct proc *p = g && peer && client->file ? proc_find(&s->kern, client->cred.pid) : NULL;
	int64_t server;

	if (!p || fault_any_fired(s))
		return;
	server = (int64_t)peer->sock.cred.pid << 16 | peer->sock.local.port;
	for (int fd = 0; p->pid == g->pid && fd < (int)p->fds->cap; fd++)
		if (fdtab_get(p->fds, fd) == client->file)
			workload_connected(g->workload, p->pid, fd, server);
	for (; p->parent; p = p->parent)
		if (p->parent->pid == g->pid)
			workload_connected(g->workload, p->pid, -1, server);
}

/* The warnings are no events, so stored runs keep their traces. */
static void warn_of_targets(struct sim *s, const struct workload *w)
{
	struct strvec phrases = {0};

	workload_untested(w, s->cfg->scenario && s->cfg->scenario->max_clients, &phrases);
	for (size_t i = 0; i < phrases.n; i++) {
		gap_say(&s->res->warnings, GAP_UNTESTED_TARGET, phrases.v[i]);
		gap_add(&s->res->gaps, GAP_UNTESTED_TARGET, phrases.v[i]);
	}
	strvec_clear(&phrases);
}

/* ---- the end ---- */

/* A refused fill is a gap only if the test has asked for it with -fill. */
static void warn_of_failed_writes(struct sim *s, const char *warning)
{
	struct buf text = {0};

	buf_adds(&text, warning);
	secrets_mask_labelled_of_run(s->cfg, &text); /* it can quote a client's command */
	buf_addf(&s->res->warnings, "%s\n", text.data);
	if (s->res->workload.fill.stage != FILL_REFUSED || !s->res->workload.has_free_fill)
		gap_add(&s->res->gaps, GAP_FAILED_WRITES, "");
	buf_clear(&text);
}

/*
 * Copies the record of the large values to the result, and warns of a refusal. If the clients have not passed their
 * payloads on, the store has had no large values, so the recorded size is 0.
 */
static void take_sizes(struct sim *s, const struct size_record *sizes)
{
	constexpr int64_t best_compression = 4; /* a client may compress a payload */
	const struct guest_workload *g = s->sdk->workload;
	struct size_record *record = &s->res->workload.sizes;
	struct buf text = {};

	*record = *sizes;
	if (g->counts_output && !sizes->refuses_size && g->client_bytes < sizes->size / best_compression)
		record->size = 0;
	if (!sizes->refuses_size && !sizes->refuses_connections)
		return;
	buf_adds(&text, sizes->refusal);
	secrets_mask_labelled_of_run(s->cfg, &text); /* it can quote a client's command */
	snprintf(record->refusal, sizeof record->refusal, "%s", text.data);
	buf_addf(&s->res->warnings, "%s refused: %s\n",
		 sizes->refuses_size ? "a large value was" : "the idle connections were", record->refusal);
	buf_clear(&text);
}

static void give_verdict(struct call *c, const struct workload_outcome *outcome)
{
	struct sender from = {.s = c->sim, .p = c->proc};
	enum verdict_class cls = outcome->end == WORKLOAD_NOT_LIVE ? CLASS_LIVENESS : CLASS_HARNESS;
	struct buf text = {0};

	if (outcome->end == WORKLOAD_CORRUPT_READ)
		cls = CLASS_ASSERT;
	if (outcome->end == WORKLOAD_NO_SETUP)
		cls = stage_nodes_provoked(c->sim) ? CLASS_INCONCLUSIVE : CLASS_SETUP;
	c->sim->res->workload.has_hung = outcome->is_hang;
	sdk_begin_text(&from, &text);
	buf_adds(&text, outcome->message);
	secrets_mask_labelled_of_run(c->sim->cfg, &text); /* it can quote a client's command */
	sdk_blame(&from, cls, outcome->group, &text);
}

static void set_result(struct run_result *r, enum verdict_class cls, const char *group, const char *message)
{
	r->cls = cls;
	r->inconclusive = false;
	*r->no_evidence = 0;
	snprintf(r->group, sizeof r->group, "%s", group);
	snprintf(r->message, sizeof r->message, "%s", message);
	r->judged = true;
}

void tool_workload_result(struct sim *s)
{
	static const char unfinished[] = "the run ended before the workload had finished";
	const struct guest_workload *g = s->sdk->workload;
	struct run_result *r = s->res;
	const struct workload_outcome *outcome = g ? workload_outcome(g->workload) : NULL;

	if (!g)
		return;
	warn_of_targets(s, g->workload);
	availability_result(g->availability);
	take_sizes(s, &outcome->sizes);
	if (*outcome->failed_writes && outcome->end == WORKLOAD_DONE)
		warn_of_failed_writes(s, outcome->failed_writes);
	r->workload.was_liveness = outcome->fails_final_model;
	if (r->matched_output || (r->cls != CLASS_PASS && !(r->cls == CLASS_INCONCLUSIVE && r->judged)))
		return;
	if (outcome->end == WORKLOAD_LOST_WRITE)
		set_result(r, outcome->fails_final_model ? CLASS_LINEARIZABILITY : CLASS_LIVENESS, outcome->group,
			   outcome->message);
	else if (outcome->end == WORKLOAD_STOPPED_TYPE)
		set_result(r, CLASS_LIVENESS, outcome->group, outcome->message);
	else if (outcome->end == WORKLOAD_INVENTED)
		set_result(r, CLASS_ASSERT, outcome->group, outcome->message);
	else if (outcome->end == WORKLOAD_TOO_FEW)
		set_result(r, CLASS_INCONCLUSIVE, outcome->group, outcome->message);
	else if (outcome->end == WORKLOAD_RUNS)
		set_result(r, CLASS_INCONCLUSIVE, unfinished, unfinished);
}

/* ---- syscalls ---- */

static struct workload_syscall exit_with(int status)
{
	return (struct workload_syscall){SYS_exit_group, {(uint64_t)status}};
}

static struct workload_syscall next_of_child(struct call *c)
{
	struct child_script script;
	uint64_t step, next;

	if (copy_in_raw(c, &script, MEMORY_AT, sizeof script) || copy_in_raw(c, &step, CHILD_STEP_AT, sizeof step) ||
	    step >= ARRAY_LEN(script.call))
		return exit_with(STATUS_HARNESS);
	next = step + 1;
	return copy_out_raw(c, CHILD_STEP_AT, &next, sizeof next) ? exit_with(STATUS_HARNESS) : script.call[step];
}

static struct workload_syscall next_of_workload(struct call *c, struct guest_workload *g, int64_t result)
{
	const struct workload_outcome *outcome = workload_outcome(g->workload);
	struct workload_syscall next;
	bool goes_on;

	g->call = c;
	goes_on = workload_step(g->workload, result, mono_now(c->k, c->proc->node), &next);
	g->call = NULL;
	if (outcome->end < WORKLOAD_NOT_LIVE)
		return goes_on ? next : exit_with(STATUS_PASS);
	give_verdict(c, outcome);
	return exit_with(STATUS_FAIL);
}

void tool_workload_next(struct call *c, struct tool_syscall *last)
{
	struct guest_workload *g = c->sim->sdk->workload;
	const struct workload_syscall next =
		c->proc->pid == g->pid ? next_of_workload(c, g, last->result) : next_of_child(c);

	*last = (struct tool_syscall){.nr = next.nr};
	memcpy(last->arg, next.arg, sizeof next.arg);
}
