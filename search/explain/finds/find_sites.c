#include "search/explain/finds/find_sites.h"

#include "base/parse/json_get.h"
#include "base/mem.h"
#include "base/strvec.h"
#include "run/config/plan/message_log.h"
#include "search/explain/shrink/losses.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

enum site_type { SITE_MESSAGE, SITE_FILE, SITE_LOST_FILE, SITE_ACTION, SITE_TYPES };

struct fault_site {
	enum site_type type;
	const char *text; /* a regular expression, a glob, a path or the name of an action; NULL: there is no site */
	const char *node; /* the node that sends the message or writes the file; may be NULL */
};

/* ---- words ---- */

/*
 * Returns the words of the message pattern or file name that a fault names, for comparing two faults. It leaves out
 * directories, words with digits and the node's name. An expression with alternatives gives no words, because its
 * messages need not share any.
 */
static struct strvec words_of(struct fault_site site)
{
	const char *slash = site.type == SITE_MESSAGE ? NULL : strrchr(site.text, '/');
	const char *at = strchr(site.text, '|') ? "" : slash ? slash + 1 : site.text;
	const size_t name = site.node ? strlen(site.node) : 0;
	struct strvec words = {0};

	while (*at) {
		size_t n = 0;

		while (isalnum((unsigned char)at[n]))
			n++;
		if (name && !strncmp(at, site.node, name) && !isalnum((unsigned char)at[name]))
			n = name;
		else if (n && strcspn(at, "0123456789") >= n)
			strvec_addf(&words, "%.*s", (int)n, at);
		else if (!n)
			n = *at == '[' ? strcspn(at, "]") : *at == '\\' && at[1] ? 2 : 1;
		at += n;
	}
	return words;
}

static bool has_all(const struct strvec *words, const struct strvec *wanted)
{
	for (size_t i = 0; i < wanted->n; i++)
		if (!strvec_has(words, wanted->v[i]))
			return false;
	return true;
}

/*
 * Returns whether the glob matches the file's name, ignoring directories. Words alone would miss that, because a
 * wildcard may stand for a part of a word, as in tmp*.
 */
static bool covers_file(struct fault_site glob, struct fault_site file)
{
	return glob.type != SITE_MESSAGE && !fnmatch(basename(glob.text), basename(file.text), 0);
}

/*
 * Appends the words of an HTTP request's method and path, in their order. Returns false unless the site's expression
 * shows where the path ends, as the expressions of messages/words.h do.
 */
static bool add_route(struct fault_site site, struct buf *out)
{
	enum { SHORTEST = 3 }; /* message_words() leaves out shorter ones */
	struct strvec words;

	if (site.type != SITE_MESSAGE || !site.text ||
	    fnmatch("?(^)[A-Z][A-Z][A-Z]*@([* ]HTTP*|\\[ \\?\\])", site.text, FNM_EXTMATCH))
		return false;
	words = words_of(site);
	for (size_t i = 0; i < words.n && strcmp(words.v[i], "HTTP") != 0; i++)
		if (strlen(words.v[i]) >= SHORTEST)
			buf_addf(out, "%s ", words.v[i]);
	strvec_clear(&words);
	return out->len > 0;
}

static bool are_other_routes(struct fault_site a, struct fault_site b)
{
	struct buf x = {0}, y = {0};
	const bool differ = add_route(a, &x) && add_route(b, &y) && strcmp(x.data, y.data) != 0;

	buf_clear(&x);
	buf_clear(&y);
	return differ;
}

static bool is_same_site(struct fault_site a, struct fault_site b)
{
	struct strvec x, y;
	bool same;

	if (a.type != b.type || a.type == SITE_ACTION)
		return a.type == b.type && !strcmp(a.text, b.text);
	x = words_of(a);
	y = words_of(b);
	same = !are_other_routes(a, b) &&
	       (has_all(&x, &y) || has_all(&y, &x) || covers_file(a, b) || covers_file(b, a));
	strvec_clear(&x);
	strvec_clear(&y);
	return same;
}

/* ---- the sites of faults ---- */

static struct fault_site site_of(const struct plan_entry *entry)
{
	const struct fault_spec *f = &entry->spec;

	if (f->kind->flags & KIND_ACTION)
		return (struct fault_site){SITE_ACTION, fault_spec_text(f, "name"), NULL};
	if (f->trigger.request && !strcmp(f->trigger.text, DATA_ANY) && !f->path)
		return (struct fault_site){SITE_MESSAGE, f->trigger.request, f->on};
	if (f->trigger.type == TRIGGER_DATA && !f->path)
		return (struct fault_site){SITE_MESSAGE, f->trigger.text, f->on};
	return (struct fault_site){SITE_FILE, f->path, f->on ? f->on : plan_target(entry)};
}

