#include "run/config/plan/fault_trigger.h"

#include "base/mem.h"
#include "base/text.h"
#include "run/config/plan/fault_selector.h"
#include "run/config/fault_spec.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const type_names[] = {
	[TRIGGER_SYSCALL] = "syscall",   [TRIGGER_EVENT] = "event",   [TRIGGER_OUTPUT] = "output",
	[TRIGGER_START_OF] = "start-of", [TRIGGER_END_OF] = "end-of", [TRIGGER_DATA] = "data",
};

static const char *request_key(const struct fault_trigger *t)
{
	return t->is_reply ? "reply-to" : "request";
}

/* Returns whether request= or reply-to= is the whole trigger, and does not narrow an expression. */
static bool is_only_request(const struct fault_trigger *t)
{
	return t->request && t->type == TRIGGER_DATA && !t->reads_text && !strcmp(t->text, DATA_ANY);
}

const char *fault_trigger_name(const struct fault_trigger *t)
{
	if (is_only_request(t))
		return request_key(t);
	return t->reads_text ? "text" : type_names[t->type];
}

static int set_text(char **to, const char *value, struct err *e)
{
	json_t *j = json_string(value);

	if (!j)
		return err_set(e, 0, "the value is not UTF-8");
	json_decref(j);
	if (!*value)
		return err_set(e, 0, "the value is empty");
	*to = xstrdup(value);
	return 0;
}

static int set_type(struct fault_trigger *t, enum trigger_type type, const char *value, struct err *e)
{
	if (t->type != TRIGGER_NONE)
		return err_set(e, 0, "the fault already has the trigger %s=; expected one trigger",
			       fault_trigger_name(t));
	t->type = type;
	if (set_text(&t->text, value, e) < 0)
		return -1;
	if (type == TRIGGER_SYSCALL && parse_u64(value, &t->syscall, e) < 0)
		return err_set(e, 0, "invalid number '%s'; to name a syscall, use call=", value);
	return fault_trigger_has_regex(t) ? fault_regex_check(value, e) : 0;
}

static int set_lag(struct fault_trigger *t, const char *value, struct err *e)
{
	t->has_lag = true;
	if (time_parse(value, &t->lag_ns, e) < 0)
		return -1;
	if (t->lag_ns < 0 || t->lag_ns == VCLOCK_NEVER)
		return err_set(e, 0, "invalid delay '%s'; expected a finite duration of 0s or more", value);
	return 0;
}

static int set_since(struct fault_trigger *t, const char *value, struct err *e)
{
	if (time_parse(value, &t->since_ns, e) < 0)
		return -1;
	if (t->since_ns < 0 || t->since_ns == VCLOCK_NEVER)
		return err_set(e, 0, "invalid time '%s'; expected a time since the start of the run", value);
	return 0;
}

static int set_count(uint64_t *to, const char *value, struct err *e)
{
	if (parse_u64(value, to, e) < 0 || !*to)
		return err_set(e, 0, "invalid number '%s'; expected 1 or more", value);
	return 0;
}

int fault_trigger_set(struct fault_trigger *t, const char *name, const char *value, struct err *e)
{
	static const char twice[] = "the setting is given twice";

	for (size_t type = TRIGGER_SYSCALL; type < ARRAY_LEN(type_names); type++)
		if (!strcmp(name, type_names[type]))
			return set_type(t, (enum trigger_type)type, value, e);
	if (!strcmp(name, "text")) {
		const int rc = set_type(t, TRIGGER_DATA, value, e);

		t->reads_text |= !rc;
		return rc;
	}
	if (!strcmp(name, "request") || !strcmp(name, "reply-to")) {
		if (t->request)
			return err_set(e, 0, "the fault already names a request; expected one request= or reply-to=");
		t->is_reply = !strcmp(name, "reply-to");
		return set_text(&t->request, value, e);
	}
	if (!strcmp(name, "log"))
		return t->log ? err_set(e, 0, twice) : set_text(&t->log, value, e);
	if (!strcmp(name, "size"))
		return t->size ? err_set(e, 0, twice) : set_count(&t->size, value, e);
	if (!strcmp(name, "position"))
		return t->position ? err_set(e, 0, twice) : set_count(&t->position, value, e);
	if (!strcmp(name, "since"))
		return t->since_ns ? err_set(e, 0, twice) : set_since(t, value, e);
	if (!strcmp(name, "lag"))
		return t->has_lag ? err_set(e, 0, twice) : set_lag(t, value, e);
	if (strcmp(name, "nth") != 0)
		return 1;
	if (t->has_nth)
		return err_set(e, 0, twice);
	t->has_nth = true;
	return fault_when_parse(value, &t->nth, e);
}

