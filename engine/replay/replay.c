#include "engine/replay/replay.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "engine/engine.h"
#include "judge/history.h"
#include "report/find/describe.h"
#include "report/page/run_page.h"
#include "report/replay_compare.h"
#include "run/result.h"
#include "run/result/conversation/compare.h"
#include "store/migrate/load.h"
#include "store/pack/folder.h"
#include "symptom/symptom.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/*
 * The subdirectory of a run directory for the files of a replay that differs from the recorded run. They must not
 * replace the recorded files.
 */
#define REPLAY_DIR "replay"

struct replay {
	struct rundir_record rec;
	char *dir;   /* the absolute path of the run directory */
	char *aside; /* the path of REPLAY_DIR in the run directory */
	struct replay_comparison compared;
	bool own_trace;   /* the trace goes to REPLAY_DIR */
	bool ended;       /* the run ended by itself, and was not stopped by -until */
	bool as_recorded; /* the replay matched the recorded run, so the report has already shown its cause */
	bool keeps_page;  /* the stars of its page are the only evidence of secrets that are no longer known */
	const char *name; /* the run directory as the user named it */
	struct engine en;
};

/* Removes the files that an earlier replay left in REPLAY_DIR, except for the trace, which may be open. */
static void clear_replay_dir(const char *path)
{
	int dir = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	if (dir < 0)
		return;
	unlinkat(dir, "history.jsonl", 0);
	unlinkat(dir, "timeline.html", 0);
	close(dir);
}

/*
 * Copies the stored result of comparing the run's messages with a run without faults into the replay's messages,
 * `lines`.
 */
static void keep_comparison(const char *dir, struct buf *lines)
{
	json_t *earlier = conversation_load(AT_FDCWD, dir, NULL);
	json_t *events = json_array_size(earlier) ? conversation_parse(lines, "all") : NULL;

	if (conversation_keep_comparison(events, earlier))
		conversation_replace(lines, events);
	json_decref(events);
	json_decref(earlier);
}

/*
 * Stores the replay's trace, history and conversation. If the replay differs from the recorded run, the trace and the
 * history go to REPLAY_DIR, and the conversation is not stored.
 */
static void store(struct replay *rp, struct trial *o)
{
	const char *aside = rp->aside;
	struct buf *notes = rp->compared.differs ? &o->res.details : &rp->compared.notes;
	char *from = xasprintf("%s/trace.jsonl", aside), *to = xasprintf("%s/trace.jsonl", rp->dir);
	/* The plain text that replay -tls-text shows is not stored, so that it cannot reach a later archive. */
	const bool may_store =
		o->as_recorded && !rp->keeps_page && !rp->en.o->given[offsetof(struct run_config, tls_text)];
	bool in_place = o->as_recorded || !rp->rec.has_result;
	struct err e = {0};

	clear_replay_dir(aside);
	if (!rp->own_trace)
		unlink(from);
	else if (in_place && rename(from, to) < 0)
		buf_addf(notes, "cannot move %s to %s: %s\n", from, to, strerror(errno));
	if (!in_place && o->res.history.len)
		mkdir(aside, 0777);
	if (o->res.history.len && rundir_add_history(in_place ? rp->dir : aside, &o->res, &e) < 0)
		buf_addf(notes, "no history: %s\n", e.msg);
	if (o->as_recorded && o->res.conversation.len)
		keep_comparison(rp->dir, &o->res.conversation);
	if (may_store && o->res.conversation.len && run_page_add_conversation(rp->dir, rp->name, &o->res, &e) < 0)
		buf_addf(notes, "the conversation is not stored: %s\n", e.msg);
	if (rmdir(aside) < 0 && errno == ENOTEMPTY && !in_place)
		buf_addf(notes, "the files of this replay are in %s; those of the recorded run are unchanged\n", aside);
	free(from);
	free(to);
}

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct replay *rp = ctx;

	return seeds_next(&rp->en.o->seeds, &t->cfg.seed) ? SOURCE_TRIAL : SOURCE_END;
}

/* Keeps a failure unclear if 0.9.0 recorded that it could not see whether the script had waited for the node. */
static void keep_unseen_wait(const struct replay *rp, struct trial *t)
{
	json_t *recorded = stored_load(AT_FDCWD, rp->dir, STORED_RESULT);

	t->res.unseen_wait = json_is_true(json_object_get(recorded, "unseen_wait")) && t->res.hash == rp->rec.hash;
	json_decref(recorded);
}

static void result(void *ctx, struct trial *t)
{
	struct replay *rp = ctx;

	/* A replay needs no more evidence than the recorded run did. */
	if (!rp->rec.no_evidence)
		*t->res.no_evidence = 0;
	if (t->cfg.failed_exit)
		keep_unseen_wait(rp, t);
	rp->ended = !t->res.stopped && !t->cfg.gdb; /* under gdb, the run may have continued past the stop */
	judge_page(t->cfg.scenario, &t->res);
	replay_compare(&rp->compared, rp->dir, &rp->rec, folder_inputs(), t);
	rp->as_recorded = t->as_recorded;
	t->members = json_incref(rp->compared.members);
	folder_replay_command(&t->command, rp->name);
	store(rp, t);
}

