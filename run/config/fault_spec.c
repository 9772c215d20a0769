#include "run/config/fault_spec.h"

#include "base/mem.h"
#include "base/text.h"
#include "run/config/plan/fault_selector.h"
#include "run/config/plan/lasting.h"
#include "vclock/clock.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const char *const common_keys[] = {"id", "at", "call", "path", "peer", "on", "when"};

/* ---- fields ---- */

/* Returns -1 with *e if the value is not UTF-8, because a plan could not hold it. */
static int check_utf8(const char *name, const char *value, struct err *e)
{
	json_t *j = json_string(value);

	json_decref(j);
	return j ? 0 : err_set(e, 0, "'%s' is not UTF-8; in a pattern, use ? for each other byte", name);
}

static int set_text(char **to, const char *name, const char *value, struct err *e)
{
	if (check_utf8(name, value, e) < 0)
		return -1;
	if (!*value)
		return err_set(e, 0, "'%s' is empty", name);
	free(*to);
	*to = xstrdup(value);
	return 0;
}

const char *exhaustion_name(enum exhaustion exhaustion)
{
	static const char *const names[] = {"", "client-link", "dense", "long-outage", "tour-outage", "lost-data"};

	return names[exhaustion];
}

static int set_exhaustion(struct fault_spec *f, const char *value, struct err *e)
{
	for (f->may_exhaust_client = EXHAUSTIONS - 1; f->may_exhaust_client; f->may_exhaust_client--)
		if (!strcmp(value, exhaustion_name(f->may_exhaust_client)))
			return 0;
	return err_set(e, 0, "invalid may_exhaust_client '%s'; expected client-link, dense, long-outage, tour-outage or lost-data",
		       value);
}

/* Returns the exhaustion with which an id begins. The text of a fault, as in -fault and pins, has it only there. */
static enum exhaustion exhaustion_in_id(const char *id)
{
	for (enum exhaustion x = EXHAUSTS_AT_LINK; x < EXHAUSTIONS; x++) {
		const size_t length = strlen(exhaustion_name(x));

		if (!strncmp(id, exhaustion_name(x), length) && id[length] == '-')
			return x;
	}
	return EXHAUSTS_NO_CLIENT;
}

static int set_id(struct fault_spec *f, const char *value, struct err *e)
{
	for (const char *s = value; *s; s++)
		if (!isalnum((unsigned char)*s) && !strchr("-_.", *s))
			return err_set(e, 0, "invalid id '%s'; expected letters, digits, '-', '_' and '.'", value);
	if (!*value || strlen(value) >= sizeof f->id)
		return err_set(e, 0, "the id '%s' is empty or too long", value);
	strcpy(f->id, value);
	f->may_exhaust_client = f->may_exhaust_client ?: exhaustion_in_id(value);
	return 0;
}

static int set_at(struct fault_spec *f, const char *value, struct err *e)
{
	if (time_parse(value, &f->at_ns, e) < 0)
		return -1;
	if (f->at_ns < 0 || f->at_ns == VCLOCK_NEVER)
		return err_set(e, 0, "invalid time '%s'; expected a time since the start of the run", value);
	return 0;
}

static int twice(const struct fault_spec *f, const char *name, struct err *e)
{
	return err_set(e, 0, "%s: '%s' is given twice", f->kind->name, name);
}

/* It has a value already. */
static bool is_said(const struct fault_spec *f, const char *name)
{
	return (!strcmp(name, "id") && f->id[0]) || (!strcmp(name, "at") && f->at_ns != VCLOCK_NEVER) ||
	       (!strcmp(name, "when") && f->has_when) || (!strcmp(name, "call") && f->calls) || (!strcmp(name, "path") && f->path) ||
	       (!strcmp(name, "peer") && f->peer) || (!strcmp(name, "on") && f->on) ||
	       (!strcmp(name, "quiet") && f->restarts_when_quiet);
}

/* A node, an address with a port, or a port alone. A port that cannot be would match nothing for ever. */
static int set_peer(struct fault_spec *f, const char *value, struct err *e)
{
	size_t digits = strspn(value + 1, "0123456789");
	long port = *value == ':' ? strtol(value + 1, NULL, 10) : 1;

	if (*value == ':' && (value[1 + digits] || digits > 5 || port < 1 || port > 65535))
		return err_set(e, 0, "invalid port '%s'; expected for example :53, 127.0.0.1:7001 or the name of a node", value);
	return set_text(&f->peer, "peer", value, e);
}