bool sites_is_file_of(const struct plan_entry *entry, const char *path, const char *node)
{
	return entry->spec.path && is_same_site(site_of(entry), (struct fault_site){SITE_FILE, path, node});
}

/* Returns whether the fault affects its message or file, and does not merely use it as a trigger. */
static bool acts_on_site(const struct plan_entry *entry)
{
	const struct fault_site site = site_of(entry);

	if (!plan_mattered(entry) || !site.text)
		return false;
	if (site.type == SITE_MESSAGE)
		return entry->spec.kind->flags & KIND_MESSAGE;
	return (entry->spec.kind->flags & (KIND_CALL | KIND_ACTION)) || !fault_spec_by_call(&entry->spec);
}

struct disk_selectors sites_lost_by(const struct plan_entry *entry)
{
	const char *text = fault_kind_has(entry->spec.kind, "lose") ? fault_spec_text(&entry->spec, "lose") : NULL;
	struct disk_selectors lost = {0};

	if (text && plan_mattered(entry))
		disk_selectors_add_losses(&lost, text, &(struct err){0}); /* the plan has been checked */
	return lost;
}

/*
 * Returns whether the pinned plan has faults on the same type of thing as `site` (messages, files or lost files), but
 * none on this particular message or file.
 */
static bool is_foreign_site(const struct plan *pinned, struct fault_site site)
{
	size_t sites = 0, same = 0;

	plan_each(entry, pinned) {
		struct disk_selectors lost = sites_lost_by(entry);

		if (acts_on_site(entry) && site_of(entry).type == site.type) {
			sites++;
			same += is_same_site(site_of(entry), site);
		}
		for (size_t i = 0; site.type == SITE_LOST_FILE && i < lost.n; i++, sites++)
			same += is_same_site((struct fault_site){site.type, lost.v[i].pattern, plan_target(entry)},
					     site);
		disk_selectors_clear(&lost);
	}
	return sites && !same;
}

/* ---- two plans ---- */

bool sites_differ(const struct plan *pinned, const struct plan *plan)
{
	size_t sites[SITE_TYPES] = {0}, others[SITE_TYPES] = {0};

	plan_each(entry, plan) {
		const struct fault_site site = site_of(entry);
		struct disk_selectors lost = sites_lost_by(entry);

		if (acts_on_site(entry)) {
			sites[site.type]++;
			others[site.type] += is_foreign_site(pinned, site);
		}
		sites[SITE_LOST_FILE] += lost.n;
		for (size_t i = 0; i < lost.n; i++)
			others[SITE_LOST_FILE] += is_foreign_site(
				pinned, (struct fault_site){SITE_LOST_FILE, lost.v[i].pattern, plan_target(entry)});
		disk_selectors_clear(&lost);
	}
	for (size_t type = 0; type < SITE_TYPES; type++)
		if (sites[type] && others[type] == sites[type])
			return true;
	return false;
}

bool sites_lack_action(const struct plan *needed, const struct plan *plan)
{
	plan_each(action, needed) {
		bool lacks = site_of(action).type == SITE_ACTION && acts_on_site(action);

		plan_each(entry, plan)
			lacks = lacks && !(acts_on_site(entry) && is_same_site(site_of(action), site_of(entry)));
		if (lacks)
			return true;
	}
	return false;
}

static bool is_disk_error(const struct plan_entry *entry)
{
	return plan_mattered(entry) && fault_kind_fails_disk(entry->spec.kind);
}

/* Returns whether the two disk errors can hit the same syscall on the same file. */
static bool may_share_call(const struct plan_entry *a, const struct plan_entry *b)
{
	struct callset x, y;

	if (a->spec.path && b->spec.path && !is_same_site(site_of(a), site_of(b)))
		return false;
	if (callset_parse(a->spec.calls ?: a->spec.kind->calls, &x, &(struct err){}) < 0 ||
	    callset_parse(b->spec.calls ?: b->spec.kind->calls, &y, &(struct err){}) < 0)
		return true;
	return callsets_overlap(&x, &y);
}

bool sites_lack_disk_error(const struct plan *needed, const struct plan *plan)
{
	plan_each(error, needed) {
		bool lacks = is_disk_error(error);

		plan_each(entry, plan)
			lacks = lacks && !(is_disk_error(entry) && may_share_call(error, entry));
		if (lacks)
			return true;
	}
	return false;
}

