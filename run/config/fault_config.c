#include "run/config/fault_config.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

/* ---- one kind ---- */

static struct fault_setting *setting_of(struct fault_config *c, const struct fault_kind *k)
{
	return &c->kind[k - fault_kinds];
}

/* "1s" or "1s..5s". */
static int set_range(struct fault_setting *s, const struct fault_kind *k, int i, const char *value, struct err *e)
{
	const struct fault_param *p = &k->params[i];
	const char *dots = fault_value_is_text(p->type) ? NULL : strstr(value, "..");
	char *lo = dots ? xstrndup(value, (size_t)(dots - value)) : xstrdup(value);
	struct fault_value a = {0}, b = {0};
	int rc = fault_value_parse(p, lo, &a, e);

	free(lo);
	if (!rc)
		rc = fault_value_parse(p, dots ? dots + 2 : value, &b, e);
	if (!rc && a.n > b.n)
		rc = err_set(e, 0, "the range '%s' is empty", value);
	if (rc < 0) {
		fault_value_clear(&a);
		fault_value_clear(&b);
		return err_wrap(e, "%s: %s", k->name, p->name);
	}
	fault_value_clear(&s->param[i].lo);
	fault_value_clear(&s->param[i].hi);
	s->param[i].lo = a;
	s->param[i].hi = b;
	s->param[i].set = true;
	return 0;
}

/* Which calls what is drawn is about. NULL: the kind is about none. */
static char **call_setting(struct fault_setting *s, const struct fault_kind *k, const char *name)
{
	if (!strcmp(name, "path") && ((k->flags & KIND_CALL) || fault_param_index(k, "moment", 6) >= 0))
		return &s->path;
	if (!(k->flags & KIND_CALL))
		return NULL;
	return !strcmp(name, "call") ? &s->calls : !strcmp(name, "peer") ? &s->peer : NULL;
}

/* Checked as in a fault that somebody writes: what is drawn must be one that a plan can hold. */
static int set_calls(struct fault_setting *s, char **to, const struct fault_kind *k, const char *value, struct err *e)
{
	struct fault_spec f = {.kind = k};
	int rc;

	free(*to);
	*to = xstrdup(value);
	rc = fault_spec_set_calls(&f, s->calls, s->path, s->peer, e);
	fault_spec_clear(&f);
	return rc;
}

static int set_of_kind(struct fault_setting *s, const struct fault_kind *k, const char *name, const char *value, struct err *e)
{
	int i = fault_param_index(k, name, strlen(name));
	char **calls = call_setting(s, k, name);

	if (!strcmp(name, "rate") && !(k->flags & KIND_AT_START))
		return rate_parse(value, &s->interval_ns, e) < 0 ? err_wrap(e, "%s: rate", k->name) : 0;
	if (fault_kind_has(k, "lasts") && word_index("lasts|times", name, strlen(name)) >= 0)
		return err_set(e, 0, "%s: '%s' is a setting of -fault; for a hunt, use -faults lasts=FORM", k->name, name);
	if (calls)
		return set_calls(s, calls, k, value, e);
	if (i < 0 && !strcmp(name, "path")) /* data at rest: of which files */
		i = fault_param_index(k, "files", 5);
	if (i >= 0)
		return set_range(s, k, i, value, e);
	return err_set(e, 0, "%s has no setting '%s' for random faults; see simrun faults", k->name, name);
}

static const struct fault_kind *drawable(const char *name, size_t len, struct err *e)
{
	const struct fault_kind *k = fault_kind_find(name, len);

	if (!k) {
		fault_kind_unknown(name, len, "faults", "expected none, mild, light, default, heavy, or kinds that simrun faults lists", e);
	} else if (k->level == LEVEL_NONE) {
		err_set(e, 0, "%s cannot be injected at random; use -fault", k->name);
		k = NULL;
	}
	return k;
}

static void enable(struct fault_setting *s, bool plus)
{
	s->added = plus && (s->added || !s->on);
	s->on = true;
	s->off = false;
}

/* "crash:rate=6/m,downtime=1s..5s" */
static int add_kind(struct fault_config *c, const char *text, bool plus, struct err *e)
{
	size_t len = strcspn(text, ":");
	const struct fault_kind *k = drawable(text, len, e);
	struct fault_setting *s;
	int rc = 0;

	if (!k)
		return -1;
	s = setting_of(c, k);
	enable(s, plus);
	for (const char *at = text + len + 1; !rc && *at;) {
		size_t n = strcspn(at, ",");
		char *word = xstrndup(at, n), *eq = strchr(word, '=');
		if (eq)
			*eq = 0;
		rc = eq ? set_of_kind(s, k, word, eq + 1, e) : err_set(e, 0, "%s: '%s' is not NAME=VALUE", k->name, word);
		free(word);
		at += n + (at[n] == ',');
	}
	return rc;
}

/* ---- words ---- */

static void set_preset(struct fault_config *c, enum fault_level level)
{
	c->preset = level;
	c->none_said = level == LEVEL_NONE;
}