/* A kind that fires at its node's first start is due from time 0, and waits for the node. */
static int check_at_start(struct fault_spec *f, struct err *e)
{
	if (f->trigger.type != TRIGGER_NONE || f->trigger.has_lag || f->calls || f->path || f->peer ||
	    (f->at_ns != VCLOCK_NEVER && f->at_ns != 0))
		return err_set(e, 0, "%s: this fault fires at the node's first start and takes no trigger; use pause",
			       f->kind->name);
	f->at_ns = 0;
	return 0;
}

int fault_trigger_check(struct fault_spec *f, struct err *e)
{
	const struct fault_trigger *t = &f->trigger;
	const char *kind = f->kind->name;
	bool acts_on_calls = f->kind->flags & KIND_CALL;

	if (t->request && t->type == TRIGGER_NONE && set_type(&f->trigger, TRIGGER_DATA, DATA_ANY, e) < 0)
		return -1;
	if (t->request && t->type != TRIGGER_DATA)
		return err_set(e, 0, "%s: both %s= and %s= are triggers; expected one trigger", kind,
			       fault_trigger_name(t), request_key(t));
	if ((f->kind->flags & KIND_AT_START) && check_at_start(f, e) < 0)
		return -1;
	if (t->type != TRIGGER_NONE && (f->at_ns != VCLOCK_NEVER || (f->calls && !acts_on_calls)))
		return err_set(e, 0, "%s: both %s= and %s= are triggers; expected one trigger", kind,
			       fault_trigger_name(t), f->at_ns != VCLOCK_NEVER ? "at" : "call");
	if (t->since_ns && ((acts_on_calls && !fault_kind_fails_disk(f->kind)) || !f->calls || !fault_spec_by_call(f)))
		return err_set(e, 0, "%s: since= narrows the trigger call=; to start at a time, use at=", kind);
	if (t->log && t->type != TRIGGER_OUTPUT)
		return err_set(e, 0, "%s: log= selects the files for output=REGEX, which is missing", kind);
	if ((t->size || t->position) && t->type != TRIGGER_DATA)
		return err_set(e, 0,
			       "%s: size= and position= select among the messages of data=REGEX; data=. matches all",
			       kind);
	if (t->type == TRIGGER_DATA && f->peer && strpbrk(f->peer, ":+("))
		return err_set(e, 0, "%s: invalid peer '%s' for %s=; expected the name of the receiving node", kind,
			       f->peer, fault_trigger_name(t));
	if (t->type == TRIGGER_DATA && t->has_lag && (f->kind->flags & KIND_MESSAGE))
		return err_set(e, 0, "%s: the message of %s= would arrive during the lag; remove lag=", kind,
			       fault_trigger_name(t));
	if (t->has_nth && !(acts_on_calls && fault_trigger_recurs(t)))
		return err_set(
			e, 0,
			"%s: nth= needs a kind that acts on syscalls, and event=, output=, start-of= or end-of=; "
			"otherwise use when=",
			kind);
	if (t->has_lag && acts_on_calls && fault_spec_by_call(f))
		return err_set(e, 0,
			       "%s: lag= needs a trigger such as at= or output=; call= selects the affected syscalls",
			       kind);
	if (f->has_order && fault_trigger_recurs(t))
		return err_set(e, 0, "%s: 'before' and 'after' apply only to the trigger call=", kind);
	return 0;
}

void fault_trigger_each(const struct fault_trigger *t, void (*fn)(void *ctx, const char *name, const char *value),
			void *ctx)
{
	struct buf b = {0};
	char number[24];

	if (t->type != TRIGGER_NONE && !is_only_request(t))
		fn(ctx, fault_trigger_name(t), t->text);
	if (t->request)
		fn(ctx, request_key(t), t->request);
	if (t->log)
		fn(ctx, "log", t->log);
	if (t->size) {
		snprintf(number, sizeof number, "%" PRIu64, t->size);
		fn(ctx, "size", number);
	}
	if (t->position) {
		snprintf(number, sizeof number, "%" PRIu64, t->position);
		fn(ctx, "position", number);
	}
	if (t->since_ns) {
		time_print(t->since_ns, &b);
		fn(ctx, "since", b.data);
	}
	if (t->has_lag) {
		buf_reset(&b);
		time_print(t->lag_ns, &b);
		fn(ctx, "lag", b.data);
	}
	if (t->has_nth) {
		buf_reset(&b);
		fault_when_print(&t->nth, &b);
		fn(ctx, "nth", b.data);
	}
	buf_clear(&b);
}

void fault_trigger_copy(struct fault_trigger *to, const struct fault_trigger *from)
{
	*to = *from;
	to->text = from->text ? xstrdup(from->text) : NULL;
	to->request = from->request ? xstrdup(from->request) : NULL;
	to->log = from->log ? xstrdup(from->log) : NULL;
}

void fault_trigger_clear(struct fault_trigger *t)
{
	free(t->text);
	free(t->log);
	free(t->request);
	*t = (struct fault_trigger){0};
}
