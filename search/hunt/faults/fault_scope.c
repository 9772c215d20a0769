#include "search/hunt/faults/fault_scope.h"

#include "base/duration.h"
#include "base/mem.h"
#include "run/result/excused.h"
#include "search/hunt/faults/fault_entry.h"
#include "trial/tally.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

int64_t fault_scope_outage_ns(const struct plan_entry *entry, const struct run_result *res, const struct observed *run)
{
	const int64_t from_ns = plan_fired_at(entry);

	if ((entry->spec.kind->flags & (KIND_DOWN | KIND_MESSAGE)) != KIND_DOWN || from_ns < 0 ||
	    !plan_had_effect(entry))
		return 0;
	return MIN(fault_spec_duration(&entry->spec),
		   MIN(observed_fault_end(&run->run, from_ns), res->virtual_ns) - from_ns);
}

void fault_scope_add(struct fault_scope *s, const struct profile *p, const struct recipe *t,
		     const struct run_result *res, const struct observed *run)
{
	const struct plan *applied = t->applied;
	bool lossy = false, moves = false;

	fault_tally_add(&s->tally, &res->faults);
	plan_each(entry, applied)
		moves |= entry->spec.trigger.since_ns && entry->spec.peer && fault_kind_has(entry->spec.kind, "for") &&
			 plan_had_effect(entry);
	s->moving_runs += moves;
	s->kept_failed_pages |= plan_keeps_failed_pages(applied);
	plan_each(entry, applied)
		s->stayed_full |= fault_kind_has(entry->spec.kind, "until") && plan_had_effect(entry) &&
				  fault_spec_number(&entry->spec, "until");
	plan_each(entry, applied)
		for (uint64_t left = p->clients | p->other_clients; left; left &= left - 1)
			if (entry->spec.kind->group == FAULT_NETWORK && plan_had_effect(entry) &&
			    fault_names(&entry->spec, p->seen.node[__builtin_ctzll(left)].name))
				s->hit_clients |= left & -left;
	if (outcome_of(res) == OUTCOME_PASSED) {
		s->stops += excused_count(res, EXCUSE_STOP);
		plan_each(entry, applied)
			s->outage_ns = MAX(s->outage_ns, fault_scope_outage_ns(entry, res, run));
	}
	if (!res->disks.len)
		return;
	s->disks |= 1u << t->disk;
	plan_each(entry, applied)
		lossy |= entry->outcome.effect[EFFECT_OPERATIONS_LOST] > 0;
	s->lossy_runs += lossy;
}

void fault_scope_add_given(struct fault_scope *s, const struct plan *given, const struct plan *applied)
{
	if (!s->given)
		s->given = xnewn(bool, given->n + 1);
	for (size_t i = 0; i < given->n; i++) {
		const struct plan_entry *entry = plan_lookup(applied, given->v[i].spec.id);

		s->given[i] |= plan_fired_at(entry) >= 0 && plan_had_effect(entry);
	}
}

void fault_scope_clear(struct fault_scope *s)
{
	free(s->given);
}

static void add_item(struct buf *list, const char *item)
{
	buf_addf(list, "%s%s", list->len ? ", " : "", item);
}

static void add_phrase(struct strvec *to, struct buf *list, const char *ending)
{
	if (list->len) {
		buf_adds(list, ending);
		strvec_add(to, list->data);
	}
	buf_clear(list);
}

/*
 * Adds the phrase to the summary's list of what was not tested, and marks it as a gap that only a change of the test
 * can close. Even a short report names the first such gap.
 */
static void add_blocked(struct hunt_scope *out, const char *phrase)
{
	strvec_add(&out->untested, phrase);
	out->blocked = out->blocked ?: out->untested.v[out->untested.n - 1];
}

static void describe_tested(const struct fault_scope *s, struct hunt_scope *out)
{
	struct buf list = {0};

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const bool loses_writes = fault_kind_has(&fault_kinds[kind], "policy");
		const char *separator = " on ";

		if (!s->tally.kind[kind].effective)
			continue;
		buf_addf(&list, "%s%s %" PRIu64, list.len ? ", " : "faults with an effect: ", fault_kinds[kind].name,
			 s->tally.kind[kind].effective);
		for (unsigned left = loses_writes ? s->disks : 0; left; left &= left - 1) {
			buf_addf(&list, "%s%s", separator, disk_profile_name((enum disk_profile)__builtin_ctz(left)));
			separator = __builtin_popcount(left) > 2 ? ", " : " and ";
		}
	}
	add_phrase(&out->tested, &list, "");
	if (s->outage_ns >= NS_PER_MS) {
		const int64_t unit_ns = s->outage_ns < USUAL_OUTAGE_NS ? NS_PER_MS : NS_PER_S;
		char length[32];

		duration_print(s->outage_ns / unit_ns * unit_ns, length, sizeof length);
		strvec_addf(&out->tested, "the longest outage of a node or link: %s", length);
		out->outage = out->tested.v[out->tested.n - 1];
	}
	if (s->moving_runs)
		buf_addf(&list,
			 "runs in which an outage moved from node to node, just as each was about to send: %" PRIu64,
			 s->moving_runs);
	add_phrase(&out->tested, &list, "");
	if (s->stops)
		strvec_addf(&out->tested, "exits after a disk error, each followed by a restart and a check: %" PRIu64,
			    s->stops);
	if (s->disks)
		buf_addf(&list, "runs in which a power loss discarded file operations: %" PRIu64, s->lossy_runs);
	add_phrase(&out->tested, &list, "");
}