bool fault_kind_restarts_nodes(const struct fault_kind *k)
{
	return fault_kind_has(k, "downtime") || fault_kind_has(k, "down");
}

static int set_quiet(struct fault_spec *f, const char *value, struct err *e)
{
	if (!fault_kind_restarts_nodes(f->kind))
		return err_set(e, 0, "only a fault with a downtime has this setting; remove it");
	f->delays_quiet = !strcmp(value, "wait");
	if (!f->delays_quiet && strcmp(value, "restart") != 0)
		return err_set(e, 0, "invalid value '%s'; expected restart or wait", value);
	if (f->delays_quiet && !fault_kind_has(f->kind, "downtime"))
		return err_set(e, 0, "only a fault with the setting downtime can be waited for; expected restart");
	f->restarts_when_quiet = true;
	return 0;
}

/* What every kind has. 1: no such field. */
static int set_common(struct fault_spec *f, const char *name, const char *value, struct err *e)
{
	if (!strcmp(name, "id"))
		return set_id(f, value, e);
	if (!strcmp(name, "at"))
		return set_at(f, value, e);
	if (!strcmp(name, "quiet"))
		return set_quiet(f, value, e);
	if (!strcmp(name, "when")) {
		f->has_when = true;
		return fault_when_parse(value, &f->when, e);
	}
	if (!strcmp(name, "call"))
		return set_text(&f->calls, name, value, e) < 0 ? -1 : callset_parse(value, &f->set, e);
	if (!strcmp(name, "path"))
		return set_text(&f->path, name, value, e);
	if (!strcmp(name, "peer"))
		return set_peer(f, value, e);
	if (!strcmp(name, "on"))
		return selector_used(value) && selector_check(value, FV_NODES, e) < 0 ? -1 : set_text(&f->on, name, value, e);
	return fault_trigger_set(&f->trigger, name, value, e);
}

static int set_param(struct fault_spec *f, int i, const char *value, struct err *e)
{
	const struct fault_param *p = &f->kind->params[i];

	if (check_utf8(p->name, value, e) < 0)
		return -1;
	if (!fault_value_is_nodes(p->type) || !selector_used(value))
		return fault_value_parse(p, value, &f->val[i], e);
	if (f->kind->flags & KIND_AT_START)
		return err_set(e, 0, "no node is known before the start; expected a name");
	f->val[i].set = true;
	return selector_check(value, p->type, e) < 0 ? -1 : set_text(&f->val[i].text, p->name, value, e);
}

static int unknown_field(const struct fault_spec *f, const char *name, struct err *e)
{
	struct buf known = {0};
	int rc;

	for (const struct fault_param *p = f->kind->params; p->name; p++)
		buf_addf(&known, "%s, ", p->name);
	for (size_t i = 0; i < ARRAY_LEN(common_keys); i++)
		buf_addf(&known, "%s, ", common_keys[i]);
	buf_addf(&known, "before, after, " FAULT_TRIGGER_KEYS);
	if (!strcmp(name, "rate"))
		rc = err_set(e, 0, "%s: a single fault has no rate; use at=TIME, or -faults %s:rate=6/m for many", f->kind->name,
			     f->kind->name);
	else
		rc = err_set(e, 0, "%s has no setting '%s'; it has %s", f->kind->name, name, known.data);
	buf_clear(&known);
	return rc;
}

static int set_field(struct fault_spec *f, const char *name, const char *value, struct err *e)
{
	int i = fault_param_index(f->kind, name, strlen(name)), rc;

	if (fault_text_check(name, e) < 0 || fault_text_check(value, e) < 0)
		return -1;
	if (i >= 0 && f->val[i].set)
		return twice(f, name, e);
	if (i >= 0) {
		rc = set_param(f, i, value, e);
	} else {
		if (is_said(f, name))
			return twice(f, name, e);
		rc = set_common(f, name, value, e);
		if (rc > 0)
			return unknown_field(f, name, e);
	}
	return rc < 0 ? err_wrap(e, "%s: %s", f->kind->name, name) : 0;
}

