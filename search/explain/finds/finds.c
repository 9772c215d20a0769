#include "search/explain/finds/finds.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "run/result.h"
#include "search/hunt/hunt.h"
#include "search/explain/finds/signature.h"
#include "store/pin/pin.h"
#include "store/pin/recorded_failure.h"
#include "symptom/anomalies.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

struct find *finds_append(struct finds *f, struct find *find)
{
	f->v = array_grow(f->v, f->n + 1, sizeof(struct find *));
	return f->v[f->n++] = find;
}

size_t finds_failures(const struct finds *f)
{
	size_t n = 0;

	for (size_t i = 0; i < f->n; i++)
		n += find_fails_command(f->v[i]);
	return n;
}

struct find *finds_of_group(const struct finds *f, size_t group)
{
	struct find *first = NULL;

	for (size_t i = 0; i < f->n; i++)
		if (find_has_group(f->v[i], group) &&
		    (!first || (find_is_accepted(first) && !find_is_accepted(f->v[i]))))
			first = f->v[i];
	return first;
}

bool finds_are_one(const struct find *earlier, const struct find *later)
{
	if (earlier->pin || later->pin)
		return earlier->pin && later->pin && !strcmp(earlier->pin, later->pin);
	return (!earlier->tolerated || later->tolerated) &&
	       signature_compare(signature(earlier), signature(later)) != LIKENESS_DIFFERENT;
}

/* Returns whether the pin accepts the find, whose run had the options `cfg`. */
static bool accepts(const struct find *pin, const struct find *find, const struct run_config *cfg)
{
	struct signature later = signature(find);

	later.cfg = cfg;
	return !map_get(&pin->refused, find->index + 1) && signature_compare(signature(pin), later) == LIKENESS_SAME;
}

struct find *finds_alike(const struct finds *f, const struct find *other, const struct run_config *cfg)
{
	for (int same_symptom = 1; same_symptom >= 0; same_symptom--)
		for (size_t i = 0; i < f->n; i++)
			if (find_shares_symptom(f->v[i], other) == same_symptom &&
			    (f->v[i]->pin ? accepts(f->v[i], other, cfg) : finds_are_one(f->v[i], other)))
				return f->v[i];
	return NULL;
}

const struct find *finds_accepting_pin(const struct finds *pins, const struct find *find, const struct run_config *cfg)
{
	struct signature later = signature(find);

	later.cfg = cfg;
	for (size_t i = 0; i < pins->n; i++) {
		const struct find *pin = pins->v[i];
		/* Runs of a whole suite are not shrunk, so they show no cause. A pin without faults needs no more. */
		const bool needs_same = find->record.shrunk || find_needed_faults(pin);
		struct signature pinned = signature(pin);

		pinned.other_keys = NULL; /* the pin does not say at which assertions its other tests fail */
		if (pin->pinned.symptom &&
		    signature_compare(pinned, later) >= (needs_same ? LIKENESS_SAME : LIKENESS_PROBABLE))
			return pin;
	}
	return NULL;
}

const struct find *finds_pin_of_other_anomaly(const struct finds *f, const struct failure *failure)
{
	const struct find *other = nullptr;

	for (size_t i = 0; i < f->n; i++) {
		const struct find *pin = f->v[i];

		if (!pin->pin || !signature_has_symptom(signature(pin), failure))
			continue;
		if (anomalies_include(&pin->pinned, failure))
			return nullptr;
		other = other ?: pin;
	}
	return other;
}

/* ---- the finds of shards ---- */

static void add_own_group(const struct finds *f, struct find *find, const struct run_result *res)
{
	for (size_t g = 0; g < f->groups.n; g++) {
		const struct failure *first = &f->groups.v[g].failure;

		if (failure_shown_by(first, res) &&
		    (!first->symptom || failure_same_symptom(first, &find->record.failure)))
			find_add_group(find, g);
	}
}

void finds_merge(struct finds *f, struct find *find, const struct run_result *res)
{
	if (res)
		add_own_group(f, find, res);
	for (size_t i = 0; i < f->n; i++) {
		if (!finds_are_one(f->v[i], find))
			continue;
		if (!f->v[i]->avoided_by.len)
			buf_add(&f->v[i]->avoided_by, find->avoided_by.data, find->avoided_by.len);
		find_absorb(f->v[i], find);
		return;
	}
	finds_append(f, find);
}

/* ---- known finds ---- */

static int check_remedies(const struct causes *causes, const struct run_config *cfg, struct err *e)
{
	for (size_t i = 0; i < causes->n; i++) {
		struct run_config changed = *cfg;
		json_t *lists = remedy_apply(causes->v[i].remedy, &changed, e);

		if (!lists)
			return err_wrap(e, "causes[%zu]", i);
		json_decref(lists);
	}
	return 0;
}

