#include "search/explain/finds/own_syncs.h"

#include "base/parse/prefix.h"
#include "search/explain/finds/find_sites.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* Returns whether either pattern matches the other as a path. `flags` are further ones for matching `lost`. */
static bool patterns_overlap(const char *rule, const char *lost, int flags)
{
	if (!strchr(lost, '/')) /* such a pattern names a file in any directory */
		rule = basename(rule);
	rule = text_after(rule, "./") ?: rule;
	lost = text_after(lost, "./") ?: lost;
	return !fnmatch(rule, lost, FNM_PATHNAME | flags) || !fnmatch(lost, rule, FNM_PATHNAME);
}

/*
 * Returns whether the rule syncs the lost operation, or the contents of its file. With `is_for_posix`, a rule for the
 * name of that file or of a directory above it counts too. Real file systems sync those names with the file, so there
 * such a rule is for another file.
 */
static bool protects(const struct disk_selector *rule, const struct disk_selector *lost, bool is_for_posix)
{
	if (rule->action == DISK_CREATES && is_for_posix)
		return patterns_overlap(rule->pattern, lost->pattern, FNM_LEADING_DIR);
	return (rule->action == lost->action || rule->action == DISK_WRITES || rule->action == DISK_RESIZES) &&
	       patterns_overlap(rule->pattern, lost->pattern, 0);
}

/* Returns the rule as the places of a cause name it. */
static const char *place_of(const char *rule)
{
	return text_after(rule, DURABLE_AT_RESTART) ?: rule;
}

static bool is_own_rule(const struct cause *cause, const char *text, const struct plan *plan)
{
	const bool is_for_posix = cause->needs_posix || !strvec_has(&cause->places, place_of(text));
	struct disk_selectors rule = {0};
	bool is_own = false;

	if (disk_selectors_add_rule(&rule, text, &(struct err){0}) < 0)
		return false;
	plan_each(entry, plan) {
		struct disk_selectors lost = sites_lost_by(entry);

		for (size_t i = 0; i < lost.n; i++)
			is_own |= protects(&rule.v[0], &lost.v[i], is_for_posix);
		disk_selectors_clear(&lost);
	}
	disk_selectors_clear(&rule);
	return is_own;
}

static void keep_own_rules(struct cause *cause, const struct plan *plan)
{
	const json_t *rules = json_object_get(cause->remedy, "durable");
	json_t *own = json_array();
	struct strvec places = {0};
	struct buf key = {0};

	for (size_t i = 0; i < json_array_size(rules); i++) {
		const char *rule = json_string_value(json_array_get(rules, i)) ?: "";

		if (!is_own_rule(cause, rule, plan))
			continue;
		json_array_append(own, json_array_get(rules, i));
		if (strvec_has(&cause->places, place_of(rule))) {
			buf_addf(&key, "%s %s", places.n ? "" : "durable", place_of(rule));
			strvec_add(&places, place_of(rule));
		}
	}
	if (places.n && json_array_size(own) < json_array_size(rules)) {
		json_decref(cause->remedy);
		cause->remedy = json_pack("{s:O}", "durable", own);
		strvec_clear(&cause->places);
		cause->places = places;
		free(cause->key);
		cause->key = key.data;
	} else {
		strvec_clear(&places);
		buf_clear(&key);
	}
	json_decref(own);
}

void own_syncs_keep(struct causes *causes, const struct plan *plan)
{
	for (size_t i = 0; i < causes->n; i++)
		keep_own_rules(&causes->v[i], plan);
}