static void describe_kinds(const struct fault_scope *s, const struct profile *p, const struct run_options *o,
			   struct hunt_scope *out)
{
	struct buf missed = {0}, futile = {0};
	bool network = false, no_links = false;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		network |= fault_kinds[kind].group == FAULT_NETWORK && p->weight[kind] > 0;
		no_links |= fault_kinds[kind].group == FAULT_NETWORK && kind_set_has(p->allowed, kind) &&
			    fault_kinds[kind].need == NEED_OF_GROUP;
	}
	no_links &= !network; /* true if some kind needs only a link, and no network kind has a target */
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		if (!kind_set_has(p->allowed, kind) || s->tally.kind[kind].effective ||
		    (fault_kinds[kind].flags & KIND_NO_FAULT))
			continue;
		if (p->weight[kind] > 0)
			add_item(&missed, fault_kinds[kind].name);
		else if ((o->cfg.verbose || o->faults.kind[kind].on) &&
			 (!no_links || fault_kinds[kind].group != FAULT_NETWORK))
			add_item(&futile, fault_kinds[kind].name);
	}
	add_phrase(&out->untested, &missed, " (none with an effect yet)");
	add_phrase(&out->untested, &futile, " (no target that they could affect)");
	if (no_links && !p->spares_clients)
		strvec_add(&out->untested, "network faults (no target exchanges packets with another or with a client; "
					   "Unix sockets have no faults)");
}

/* The kinds that a hunt may lack by default, each with its description for the summary. */
static const char *const bad_disks[][2] = {
	{"disk-error", "I/O errors"}, {"fsync-error", "failed syncs"}, {"bit-rot", "corruption"}, {NULL}};
static const char *const shortages[][2] = {{"emfile", "too many open files"}, {"enomem", "failed allocations"}, {NULL}};

static void describe_optional(const struct fault_scope *s, const struct profile *p, const char *const kinds[][2],
			      struct hunt_scope *out)
{
	struct buf list = {0}, option = {0};

	for (size_t i = 0; kinds[i][0]; i++) {
		const unsigned kind = kind_named(kinds[i][0]);

		if (kind_set_has(p->allowed, kind) || s->tally.kind[kind].effective)
			continue;
		add_item(&list, kinds[i][1]);
		buf_addf(&option, "%s+%s", option.len ? "," : " (as with -faults ", kinds[i][0]);
	}
	buf_addc(&option, ')');
	add_phrase(&out->untested, &list, option.data);
	buf_clear(&option);
}

static void describe_full_disk(const struct fault_scope *s, const struct profile *p, struct hunt_scope *out)
{
	const unsigned kind = kind_named("disk-full");
	bool writes = false;

	for (size_t i = 1; i < p->seen.run.nnodes; i++)
		writes |= p->seen.node[i].changes_files && !p->seen.node[i].is_dependency;
	if (writes && !kind_set_has(p->allowed, kind) && !s->tally.kind[kind].effective)
		strvec_add(&out->untested, "a full disk (-faults +disk-full)");
}

/* Names the harsher form of a disk fault if only its milder form had an effect. A hunt injects it only on request. */
static void describe_harsher_forms(const struct fault_scope *s, struct hunt_scope *out)
{
	if (s->tally.kind[kind_named("fsync-error")].effective && !s->kept_failed_pages)
		strvec_add(&out->untested,
			   "a recovery that still sees the pages of a failed sync (-faults +fsync-error)");
	if (s->tally.kind[kind_named("disk-full")].effective && !s->stayed_full)
		strvec_add(&out->untested,
			   "a disk that stays full until the node frees space (-faults +disk-full:until=freed)");
}