/*
 * Returns a new known find for the pin file, and moves the subject's plan and causes into it. Until a run matches it,
 * the find shows the failure's text from the file.
 */
static struct find *take_pin(struct subject *s, const char *path)
{
	struct find *find = xnew(struct find);
	struct buf text = {0};

	recorded_failure_describe(s->failure, &text);
	*find = (struct find){.record = {.failure = {.node = xstrdup(""), .text = text.data},
					 .plan = s->plan,
					 .causes = s->rec.causes},
			      .pin = xstrdup(path),
			      .pinned = recorded_failure_load(s->failure)};
	find->pinned_tests = json_incref(json_object_get(s->failure, RECORDED_OTHER_TESTS));
	find->pinned_switches = json_incref(s->o.cfg.switches);
	s->plan = (struct plan){0};
	s->rec.causes = (struct causes){0};
	find_explain(find);
	return find;
}

static bool is_of_other_test(const struct subject *s, const char *test)
{
	const char *pinned = s->o.cfg.test;

	return test && pinned && strcmp(test, pinned) != 0;
}

/*
 * Returns whether the pin is of an invalid history, but does not say which anomaly that had. It can then accept
 * nothing. If `warns`, this prints what to do.
 */
static bool lacks_anomalies(const struct subject *s, const char *path, bool warns)
{
	struct failure pinned = recorded_failure_load(s->failure);
	const bool lacks = anomalies_are_unknown(&pinned);
	char *warning = xasprintf(
		"%s accepts nothing, because it does not say which anomaly its history had; pin the bug again", path);

	if (lacks && warns)
		printable_error(warning);
	free(warning);
	failure_clear(&pinned);
	return lacks;
}

int finds_read_pin(struct finds *f, const char *path, const char *test, struct err *e)
{
	struct subject s = {0};
	int rc;

	run_options_init(&s.o);
	rc = pin_read(&s, path, PIN_TO_COMPARE, e);
	if (rc == 0 && !s.failure)
		rc = err_set(e, 0, "%s: the pinned run did not fail, so there is nothing to accept", path);
	if (rc == 0 && check_remedies(&s.rec.causes, &s.o.cfg, e) < 0)
		rc = err_wrap(e, "%s", path);
	if (!test) /* to a hunt of a whole program, all failures of one test are one symptom */
		json_object_del(s.failure, "assertion");
	if (rc == 0 && !is_of_other_test(&s, test) && !lacks_anomalies(&s, path, !test))
		finds_append(f, take_pin(&s, path));
	subject_clear(&s);
	return rc;
}

static int is_pin_name(const struct dirent *entry)
{
	const char *suffix = strrchr(entry->d_name, '.');

	return entry->d_name[0] != '.' && suffix && !strcmp(suffix, ".json") &&
	       strcmp(entry->d_name, "simrun.json") != 0;
}

/*
 * Orders directory entries by the bytes of their names. The locale must not matter, because the order decides which of
 * two equal pins a run counts for.
 */
static int by_name(const struct dirent **a, const struct dirent **b)
{
	return strcmp((*a)->d_name, (*b)->d_name);
}

int finds_read_known(struct finds *f, const char *dir, const char *test, struct err *e)
{
	struct dirent **names;
	const int n = scandir(dir, &names, is_pin_name, by_name);
	int rc = 0;

	if (n < 0)
		return err_set(e, errno, "cannot read the directory '%s'", dir);
	for (int i = 0; i < n; i++) {
		char *path = xasprintf("%s%s%s", dir, dir[strlen(dir) - 1] == '/' ? "" : "/", names[i]->d_name);

		if (rc == 0)
			rc = finds_read_pin(f, path, test, e);
		free(path);
		free(names[i]);
	}
	free(names);
	return rc;
}

bool finds_know(const struct finds *f, const struct run_result *res)
{
	struct failures all = failures_of(res);
	bool knows = verdict_status(res->cls) == STATUS_FAIL && all.n;

	for (size_t i = 0; knows && i < all.n; i++) {
		knows = false;
		for (size_t k = 0; k < f->n; k++)
			knows |= f->v[k]->pin && signature_has_symptom(signature(f->v[k]), &all.v[i]) &&
				 anomalies_include(&f->v[k]->pinned, &all.v[i]);
	}
	failures_clear(&all);
	return knows;
}

void finds_clear(struct finds *f)
{
	for (size_t i = 0; i < f->n; i++)
		find_free(f->v[i]);
	free(f->v);
	groups_clear(&f->groups);
}