static int set_lasts(struct fault_config *c, const char *word, struct err *e)
{
	const int form = lasts_parse(word, e);

	if (form < 0)
		return -1;
	c->has_lasts = true;
	c->lasts = (enum lasts)form;
	return 0;
}

static int add_word(struct fault_config *c, const char *word, struct err *e)
{
	const size_t n = strlen(word);
	static const char exempt[] = "exempt=", down[] = "max_down=", lasts[] = "lasts=";
	int level = fault_level_parse(word, n);
	bool minus = n > 1 && *word == '-', plus = n > 1 && *word == '+';
	const struct fault_kind *k;

	if (level >= 0) {
		set_preset(c, (enum fault_level)level);
		if (level == LEVEL_NONE) { /* takes back what was said before, by a file for one */
			for (unsigned i = 0; i < FAULT_KINDS_MAX; i++)
				c->kind[i].on = false;
			plan_truncate(&c->plan, 0);
		}
		return 0;
	}
	if (n == 6 && !strncmp(word, "driver", n)) {
		c->plan.driver = true;
		return 0;
	}
	if (n == 6 && !strncmp(word, "steady", n)) {
		c->steady = true;
		return 0;
	}
	if (n > sizeof exempt - 1 && !strncmp(word, exempt, sizeof exempt - 1))
		return plan_set_exempt(&c->plan, word + sizeof exempt - 1, e);
	if (n > sizeof down - 1 && !strncmp(word, down, sizeof down - 1))
		return plan_set_max_down(&c->plan, word + sizeof down - 1, e);
	if (!strncmp(word, lasts, sizeof lasts - 1))
		return set_lasts(c, word + sizeof lasts - 1, e);
	if (plus && fault_level_parse(word + 1, n - 1) >= 0)
		return err_set(e, 0, "'%s' is a preset, and '+' adds a kind; leave out the '+'", word + 1);
	k = drawable(word + (minus || plus), n - (minus || plus), e);
	if (!k)
		return -1;
	enable(setting_of(c, k), plus);
	setting_of(c, k)->on = !minus;
	setting_of(c, k)->off = minus;
	return 0;
}

int fault_config_add(struct fault_config *c, const char *text, struct err *e)
{
	if (c->is_plan)
		return err_set(e, 0, "the plan already specifies the faults");
	if (fault_text_check(text, e) < 0)
		return -1;
	for (const char *s = text;;) {
		size_t n = strcspn(s, ",");
		if (memchr(s, ':', n))
			return add_kind(c, s + (*s == '+'), *s == '+', e); /* the commas that follow are between its settings */
		char *word = xstrndup(s, n);
		int rc = add_word(c, word, e);
		free(word);
		if (rc < 0 || !s[n])
			return rc;
		s += n + 1;
	}
}

/* ---- faults by name, plans ---- */

int fault_config_add_spec(struct fault_config *c, const char *text, struct err *e)
{
	if (c->is_plan)
		return err_set(e, 0, "the plan already specifies the faults");
	return plan_add_text(&c->plan, text, e);
}

void fault_config_view(struct fault_config *c, const struct plan *plan)
{
	*c = (struct fault_config){.plan = *plan, .is_plan = true};
}

static bool names_kind(const struct fault_config *c, bool also_added)
{
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (c->kind[i].on && (also_added || !c->kind[i].added))
			return true;
	return false;
}

bool fault_config_empty(const struct fault_config *c)
{
	return c->preset == LEVEL_NONE && !c->plan.n && !names_kind(c, true);
}

bool fault_config_asks(const struct fault_config *c)
{
	return c->by_default ? names_kind(c, true) : !fault_config_empty(c);
}

bool fault_config_complete(struct fault_config *c)
{
	if (c->none_said || c->is_plan || c->preset != LEVEL_NONE || c->plan.n || names_kind(c, false))
		return false;
	c->preset = LEVEL_DEFAULT;
	c->by_default = true;
	return true;
}

void fault_config_clear(struct fault_config *c)
{
	plan_clear(&c->plan);
	for (unsigned k = 0; k < FAULT_KINDS_MAX; k++) {
		for (unsigned i = 0; i < FAULT_PARAMS_MAX; i++) {
			fault_value_clear(&c->kind[k].param[i].lo);
			fault_value_clear(&c->kind[k].param[i].hi);
		}
		free(c->kind[k].calls);
		free(c->kind[k].path);
		free(c->kind[k].peer);
	}
	*c = (struct fault_config){0};
}

/* ---- JSON ---- */

static int kind_from_json(struct fault_config *c, const char *name, const json_t *v, struct err *e)
{
	const struct fault_kind *k = drawable(name, strlen(name), e);
	struct fault_setting *s = k ? setting_of(c, k) : NULL;
	const char *key;
	json_t *member;

	if (!k)
		return -1;
	s->added = false;
	if (json_is_boolean(v)) {
		s->on = json_is_true(v);
		s->off = !s->on;
		return 0;
	}
	if (!json_is_object(v))
		return err_set(e, 0, "'%s' must be an object, true or false", name);
	s->on = true;
	json_object_foreach((json_t *)(uintptr_t)v, key, member) {
		char *text = fault_json_text(member);
		int rc = fault_text_check(key, e);
		if (!rc && text)
			rc = fault_text_check(text, e);
		if (!rc)
			rc = text ? set_of_kind(s, k, key, text, e) : err_set(e, 0, "%s: '%s' must be a string or a number", name, key);
		free(text);
		if (rc < 0)
			return rc;
	}
	return 0;
}