bool sites_remove_others(const struct plan *pinned, struct plan *plan)
{
	const size_t before = plan->n;
	bool *keep = xnewn(bool, plan->n + 1);

	for (size_t i = 0; i < plan->n; i++)
		keep[i] = !acts_on_site(&plan->v[i]) || !is_foreign_site(pinned, site_of(&plan->v[i]));
	plan_keep(plan, keep);
	free(keep);
	return plan->n < before;
}

/*
 * Returns the last message up to `until_ns` that matches the fault's data=. Returns NULL if there is none, or if the
 * fault does not act on messages.
 */
static const struct sent_message *last_message(const struct plan_entry *entry, const struct buf *log, int64_t until_ns)
{
	const struct sent_message *last = NULL;
	regex_t regex;

	if (!acts_on_site(entry) || site_of(entry).type != SITE_MESSAGE ||
	    regcomp(&regex, entry->spec.trigger.text, REG_EXTENDED | REG_NOSUB))
		return NULL;
	for (const struct sent_message *m = NULL; (m = message_log_next(log, m)) && m->time_ns <= until_ns;)
		if (message_fits(m, &entry->spec.trigger, &regex))
			last = m;
	regfree(&regex);
	return last;
}

/*
 * Returns whether the message that fault `b` hit also matches fault `a`. Different HTTP routes do not count, because
 * the wildcards of a route also match the routes below it.
 */
static bool share_message(const struct plan_entry *a, const struct plan_entry *b, const struct buf *log)
{
	const struct sent_message *hit = last_message(b, log, b->outcome.first_ns);

	return hit && last_message(a, log, hit->time_ns) == hit && !are_other_routes(site_of(a), site_of(b));
}

void sites_add_same_messages(struct plan *pinned, const struct plan *plan, const struct buf *log)
{
	const size_t n = pinned->n;

	plan_each(entry, plan)
		for (size_t i = 0; i < n; i++)
			if (share_message(&pinned->v[i], entry, log))
				plan_append_copy(pinned, entry);
}

/*
 * Returns whether the lost operation is on a file that the pinned plan does not lose. It checks both the file's path at
 * the time of the operation and its path at the power loss.
 */
static bool is_of_other_file(const struct plan *pinned, const json_t *op)
{
	static const char *const members[] = {"name", "path"};

	for (size_t i = 0; i < ARRAY_LEN(members); i++) {
		const struct fault_site site = {SITE_LOST_FILE, json_text_at(op, members[i]), json_text_at(op, "node")};

		if (*site.text && !is_foreign_site(pinned, site))
			return false;
	}
	return *json_text_at(op, "path");
}

bool sites_lose_only_pinned_files(const struct plan *pinned, struct plan *plan, const struct buf *disks)
{
	json_t *losses = losses_parse(disks);
	bool spared = false;

	for (size_t i = json_array_size(losses); i--;)
		if (is_of_other_file(pinned, json_array_get(losses, i))) {
			json_array_remove(losses, i);
			spared = true;
		}
	plan_each(entry, plan)
		if (spared && is_plain_power_loss(&entry->spec))
			lose_as_before(&entry->spec, losses);
	json_decref(losses);
	return spared;
}

/*
 * Returns the plan's only fault that had an effect, or NULL if there are none or several. With `of_restarts`, only
 * restarts count.
 */
static const struct plan_entry *only_fault(const struct plan *plan, bool of_restarts)
{
	const struct plan_entry *only = NULL;

	plan_each(entry, plan) {
		if (!plan_mattered(entry) || (of_restarts && !fault_kind_has(entry->spec.kind, "downtime")))
			continue;
		if (only)
			return NULL;
		only = entry;
	}
	return only;
}

const struct plan_entry *sites_missed(const struct plan *pinned, const struct plan *plan)
{
	const struct plan_entry *only = only_fault(pinned, false);
	const struct fault_site site = only ? site_of(only) : (struct fault_site){};

	if (!site.text)
		return NULL;
	plan_each(entry, plan) {
		const struct fault_site other = site_of(entry);

		if (plan_mattered(entry) && other.text && is_same_site(site, other))
			return NULL;
	}
	return only;
}

static bool is_crash_at_file(const struct fault_spec *f)
{
	return fault_kind_has(f->kind, "downtime") && fault_spec_by_call(f) && f->path;
}

const struct plan_entry *sites_other_crash_point(const struct plan_entry *pinned, const struct plan *plan)
{
	const struct plan_entry *only = only_fault(plan, true);

	if (!only || !is_crash_at_file(&only->spec) || !is_crash_at_file(&pinned->spec))
		return NULL;
	return only->spec.after == pinned->spec.after && !is_same_site(site_of(pinned), site_of(only)) ? only : NULL;
}
