/* The finds of a hunt, or of the shards of one. triage.h decides which find a failed run belongs to. */
#ifndef SEARCH_EXPLAIN_FINDS_FINDS_H
#define SEARCH_EXPLAIN_FINDS_FINDS_H

#include "report/report_run.h"
#include "search/explain/finds/find.h"

/*
 * A list of finds, and the groups of failed runs by symptom. A group can have several finds, and a find several groups.
 */
struct finds {
	struct groups groups;
	struct find **v; /* in a hunt, the pins come first, and then the other finds in the order of discovery */
	size_t n;
};

/* Appends the find to the list, which takes ownership of it, and returns it. */
struct find *finds_append(struct finds *f, struct find *find);
/* Returns the number of finds that fail the command. */
size_t finds_failures(const struct finds *f);
/* Returns the first find with this group's symptom, or NULL. It prefers a find that is neither known nor tolerated. */
struct find *finds_of_group(const struct finds *f, size_t group);
/*
 * Returns whether two finds are listed as one: their signatures are not different, or one pin has accepted both. A
 * known or tolerated find never takes in one that fails the command.
 */
bool finds_are_one(const struct find *earlier, const struct find *later);
/*
 * Returns the first of the pins that accepts a failure which simrun flaky saw outside the test's own hunt, or NULL.
 * `cfg` has the options of the command.
 */
const struct find *finds_accepting_pin(const struct finds *pins, const struct find *find, const struct run_config *cfg);
/* Returns a pin with the failure's symptom if there are such pins, but none has its kinds of anomaly; otherwise NULL.
 */
const struct find *finds_pin_of_other_anomaly(const struct finds *f, const struct failure *failure);
/*
 * Returns the first find or pin that is the same failure as `other` (signature.h), or NULL. It prefers those that share
 * a symptom with it. `cfg` has the options of the run that `other` came from.
 */
struct find *finds_alike(const struct finds *f, const struct find *other, const struct run_config *cfg);
/*
 * Takes ownership of a shard's find, and either joins it to an earlier find with the same cause or appends it. `res` is
 * the result of its run, which f->groups has already counted. It is NULL for a pin that the shard has not matched.
 */
void finds_merge(struct finds *f, struct find *find, const struct run_result *res);
/*
 * Adds a known find for each pin file in the directory. Unless `test` is NULL, it leaves out those that name another
 * test. Returns 0, or -1 with *e.
 */
int finds_read_known(struct finds *f, const char *dir, const char *test, struct err *e);
/* Does the same for one pin file. */
int finds_read_pin(struct finds *f, const char *path, const char *test, struct err *e);
/* Returns whether each symptom of the failed run is that of one of the pins. Causes are not compared. */
bool finds_know(const struct finds *f, const struct run_result *res);
void finds_clear(struct finds *f);

/* Returns the find as a new object, in the form that -finds and the -json of simrun flaky write. */
json_t *find_public_json(const struct find *find);
enum find_status find_status_of(const struct find *find);
/* If the find is an unclear failure, says so in its entry of the summary. */
void find_mark_unclear(const struct find *find, struct document_find *entry);
/* Stores the output of the run without faults, which may be NULL, in each find that lacks it. */
void finds_set_usual_output(const struct finds *f, json_t *usual);
/* Adds the finds to the reporter's summary, and to the file of -finds, in the order of their rank. */
void finds_report(const struct finds *f, struct reporter *r);

#endif