static int set_order(struct fault_spec *f, const char *word, struct err *e)
{
	bool after = !strcmp(word, "after");

	if (!after && strcmp(word, "before"))
		return err_set(e, 0, "%s: invalid setting '%s'; expected NAME=VALUE, before or after", f->kind->name, word);
	if (after && (f->kind->flags & KIND_CALL))
		return err_set(e, 0, "%s: this fault applies to the syscall itself and takes neither before nor after", f->kind->name);
	if (f->has_order)
		return f->after == after ? twice(f, word, e) : err_set(e, 0, "%s: either before or after, not both", f->kind->name);
	f->has_order = true;
	f->after = after;
	return 0;
}

/* ---- checks of the whole ---- */

/* Who wants another call to fail so has errno. */
static int check_own_calls(const struct fault_spec *f, struct err *e)
{
	struct callset own;

	if (!(f->kind->flags & KIND_OWN_CALLS) || !f->calls)
		return 0;
	if (callset_parse(f->kind->calls, &own, e) < 0)
		BUG("the calls of %s: %s", f->kind->name, e->msg);
	for (unsigned i = 0; i < FAULT_CALL_WORDS; i++)
		if (f->set.bits[i] & ~own.bits[i])
			return err_set(e, 0, "%s: applies only to %s; for other syscalls use errno:call=%s,errno=NAME", f->kind->name,
				       f->kind->calls, f->calls);
	return 0;
}

/* With data=, peer= belongs to the trigger. */
static bool selects_by_peer(const struct fault_spec *f)
{
	return f->peer && f->trigger.type != TRIGGER_DATA;
}

static int check_calls(struct fault_spec *f, struct err *e)
{
	const char *name = f->kind->name;

	if (check_own_calls(f, e) < 0)
		return -1;

	if (f->path && !callset_has_path(&f->set))
		return err_set(e, 0, "%s: no syscall in '%s' has a path", name, f->calls ? f->calls : f->kind->calls);
	if (selects_by_peer(f) && !callset_has_peer(&f->set))
		return err_set(e, 0, "%s: no syscall in '%s' has a peer", name, f->calls ? f->calls : f->kind->calls);
	return 0;
}

int fault_spec_set_calls(struct fault_spec *f, const char *calls, const char *path, const char *peer, struct err *e)
{
	const char *of_kind = calls ? calls : f->kind->calls;

	if (of_kind && callset_parse(of_kind, &f->set, e) < 0)
		return err_wrap(e, "%s: call", f->kind->name);
	if ((calls && set_text(&f->calls, "call", calls, e) < 0) || (path && set_text(&f->path, "path", path, e) < 0) ||
	    (peer && set_peer(f, peer, e) < 0))
		return err_wrap(e, "%s", f->kind->name);
	return of_kind ? check_calls(f, e) : 0;
}

bool fault_spec_by_call(const struct fault_spec *f)
{
	return f->at_ns == VCLOCK_NEVER && f->trigger.type == TRIGGER_NONE;
}

/* When its time has come it waits for a call, which the path is about. */
static bool waits_for_path(const struct fault_spec *f)
{
	int i = fault_param_index(f->kind, "moment", 6);

	return !fault_spec_by_call(f) && f->path && !f->calls && !selects_by_peer(f) && i >= 0 && f->val[i].n;
}

static int check_when(struct fault_spec *f, struct err *e)
{
	const char *name = f->kind->name;
	bool on_call = f->kind->flags & KIND_CALL, recurs = fault_trigger_recurs(&f->trigger);

	f->matches = on_call || f->calls || (f->path && !waits_for_path(f)) || selects_by_peer(f);
	if (!f->matches && !recurs && (f->has_when || f->on || f->has_order))
		return err_set(e, 0, "%s: 'when', 'on', 'before' and 'after' count syscalls; name them with call=", name);
	if (f->matches && !f->calls && !f->kind->calls)
		return err_set(e, 0, "%s: no syscalls given; expected for example call=%%net or call=fsync", name);
	if (f->matches && !on_call && !fault_spec_by_call(f))
		return err_set(e, 0, "%s: either at a time (at=) or at a syscall (call=), not both; with call=, use since=", name);
	if (!f->matches && fault_spec_by_call(f))
		return err_set(e, 0, "%s: no trigger given; expected at=TIME, or call=CALLS for the first such syscall, or event=, "
				     "output=, data=, start-of=, end-of= or syscall=", name);
	if (!f->has_when) /* what happens to calls happens to all of them, anything else once */
		f->when = (struct fault_when){.first = 1, .last = on_call && !recurs ? UINT64_MAX : 1, .step = 1};
	return f->matches ? check_calls(f, e) : 0;
}