static int specs_from_json(struct fault_config *c, const json_t *list, struct err *e)
{
	const json_t *one;
	size_t i;

	if (!json_is_array(list))
		return err_set(e, 0, "'at' must be a list");
	json_array_foreach(list, i, one) {
		if (!json_is_string(one))
			return err_set(e, 0, "'at' must be a list of strings");
		if (fault_config_add_spec(c, json_string_value(one), e) < 0)
			return -1;
	}
	return 0;
}

static int begin_plan(struct fault_config *c, struct err *e)
{
	if (c->is_plan || !fault_config_empty(c))
		return err_set(e, 0, "a plan specifies all faults; it cannot be combined with -faults, -fault or another plan");
	c->is_plan = true;
	return 0;
}

static int member_from_json(struct fault_config *c, const char *name, const json_t *v, struct err *e)
{
	int level, rc;

	if (fault_text_check(name, e) < 0)
		return -1;
	if (!strcmp(name, "preset")) {
		level = json_is_string(v) ? fault_level_parse(json_string_value(v), json_string_length(v)) : -1;
		if (level < 0)
			return err_set(e, 0, "'preset' must be none, mild, light, default or heavy");
		set_preset(c, (enum fault_level)level);
		return 0;
	}
	if (!strcmp(name, "swarm")) {
		c->steady = json_is_false(v);
		return json_is_boolean(v) ? 0 : err_set(e, 0, "'swarm' must be true or false");
	}
	if (!strcmp(name, "lasts"))
		return set_lasts(c, json_string_value(v), e);
	if (!strcmp(name, "at"))
		return specs_from_json(c, v, e);
	if (!strcmp(name, "plan"))
		return begin_plan(c, e) < 0 ? -1 : plan_from_json(&c->plan, v, e);
	rc = plan_scope_from_json(&c->plan, name, v, e);
	return rc <= 0 ? rc : kind_from_json(c, name, v, e);
}

int fault_config_from_json(struct fault_config *c, const json_t *j, struct err *e)
{
	const char *name;
	json_t *v;

	if (json_is_string(j))
		return fault_config_add(c, json_string_value(j), e);
	if (!json_is_object(j))
		return err_set(e, 0, "'faults' must be an object or a string");
	json_object_foreach((json_t *)(uintptr_t)j, name, v)
		if (member_from_json(c, name, v, e) < 0)
			return -1;
	return 0;
}

static json_t *kind_json(const struct fault_kind *k, const struct fault_setting *s)
{
	json_t *j = json_object();
	struct buf b = {0};

	if (s->interval_ns) {
		rate_print(s->interval_ns, &b);
		json_object_set_new(j, "rate", json_string(b.data));
	}
	for (int i = 0; k->params[i].name; i++) {
		if (!s->param[i].set)
			continue;
		buf_reset(&b);
		fault_value_print(&k->params[i], &s->param[i].lo, &b);
		if (!fault_value_is_text(k->params[i].type)) {
			buf_adds(&b, "..");
			fault_value_print(&k->params[i], &s->param[i].hi, &b);
		}
		json_object_set_new(j, k->params[i].name, json_string(b.data));
	}
	if (s->calls)
		json_object_set_new(j, "call", json_string(s->calls));
	if (s->path)
		json_object_set_new(j, "path", json_string(s->path));
	if (s->peer)
		json_object_set_new(j, "peer", json_string(s->peer));
	buf_clear(&b);
	return j;
}

json_t *fault_config_json(const struct fault_config *c)
{
	json_t *j = json_object();

	if (c->preset != LEVEL_NONE)
		json_object_set_new(j, "preset", json_string(fault_level_name(c->preset)));
	if (c->steady)
		json_object_set_new(j, "swarm", json_false());
	if (c->has_lasts)
		json_object_set_new(j, "lasts", json_string(lasts_name(c->lasts)));
	plan_scope_json(&c->plan, j);
	for (unsigned i = 0; i < fault_nkinds(); i++) {
		if (c->kind[i].on)
			json_object_set_new(j, fault_kinds[i].name, kind_json(&fault_kinds[i], &c->kind[i]));
		else if (c->kind[i].off)
			json_object_set_new(j, fault_kinds[i].name, json_false());
	}
	if (c->is_plan)
		json_object_set_new(j, "plan", json_pack("{s:o, s:o}", "notify", plan_notify_json(&c->plan), "faults",
							 plan_faults_json(&c->plan, false)));
	else if (c->plan.n)
		json_object_set_new(j, "at", plan_texts_json(&c->plan));
	return j;
}

int fault_config_load_plan(struct fault_config *c, const char *path, struct err *e)
{
	return begin_plan(c, e) < 0 ? -1 : plan_from_file(&c->plan, path, e);
}
