/* What searches ask of a fault, and how they change it. */
#include "base/mem.h"
#include "run/config/plan/crash_pairs.h"
#include "run/config/plan/fault_selector.h"
#include "run/config/fault_spec.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int index_of(const struct fault_kind *k, const char *setting)
{
	return fault_param_index(k, setting, strlen(setting));
}

bool fault_kind_has(const struct fault_kind *k, const char *setting)
{
	return index_of(k, setting) >= 0;
}

const char *fault_kind_duration(const struct fault_kind *k)
{
	if (fault_kind_has(k, "for"))
		return "for";
	return fault_kind_has(k, "downtime") ? "downtime" : NULL;
}

const char *fault_kind_whom(const struct fault_kind *k)
{
	if (fault_kind_has(k, "node"))
		return "node";
	if (fault_kind_has(k, "from"))
		return "nodes"; /* its links */
	return fault_kind_has(k, "groups") ? "groups" : NULL;
}

struct fault_spec fault_spec_of(const char *kind)
{
	const struct fault_spec f = {.kind = fault_kind_find(kind, strlen(kind)), .at_ns = VCLOCK_NEVER};

	ENSURE(f.kind);
	return f;
}

bool fault_spec_may_inject(const struct fault_spec *f, const struct fault_kind *k)
{
	const int outage = index_of(f->kind, "outage");

	if (!(f->kind->flags & KIND_GENERATOR))
		return f->kind == k;
	if (fault_kind_has(f->kind, "syncs") && !strcmp(k->name, "crash"))
		return fault_spec_number(f, "crashes");
	if (fault_kind_has(f->kind, "isolation") && !strcmp(k->name, "partition"))
		return fault_spec_number(f, "isolation");
	if (fault_kind_has(f->kind, "kinds"))
		return crash_pairs_lists(fault_spec_text(f, "kinds") ?: "crash+power", k->name);
	if (outage < 0)
		return !strcmp(k->name, f->kind->flags & KIND_DISK ? "power" : "crash");
	if (!strcmp(k->name, "reset"))
		return fault_spec_number(f, "resets");
	return word_index(f->kind->params[outage].words, k->name, strlen(k->name)) == fault_spec_number(f, "outage");
}

int64_t fault_spec_given(const struct fault_spec *f, const char *name)
{
	const int i = index_of(f->kind, name);

	if (i >= 0)
		return f->val[i].set ? f->val[i].n : -1;
	if (!strcmp(name, "at") && f->at_ns != VCLOCK_NEVER)
		return f->at_ns;
	if (!strcmp(name, "since") && f->trigger.since_ns)
		return f->trigger.since_ns;
	if (!strcmp(name, "lag") && f->trigger.has_lag)
		return f->trigger.lag_ns;
	if (!strcmp(name, "when") && f->has_when && f->when.first == f->when.last)
		return (int64_t)f->when.first;
	if (!strcmp(name, "syscall") && f->trigger.type == TRIGGER_SYSCALL && f->trigger.syscall <= INT64_MAX)
		return (int64_t)f->trigger.syscall;
	return -1;
}

const char *fault_spec_time_key(const struct fault_spec *f)
{
	return f->trigger.since_ns ? "since" : "at";
}

void fault_spec_put(struct fault_spec *f, const char *name, int64_t n)
{
	if (!strcmp(name, "at")) {
		f->at_ns = n;
	} else if (!strcmp(name, "since")) {
		f->trigger.since_ns = n;
	} else if (!strcmp(name, "lag")) {
		f->trigger.has_lag = true;
		f->trigger.lag_ns = n;
	} else if (!strcmp(name, "when")) {
		f->has_when = true;
		f->when = (struct fault_when){(uint64_t)n, (uint64_t)n, 1};
	} else if (!strcmp(name, "syscall")) {
		free(f->trigger.text);
		f->trigger.type = TRIGGER_SYSCALL;
		f->trigger.text = xasprintf("%" PRId64, n);
		f->trigger.syscall = (uint64_t)n;
	} else {
		struct fault_value *value = fault_spec_value(f, name);

		ENSURE(!fault_value_is_text(f->kind->params[value - f->val].type));
		*value = (struct fault_value){.set = true, .n = n};
	}
}

/* The member that holds a setting which selects syscalls, or NULL. */
static char **filter_of(struct fault_spec *f, const char *name, size_t len)
{
	char **const filters[] = {&f->calls, &f->path, &f->peer, &f->on};
	const int i = word_index("call|path|peer|on", name, len);

	return i < 0 ? NULL : filters[i];
}

void fault_spec_put_text(struct fault_spec *f, const char *name, const char *text)
{
	char **to = filter_of(f, name, strlen(name)), *copy;

	if (!to) {
		struct fault_value *value = fault_spec_value(f, name);
		const struct fault_param *param = &f->kind->params[value - f->val];

		if (!fault_value_is_text(param->type)) {
			ENSURE(fault_value_parse(param, text, value, &(struct err){0}) == 0);
			return;
		}
		value->set = true;
		to = &value->text;
	}
	copy = xstrdup(text);
	free(*to);
	*to = copy;
}

void fault_spec_drop(struct fault_spec *f, const char *names)
{
	for (size_t len; *names; names += len + (names[len] == '|')) {
		char **filter;
		int i;

		len = strcspn(names, "|");
		filter = filter_of(f, names, len);
		i = fault_param_index(f->kind, names, len);
		if (i >= 0) {
			fault_value_clear(&f->val[i]);
		} else if (filter) {
			free(*filter);
			*filter = NULL;
		} else if (word_index("when", names, len) == 0) {
			f->has_when = false;
		} else if (word_index("since", names, len) == 0) {
			f->trigger.since_ns = 0;
		} else if (word_index("lag", names, len) == 0) {
			f->trigger.has_lag = false;
			f->trigger.lag_ns = 0;
		}
	}
}

int64_t fault_spec_duration(const struct fault_spec *f)
{
	const char *setting = fault_kind_duration(f->kind);

	return setting ? fault_spec_number(f, setting) : 0;
}

bool fault_spec_refers_to(const struct fault_spec *f, const char *id)
{
	const struct fault_trigger *t = &f->trigger;
	char *selector = xasprintf("target(%s)", id);
	bool refers = (t->type == TRIGGER_START_OF || t->type == TRIGGER_END_OF) && !strcmp(t->text, id);

	refers |= f->on && strstr(f->on, selector);
	for (int i = 0; f->kind->params[i].name; i++)
		if (fault_value_is_nodes(f->kind->params[i].type) && f->val[i].text)
			refers |= strstr(f->val[i].text, selector) != NULL;
	free(selector);
	return refers;
}

bool fault_spec_equal(const struct fault_spec *a, const struct fault_spec *b)
{
	struct buf text[2] = {0};
	bool equal;

	if (strcmp(a->id, b->id) != 0)
		return false;
	fault_spec_print(a, &text[0]);
	fault_spec_print(b, &text[1]);
	equal = !strcmp(text[0].data, text[1].data);
	buf_clear(&text[0]);
	buf_clear(&text[1]);
	return equal;
}