static int check(struct fault_spec *f, struct err *e)
{
	for (int i = 0; f->kind->params[i].name; i++)
		if (f->kind->params[i].required && !f->val[i].set)
			return err_set(e, 0, "%s: '%s' is missing (%s)", f->kind->name, f->kind->params[i].name,
				       f->kind->params[i].help);
	if (!f->calls && f->kind->calls && callset_parse(f->kind->calls, &f->set, e) < 0)
		BUG("the calls of %s: %s", f->kind->name, e->msg);
	return fault_trigger_check(f, e) < 0 || lasts_check(f, e) < 0 ? -1 : check_when(f, e);
}

static int begin(struct fault_spec *f, const char *kind, size_t len, struct err *e)
{
	*f = (struct fault_spec){.at_ns = VCLOCK_NEVER, .kind = fault_kind_find(kind, len)};
	return f->kind ? 0 : fault_kind_unknown(kind, len, "fault", "simrun faults lists them", e);
}

static int end(struct fault_spec *f, int rc, struct err *e)
{
	if (!rc)
		rc = check(f, e);
	if (rc < 0)
		fault_spec_clear(f);
	return rc;
}

/* ---- as text ---- */

/* Where regular expressions begin in the value of this setting; NULL if it has none. They keep their backslashes. */
static const char *regex_start(const char *name, size_t len, const char *value)
{
	if (word_index("output|data", name, len) >= 0)
		return value;
	return word_index("node|nodes|on|from|to|with|groups", name, len) >= 0 ? strchr(value, '(') : NULL;
}

/* The next word up to a comma; a backslash takes the next character as it is. *s moves on. */
static char *next_word(const char **s)
{
	size_t len = strcspn(*s, "=,");
	const char *regex = regex_start(*s, len, *s + len);
	struct buf b = {0};

	for (; **s && **s != ','; ++*s) {
		if (**s == '\\' && (*s)[1]) {
			if (regex && *s > regex && (*s)[1] != ',')
				buf_addc(&b, '\\');
			++*s;
		}
		buf_addc(&b, **s);
	}
	if (**s)
		++*s;
	return b.data ? b.data : xstrdup("");
}

int fault_spec_parse(struct fault_spec *f, const char *text, struct err *e)
{
	size_t len = strcspn(text, ":");
	const char *s = text + len + (text[len] == ':');
	int rc = fault_text_check(text, e);

	if (rc < 0 || (rc = begin(f, text, len, e)) < 0)
		return rc;
	while (!rc && *s) {
		char *word = next_word(&s), *eq = strchr(word, '=');
		if (eq) {
			*eq = 0;
			rc = set_field(f, word, eq + 1, e);
		} else {
			rc = set_order(f, word, e);
		}
		free(word);
	}
	return end(f, rc, e);
}

static void print_field(struct buf *out, const char **sep, const char *name, const char *value)
{
	const char *regex = regex_start(name, strlen(name), value);

	buf_addf(out, "%s%s=", *sep, name);
	for (; *value; value++) {
		if (regex && value >= regex && *value == '\\' && value[1])
			buf_addc(out, *value++);
		else if (*value == ',' || *value == '\\')
			buf_addc(out, '\\');
		buf_addc(out, *value);
	}
	buf_adds(out, "");
	*sep = ",";
}

typedef void field_fn(void *ctx, const char *name, const char *value);