static void describe_given(const struct fault_scope *s, const struct plan *given, struct hunt_scope *out)
{
	struct buf list = {0};

	for (size_t i = 0; s->given && i < given->n; i++)
		if (!s->given[i] && fault_spec_is_fault(&given->v[i].spec))
			add_item(&list, given->v[i].spec.id);
	if (list.len) {
		buf_adds(&list, " of -fault or -plan (no effect in any run; check the trigger and the target)");
		add_blocked(out, list.data);
	}
	buf_clear(&list);
}

static void add_links(struct strvec *to, const struct profile *p, uint64_t clients, const char *ending)
{
	struct buf list = {0};

	if (clients)
		buf_adds(&list, "the links between the nodes and ");
	for (uint64_t left = clients; left; left &= left - 1)
		buf_addf(&list, "%s%s", left == clients ? "" : ", ", p->seen.node[__builtin_ctzll(left)].name);
	add_phrase(to, &list, ending);
}

/*
 * Says which links to clients were tested. This comes early in the summary, because bugs of retries and timeouts show
 * only on these links.
 */
static void describe_clients(const struct fault_scope *s, const struct profile *p, struct hunt_scope *out)
{
	add_links(&out->tested, p, s->hit_clients, " (-faults exempt=NAME spares a client)");
	add_links(&out->untested, p, (p->clients | p->other_clients) & ~s->hit_clients,
		  " (no fault on these links has had an effect)");
	if (p->spares_clients)
		strvec_add(&out->untested, "the links between the nodes and the clients that are exempt");
}

static void describe_dependencies(const struct profile *p, struct hunt_scope *out)
{
	struct buf list = {0};

	for (size_t i = 0; i < p->seen.run.nnodes; i++)
		if (p->seen.node[i].is_dependency)
			buf_addf(&list, "%s%s",
				 list.len ? ", " : "disk faults, clocks, threads and start-up of dependencies: ",
				 p->seen.node[i].name);
	add_phrase(&out->untested, &list, "");
}

/*
 * Lists "requests" in the summary as not tested if no client has sent one. It does not if any node sends packets,
 * because that node may be a client too.
 */
static void describe_requests(const struct profile *p, struct hunt_scope *out)
{
	bool is_idle = p->seen.run.lacks_requests;

	for (size_t i = 1; i < p->seen.run.nnodes; i++)
		is_idle &= !p->seen.node[i].sends;
	if (is_idle)
		add_blocked(out, "requests (no client has sent one to a server; add a workload)");
}

void fault_scope_left_out(const struct fault_config *options, bool also_excluded, struct buf *list)
{
	struct fault_config usual = {.by_default = true};
	kind_set given = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		usual.kind[kind].off = options->kind[kind].off && !also_excluded;
	plan_each(entry, &options->plan)
		given |= kind_bit((unsigned)(entry->spec.kind - fault_kinds));
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (!kind_set_has(given, kind) && profile_kind_weight(&usual, kind) > 0 &&
		    profile_kind_weight(options, kind) == 0)
			add_item(list, fault_kinds[kind].name);
}

static void describe_left_out(const struct fault_config *options, struct hunt_scope *out)
{
	struct buf list = {0};

	if (fault_config_empty(options))
		buf_adds(&list, "faults");
	else
		fault_scope_left_out(options, true, &list);
	add_phrase(&out->untested, &list, " (left out by the options)");
}

void fault_scope_describe(const struct fault_scope *s, const struct profile *p, const struct run_options *o,
			  struct hunt_scope *out)
{
	/* A preset does not show which kinds it lacks, so the summary lists those early. */
	const bool by_preset = o->faults.preset != LEVEL_NONE && !o->faults.by_default && p->seen.run.nnodes > 1;

	describe_tested(s, out);
	describe_requests(p, out);
	if (by_preset)
		describe_left_out(&o->faults, out);
	describe_clients(s, p, out);
	describe_dependencies(p, out);
	describe_given(s, &o->faults.plan, out);
	if (p->seen.run.nnodes <= 1 && !o->faults.plan.driver) {
		add_blocked(out, "faults (no process became a node; name servers with SIMRUN_NODE=NAME)");
		return;
	}
	if (p->seen.run.last_ns == p->seen.run.first_ns) {
		add_blocked(out, "faults (no program reported setup-complete)");
		return;
	}
	describe_kinds(s, p, o, out);
	describe_optional(s, p, bad_disks, out);
	describe_full_disk(s, p, out);
	describe_harsher_forms(s, out);
	describe_optional(s, p, shortages, out);
	if (!by_preset)
		describe_left_out(&o->faults, out);
	if (!o->faults.plan.driver)
		strvec_add(&out->untested, "faults of the driver (-faults driver)");
	if (p->seen.run.nnodes == OBSERVED_NODES_MAX)
		strvec_add(&out->untested, "nodes after the first 63");
}