/* Prints the causes that were recorded when the run was shrunk. They hold only for the recorded run. */
static void print_causes(const struct replay *rp)
{
	struct buf text = {0};

	find_causes_text(&rp->rec.causes, &text);
	if (text.len)
		fprintf(stderr, "recorded when the run was shrunk:\n%s", text.data);
	buf_clear(&text);
}

static void print_notes(const struct replay *rp, const struct run_config *cfg)
{
	if (rp->ended && cfg->until_event)
		fprintf(stderr, "simrun: -until: no line of the trace or of output matches '%s'\n", cfg->until_event);
	else if (rp->ended && cfg->until_ns)
		fprintf(stderr, "simrun: -until: the run ended before that time\n");
	if (rp->compared.notes.len) {
		FILE *text = printable_stream(stderr);

		fwrite(rp->compared.notes.data, 1, rp->compared.notes.len, text);
		fclose(text);
	}
	if (rp->ended && !rp->compared.inputs_changed && !rp->as_recorded)
		print_causes(rp);
	if (!rp->rec.has_result)
		fprintf(stderr, "simrun: %s has no recorded result to compare with\n", rp->name);
}

/*
 * Returns whether the recorded list of busy-wait sites is complete for this replay. It may not be if the inputs have
 * changed, if the run was cut short just before it found a site, or if this is another machine, which may generate code
 * at other addresses.
 */
static bool has_all_sites(const struct rundir_record *rec, const struct inputs_state *inputs)
{
	for (size_t i = 0; inputs->machine.len && i < rec->sites.n; i++)
		if (rec->sites.v[i].generated)
			return false;
	return inputs->as_recorded && rec->has_result && !rec->at_wall_limit &&
	       strcmp(rec->cls, verdict_class_name(CLASS_LIMIT)) != 0;
}

static int replay(struct replay *rp, struct run_options *o)
{
	json_t *causes = causes_json(&rp->rec.causes);
	int refusal = 0, status;

	if (engine_open(&rp->en, o, REPORT_RUN) == 0 && !(refusal = folder_enter(rp->name, o, &rp->rec))) {
		if (o->cfg.gdb)
			replay_warn_of_changes(rp->dir, &o->cfg);
		rp->en.tally.total = 1;
		rp->en.tally.ignores_gaps = true;
		rp->en.tally.needs_match = o->cfg.until_output;
		o->cfg.causes = causes;
		o->cfg.sites_complete = has_all_sites(&rp->rec, folder_inputs());
		engine_run(&rp->en, &(struct source){.ctx = rp, .count = 1, .next = next, .result = result});
	}
	status = engine_close(&rp->en);
	o->cfg.causes = NULL;
	json_decref(causes);
	sweep_reraise(rp->en.tally.signal);
	if (rp->compared.differs)
		return STATUS_UNREPEATABLE; /* whatever the run's own verdict */
	if (rp->en.tally.done)
		print_notes(rp, &o->cfg);
	return refusal ? refusal : status;
}

/*
 * Returns whether the node named by -gdb is the one whose death is the run's first symptom. A gdb session then starts
 * in the thread that ended the node, which is more exact than stopping at that time.
 */
static bool debugs_dead_node(const struct replay *rp, const char *gdb)
{
	char *node = xstrndup(gdb, strcspn(gdb, ":"));
	json_t *result = stored_load(AT_FDCWD, rp->dir, STORED_RESULT);
	const json_t *symptom = json_array_get(json_object_get(result, "symptoms"), 0);
	const bool dead = json_object_get(symptom, "ended_ns") && !strcmp(json_text_at(symptom, "node"), node) &&
			  !json_object_get(json_object_get(result, "postmortem"), "leftover");

	json_decref(result);
	free(node);
	return dead;
}

int replay_run(const char *word, struct run_options *o)
{
	char *name = rundir_find(word), *trace = NULL;
	struct replay rp = {.name = name};
	const enum trace_level level = MAX(o->cfg.trace, TRACE_EVENTS);
	struct err e = {0};
	int status = STATUS_HARNESS;

	if (o->cfg.trace == TRACE_OFF) /* the report needs a trace for its last lines, even if none is stored */
		o->trace_path = "/dev/null";
	rp.own_trace = !o->trace_path;
	if (rundir_load(name, o, &rp.rec, &e) < 0) {
		printable_error(e.msg);
	} else {
		rp.keeps_page = folder_check_secrets(name, &(struct err){}) < 0;
		rp.dir = realpath(name, NULL);
		rp.aside = xasprintf("%s/" REPLAY_DIR, rp.dir);
		if (rp.own_trace) {
			mkdir(rp.aside, 0777); /* if this fails, so does opening the trace, with the reason */
			o->trace_path = trace = xasprintf("%s/trace.jsonl", rp.aside);
		}
		o->cfg.trace = level;
		o->cfg.conversation = o->messages ? CONVERSATION_WHOLE : 0;
		if (o->cfg.gdb && !o->cfg.until_ns && !o->cfg.until_event && !debugs_dead_node(&rp, o->cfg.gdb))
			o->cfg.until_ns = rp.rec.early_failure_ns;
		if (o->cfg.gdb) /* a gdb session may take any amount of time */
			o->cfg.timeout_s = (int64_t)100 * 366 * 86400;
		status = replay(&rp, o);
	}
	rundir_record_clear(&rp.rec);
	replay_comparison_clear(&rp.compared);
	free(rp.aside);
	free(rp.dir);
	free(trace);
	free(name);
	return status;
}