/* Every field that is set, in one order. */
static void each_field(const struct fault_spec *f, field_fn *fn, void *ctx)
{
	struct buf b = {0};

	for (int i = 0; f->kind->params[i].name; i++) {
		if (!f->val[i].set)
			continue;
		buf_reset(&b);
		fault_value_print(&f->kind->params[i], &f->val[i], &b);
		fn(ctx, f->kind->params[i].name, b.data);
	}
	if (f->at_ns != VCLOCK_NEVER) {
		buf_reset(&b);
		time_print(f->at_ns, &b);
		fn(ctx, "at", b.data);
	}
	fault_trigger_each(&f->trigger, fn, ctx);
	if (f->calls)
		fn(ctx, "call", f->calls);
	if (f->path)
		fn(ctx, "path", f->path);
	if (f->peer)
		fn(ctx, "peer", f->peer);
	if (f->on)
		fn(ctx, "on", f->on);
	if (f->has_when) {
		buf_reset(&b);
		fault_when_print(&f->when, &b);
		fn(ctx, "when", b.data);
	}
	if (f->restarts_when_quiet)
		fn(ctx, "quiet", f->delays_quiet ? "wait" : "restart");
	buf_clear(&b);
}

struct recheck {
	struct fault_spec spec;
	struct err *e;
	int rc;
};

static void recheck_field(void *ctx, const char *name, const char *value)
{
	struct recheck *r = ctx;

	if (!r->rc)
		r->rc = set_field(&r->spec, name, value, r->e);
}

/* Each setting goes through the parser, so what passes can be stored and read again. */
int fault_spec_check(struct fault_spec *f, struct err *e)
{
	struct recheck r = {.spec = {.kind = f->kind, .at_ns = VCLOCK_NEVER}, .e = e};

	r.spec.may_exhaust_client = f->may_exhaust_client;
	if (f->id[0])
		recheck_field(&r, "id", f->id);
	each_field(f, recheck_field, &r);
	if (!r.rc && f->after)
		r.rc = set_order(&r.spec, "after", e);
	if (end(&r.spec, r.rc, e) < 0)
		return -1;
	fault_spec_clear(f);
	*f = r.spec;
	return 0;
}

struct printing {
	struct buf *out;
	const char *sep;
};

static void print_one(void *ctx, const char *name, const char *value)
{
	struct printing *p = ctx;

	print_field(p->out, &p->sep, name, value);
}

void fault_spec_print(const struct fault_spec *f, struct buf *out)
{
	struct printing p = {out, ":"};

	buf_adds(out, f->kind->name);
	if (f->id[0])
		print_field(out, &p.sep, "id", f->id);
	each_field(f, print_one, &p);
	if (f->after)
		buf_addf(out, "%safter", p.sep);
}

/* ---- as JSON ---- */

char *fault_json_text(const json_t *value)
{
	if (json_is_string(value))
		return xstrdup(json_string_value(value));
	if (json_is_integer(value))
		return xasprintf("%" JSON_INTEGER_FORMAT, json_integer_value(value));
	return json_is_real(value) ? xasprintf("%g", json_real_value(value)) : NULL;
}

static void add_member(void *ctx, const char *name, const char *value)
{
	json_object_set_new(ctx, name, json_string(value));
}

json_t *fault_spec_json(const struct fault_spec *f)
{
	json_t *j = json_object();

	json_object_set_new(j, "id", json_string(f->id));
	json_object_set_new(j, "kind", json_string(f->kind->name));
	each_field(f, add_member, j);
	if (f->may_exhaust_client)
		add_member(j, "may_exhaust_client", exhaustion_name(f->may_exhaust_client));
	if (f->after)
		json_object_set_new(j, "order", json_string("after"));
	return j;
}

/* What plan_faults_json() adds to say what became of it; no part of what it is. */
static bool is_outcome(const char *name)
{
	return word_index("applied|caller|effect|without_effect|suppressed|first_ns|seen|resolved", name, strlen(name)) >= 0;
}

