#include "search/hunt/memory/memory.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "engine/engine.h"
#include "masking/of_run.h"
#include "masking/placeholders.h"
#include "run/config/hidden.h"
#include "run/config/paths.h"
#include "search/hunt/context.h"
#include "search/hunt/memory/upkeep.h"
#include "trial/reproduce.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#define DEFAULT_CORPUS RUNDIR_PARENT "/corpus"

enum { SAVE_MS = 2000, SAVE_COST_FACTOR = 200, LOCK_TRIES = 100, LOCK_WAIT_US = 10000 };
enum { CORPUS_BYTES_MAX = 64 << 20, TRIM_EVERY_RUNS = 1024 };

static const char ledger_record[] = "tried";

static void choose_seed(struct memory *m, int error, uint64_t *seed)
{
	error = error ?: upkeep_claim_seed(&m->corpus, seed);
	if (error)
		*seed = 1 + mix_word((uint64_t)sweep_now_ms(), (uint64_t)getpid()) % SEED_LIMIT;
	buf_addf(&m->opening, "this search has seed %" PRIu64, *seed);
	if (error)
		buf_addf(&m->opening, ", and the next cannot continue it (%s: %s); give -corpus a writable directory",
			 m->root, strerror(error));
	else if (*seed > 1)
		buf_addf(&m->opening, ", and continues those in %s", m->root);
	else
		buf_adds(&m->opening, " for its random choices (-seed sets it)");
}

/*
 * Sets *out to the text that identifies the command's corpus. Its secrets are replaced unless `has_secrets`: they may
 * differ in each job, and the directory's name must not reveal them. Releases up to 0.6.0 kept them.
 */
static void add_command(const struct run_options *o, bool has_secrets, struct buf *out)
{
	buf_reset(out);
	repro_arguments(out, o);
	if (!has_secrets)
		secrets_replace_in_command(out);
	if (o->cfg.test)
		buf_addf(out, " # %s", o->cfg.test);
	else if (o->shard.of == SHARD_OF_TESTS) /* a suite has its own seeds */
		buf_adds(out, " #");
}

int memory_open(struct memory *m, struct hunt_options *o, const char *shared, uint64_t *seed, struct err *e)
{
	const bool is_whole = !o->watcher && !o->run.shard.count;
	const bool has_seed = o->run.seeds_given || o->run.faults.plan.has_seed;
	const char *named = o->corpus ?: shared;
	struct buf command = {0};
	struct err why = {0};
	int rc;

	if (!named && (!is_whole || has_seed || o->run.max_runs))
		return 0;
	m->root = xstrdup(named ?: DEFAULT_CORPUS);
	make_directories(m->root);
	/* Guests must not see the corpus, because it grows while they run. */
	if (o->corpus && !hide_path(&o->run.hidden, o->corpus, e))
		return err_wrap(e, "-corpus");
	add_command(&o->run, true, &command);
	if (!corpus_exists(m->root, command.data))
		add_command(&o->run, false, &command);
	rc = corpus_open(&m->corpus, m->root, command.data, named ? e : &why);
	buf_clear(&command);
	if (rc < 0 && named)
		return -1;
	secrets_add_run(&m->secrets, &o->run.cfg);
	m->corpus.secrets = &m->secrets;
	m->corpus.tried = is_whole ? &m->tried : NULL;
	if (rc < 0)
		corpus_close(&m->corpus);
	if (is_whole && !has_seed)
		choose_seed(m, why.code, seed);
	return 0;
}

/* ---- the ledger ---- */

static void collect(void *records, const char *kind, json_t *record)
{
	json_array_append(records, record);
}

static void merge(struct memory *m, const json_t *record)
{
	const json_t *counts = json_object_get(record, "counts");

	m->total.runs = MAX(m->total.runs, (uint64_t)json_count_at(record, "runs"));
	m->total.hunts = MAX(m->total.hunts, (uint64_t)json_count_at(record, "hunts"));
	for (size_t i = 0; i + 1 < json_array_size(counts); i += 2)
		tried_raise(&m->tried, (uint64_t)json_integer_value(json_array_get(counts, i)),
			    (uint64_t)json_integer_value(json_array_get(counts, i + 1)));
}

static json_t *ledger_json(const struct memory *m)
{
	json_t *counts = json_array();

	map_each(&m->tried.all, i) {
		json_array_append_new(counts, json_integer((json_int_t)m->tried.all.keys[i]));
		json_array_append_new(counts, json_integer((json_int_t)(uintptr_t)m->tried.all.vals[i]));
	}
	return json_pack("{s:I, s:I, s:o, s:o}", "runs", (json_int_t)m->total.runs, "hunts", (json_int_t)m->total.hunts,
			 "programs", programs_json(&m->programs), "counts", counts);
}

/*
 * Stores in the corpus what all hunts of these programs have tried, now including this hunt's `done` runs, and removes
 * the previous such record. Every number in it only grows while the programs stay the same, so records merge by their
 * maxima. If kill -9 leaves two of them, or a stopped hunt keeps the lock, the total is at worst too low.
 */
static void save(struct memory *m, uint64_t done)
{
	const int64_t began_ms = sweep_now_ms();
	const uint64_t added = m->ledger.added;
	json_t *records;

	m->changed = programs_changed_file(&m->programs);
	m->counts = !m->changed;
	if (m->changed)
		return;
	for (int i = 0; i < LOCK_TRIES && flock(m->ledger.dir, LOCK_EX | LOCK_NB) < 0 && errno == EWOULDBLOCK; i++)
		usleep(LOCK_WAIT_US);
	map_clear(&m->ledger.known);
	corpus_load(&m->ledger, collect, records = json_array());
	for (size_t i = 0; i < json_array_size(records); i++)
		if (programs_match(&m->programs, json_object_get(json_array_get(records, i), "programs"),
				   !m->saved.hunts))
			merge(m, json_array_get(records, i));
	ENSURE(done >= m->saved.runs);
	m->total = (struct totals){m->total.runs + done - m->saved.runs, m->total.hunts + 1 - m->saved.hunts};
	m->saved = (struct totals){done, 1};
	corpus_add(&m->ledger, ledger_record, ledger_json(m));
	for (size_t i = 0; m->ledger.added > added && i < json_array_size(records); i++)
		corpus_remove(&m->ledger, json_array_get(records, i));
	flock(m->ledger.dir, LOCK_UN);
	json_decref(records);
	m->corpus.error = m->corpus.error ?: m->ledger.error;
	m->save_ms = began_ms + MAX((sweep_now_ms() - began_ms) * SAVE_COST_FACTOR, (int64_t)SAVE_MS);
}

void memory_begin(struct memory *m, const struct run_options *o, struct trial *first)
{
	ENSURE(!m->ledger.path);
	if (!m->corpus.tried || !corpus_open_beside(&m->ledger, &m->corpus, ledger_record) ||
	    !programs_open(&m->programs, o, first))
		return;
	save(m, 0);
	m->tried.earlier_runs = m->total.runs;
	map_each(&m->tried.all, i)
		map_put(&m->tried.earlier, m->tried.all.keys[i], m->tried.all.vals[i]);
}

void memory_add_run(struct memory *m, const struct run_result *res, uint64_t done)
{
	if (m->counts)
		programs_add_run(&m->programs, res);
	if (m->counts && sweep_now_ms() >= m->save_ms)
		save(m, done);
	if (m->corpus.tried && done % TRIM_EVERY_RUNS == TRIM_EVERY_RUNS - 1)
		upkeep_trim(m->root, CORPUS_BYTES_MAX);
}

void memory_conclude(struct memory *m, uint64_t done, struct buf *out)
{
	if (m->counts)
		save(m, done);
	if (out && m->counts)
		buf_addf(out, "total since the programs last changed: %" PRIu64 " run%s in %" PRIu64 " hunt%s\n",
			 m->total.runs, m->total.runs == 1 ? "" : "s", m->total.hunts, m->total.hunts == 1 ? "" : "s");
}

void memory_close(struct memory *m)
{
	if (m->corpus.tried)
		upkeep_trim(m->root, CORPUS_BYTES_MAX);
	corpus_close(&m->corpus);
	corpus_close(&m->ledger);
	programs_clear(&m->programs);
	secrets_clear(&m->secrets);
	map_clear(&m->tried.all);
	map_clear(&m->tried.earlier);
	buf_clear(&m->opening);
	free(m->root);
}