static int set_member(struct fault_spec *f, const char *name, const json_t *v, struct err *e)
{
	char number[32];

	if (is_outcome(name) || !strcmp(name, "kind"))
		return 0;
	if (!strcmp(name, "id") && json_is_string(v) && !json_string_length(v))
		return 0; /* as fault_spec_json() writes an entry that has none */
	if (fault_text_check(name, e) < 0)
		return -1;
	if (json_is_integer(v)) {
		snprintf(number, sizeof number, "%" JSON_INTEGER_FORMAT, json_integer_value(v));
		return set_field(f, name, number, e);
	}
	if (!json_is_string(v))
		return err_set(e, 0, "%s: '%s' must be a string or a number", f->kind->name, name);
	if (!strcmp(name, "may_exhaust_client"))
		return set_exhaustion(f, json_string_value(v), e);
	if (strcmp(name, "order"))
		return set_field(f, name, json_string_value(v), e);
	return fault_text_check(json_string_value(v), e) < 0 ? -1 : set_order(f, json_string_value(v), e);
}

int fault_spec_from_json(struct fault_spec *f, const json_t *j, struct err *e)
{
	const char *kind = json_string_value(json_object_get(j, "kind")), *name;
	json_t *v;
	int rc;

	if (!kind)
		return err_set(e, 0, json_is_object(j) ? "a fault needs a 'kind'" : "a fault must be an object");
	if (fault_text_check(kind, e) < 0)
		return -1;
	rc = begin(f, kind, strlen(kind), e);
	if (rc < 0)
		return rc;
	json_object_foreach((json_t *)(uintptr_t)j, name, v) {
		rc = set_member(f, name, v, e);
		if (rc < 0)
			break;
	}
	return end(f, rc, e);
}

/* ---- values ---- */

void fault_spec_copy(struct fault_spec *to, const struct fault_spec *from)
{
	*to = *from;
	for (int i = 0; i < FAULT_PARAMS_MAX; i++)
		fault_value_copy(&to->val[i], &from->val[i]);
	fault_trigger_copy(&to->trigger, &from->trigger);
	to->calls = from->calls ? xstrdup(from->calls) : NULL;
	to->path = from->path ? xstrdup(from->path) : NULL;
	to->peer = from->peer ? xstrdup(from->peer) : NULL;
	to->on = from->on ? xstrdup(from->on) : NULL;
}

void fault_spec_clear(struct fault_spec *f)
{
	for (int i = 0; i < FAULT_PARAMS_MAX; i++)
		fault_value_clear(&f->val[i]);
	fault_trigger_clear(&f->trigger);
	free(f->calls);
	free(f->path);
	free(f->peer);
	free(f->on);
	*f = (struct fault_spec){0};
}

static int index_of(const struct fault_spec *f, const char *name)
{
	int i = fault_param_index(f->kind, name, strlen(name));

	if (i < 0)
		BUG("%s has no setting %s", f->kind->name, name);
	return i;
}

struct fault_value *fault_spec_value(struct fault_spec *f, const char *name)
{
	return &f->val[index_of(f, name)];
}

int64_t fault_spec_number(const struct fault_spec *f, const char *name)
{
	int i = index_of(f, name);

	return f->val[i].set ? f->val[i].n : f->kind->params[i].def;
}

const char *fault_spec_text(const struct fault_spec *f, const char *name)
{
	return f->val[index_of(f, name)].text;
}

/* ---- names ---- */

const struct fault_kind *fault_kind_find(const char *name, size_t len)
{
	for (size_t i = 0; i < fault_nkinds(); i++)
		if (strlen(fault_kinds[i].name) == len && !strncmp(fault_kinds[i].name, name, len))
			return &fault_kinds[i];
	return NULL;
}

int fault_param_index(const struct fault_kind *k, const char *name, size_t len)
{
	for (int i = 0; k->params[i].name; i++)
		if (strlen(k->params[i].name) == len && !strncmp(k->params[i].name, name, len))
			return i;
	return -1;
}

int fault_kind_unknown(const char *name, size_t len, const char *noun, const char *advice, struct err *e)
{
	struct nearest near = {.word = name, .length = len};

	for (size_t i = 0; i < fault_nkinds(); i++)
		nearest_offer(&near, fault_kinds[i].name);
	if (near.name)
		return err_set(e, 0, "unknown %s '%.*s'; did you mean '%s'?", noun, (int)len, name, near.name);
	return err_set(e, 0, "unknown %s '%.*s'; %s", noun, (int)MIN(len, (size_t)64), name, advice);
}
