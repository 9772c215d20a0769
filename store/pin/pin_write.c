#include "store/pin/pin.h"

#include "base/mem.h"
#include "run/result.h"
#include "store/migrate/migrate.h"
#include "store/pin/test_origin.h"
#include "store/pin/variables.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- faults and options ---- */

static void add_faults(json_t *pin, const struct plan *plan)
{
	json_t *idle = json_array(), *scope = json_object();

	json_object_set_new(pin, "faults", plan_texts_json(plan));
	plan_each(entry, plan)
		if (!plan_had_effect(entry))
			json_array_append_new(idle, json_string(entry->spec.id));
	if (json_array_size(idle))
		json_object_set(pin, "without_effect", idle);
	plan_scope_json(plan, scope);
	if (!callset_empty(&plan->notify))
		json_object_set_new(scope, "notify", plan_notify_json(plan));
	if (json_object_size(scope))
		json_object_set(pin, "plan", scope);
	json_decref(scope);
	json_decref(idle);
}

/*
 * Adds the paths that the user has hidden to the pin, as "hide". The run's other hidden paths are what simrun itself
 * wrote or found on this machine.
 */
static void add_hidden(json_t *pin, const struct run_options *o)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < o->cfg.hidden_given; i++)
		json_array_append_new(list, json_exact(o->hidden.v[i]));
	if (json_array_size(list))
		json_object_set(pin, "hide", list);
	json_decref(list);
}

/*
 * Adds the causes to the pin. Their details have this machine's paths and addresses, so only those stay by which retest
 * recognises a race.
 */
static void add_causes(json_t *pin, const struct causes *causes)
{
	json_t *list = causes_json(causes);

	for (size_t i = 0; i < causes->n; i++) {
		const json_t *all = causes->v[i].details;
		json_t *kept = json_pack("{s:O, s:O, s:O*}", "parked", json_object_get(all, "parked"), "other",
					 json_object_get(all, "other"), "variables", json_object_get(all, "variables"));

		json_object_del(json_array_get(list, i), "details");
		if (kept)
			json_object_set_new(json_array_get(list, i), "details", kept);
	}
	if (causes->n)
		json_object_set(pin, "causes", list);
	json_decref(list);
}

/*
 * Returns a copy of the config of run.json, with unknown options but without those that are local to this machine. The
 * limits stay if the run failed at a limit.
 */
static json_t *portable_config(const struct subject *s)
{
	json_t *config = json_deep_copy(json_object_get(s->rec.header, "config"));
	const char *class = json_string_value(json_object_get(s->failure, "class"));
	const bool needs_limits = class && !strcmp(class, verdict_class_name(CLASS_LIMIT));

	for (const struct config_row *row = config_table; row->key; row++)
		if (row->flags & ROW_LOCAL && !(needs_limits && !strcmp(row->key, "limits")))
			json_object_del(config, row->key);
	json_object_del(json_object_get(config, "scenario"), "vary"); /* "env" has the values of the run */
	if (!json_object_size(json_object_get(config, "scenario")))
		json_object_del(config, "scenario");
	return config;
}

/* ---- paths ---- */

/* The rules that replace this machine's directories by placeholders, and the absolute paths that no rule covers. */
struct paths {
	struct {
		char *from, *to;
	} rule[3]; /* the most specific first */
	size_t n;
	bool ambiguous; /* a string holds a placeholder already */
	struct strvec foreign;
};

static void add_rule(struct paths *p, const char *from, size_t len, const char *to)
{
	if (len < 2 || *from != '/')
		return;
	p->rule[p->n].from = xstrndup(from, len);
	p->rule[p->n++].to = xstrdup(to);
}

/* Adds a rule for the root of the Git checkout, if the run was made in a directory below it. */
static void add_checkout_rule(struct paths *p, const char *recorded)
{
	struct buf up = {0};
	const char *end = recorded + strlen(recorded);
	bool found = access(".git", F_OK) == 0;

	while (!found && (end = memrchr(recorded, '/', (size_t)(end - recorded)))) {
		char *git, *to;
		buf_adds(&up, "/..");
		git = xasprintf(".%s/.git", up.data);
		to = xasprintf("%s%s", PIN_DIR, up.data);
		found = access(git, F_OK) == 0;
		if (found)
			add_rule(p, recorded, (size_t)(end - recorded), to);
		free(git);
		free(to);
	}
	buf_clear(&up);
}

static bool in_name(char c)
{
	return isalnum((unsigned char)c) || (c && strchr("._-+~", c)) || (unsigned char)c > 0x7f;
}

/*
 * Adds the absolute path that begins at `at` to p->foreign, if it exists here and is not in a directory that every
 * machine has.
 */
static void note_foreign(struct paths *p, const char *at)
{
	static const char common[] = "usr|bin|sbin|lib|lib64|etc|dev|proc|sys";
	size_t len = 0, first = strcspn(at + 1, "/");
	char *path;

	while (in_name(at[len]) || at[len] == '/')
		len++;
	/* Two slashes begin the authority of a URL. */
	if (!first || first + 1 >= len || word_index(common, at + 1, first) >= 0)
		return;
	path = xstrndup(at, len);
	if (access(path, F_OK) == 0 && !strvec_has(&p->foreign, path))
		strvec_add(&p->foreign, path);
	free(path);
}

static void make_portable(void *ctx, const char *text, struct buf *out)
{
	struct paths *p = ctx;

	p->ambiguous |= strstr(text, PIN_DIR) || strstr(text, PIN_HOME);
	for (const char *at = text; *at;) {
		/* A path may follow a short option directly, as in -I/src. */
		bool after_option = at - text >= 2 && at[-2] == '-' && (at - text == 2 || at[-3] == ' ');
		bool begins = *at == '/' && (at == text || !in_name(at[-1]) || after_option);
		size_t i = 0, len = 0;
		for (; begins && i < p->n; i++) {
			len = strlen(p->rule[i].from);
			if (!strncmp(at, p->rule[i].from, len) && !in_name(at[len]))
				break;
		}
		if (begins && i < p->n) {
			buf_adds(out, p->rule[i].to);
			at += len;
			continue;
		}
		if (begins)
			note_foreign(p, at);
		buf_addc(out, *at++);
	}
}

/*
 * Returns whether another foreign path lies below `dir`. The directory then needs no note of its own, as with an
 * interpreter and the start of its search path.
 */
static bool has_foreign_below(const struct paths *p, const char *dir)
{
	const size_t len = strlen(dir);

	for (size_t i = 0; i < p->foreign.n; i++)
		if (!strncmp(p->foreign.v[i], dir, len) && p->foreign.v[i][len] == '/')
			return true;
	return false;
}

/*
 * Returns whether a directory for temporary files is `home` or lies below it, as it often does in containers. Such a
 * home gets no placeholder, because temporary files do not move with it.
 */
static bool holds_temporary_files(const char *home, const char *tmpdir)
{
	const char *const dirs[] = {"/tmp", "/var/tmp", tmpdir};
	size_t len = strlen(home);

	while (len && home[len - 1] == '/')
		len--;
	for (size_t i = 0; i < ARRAY_LEN(dirs); i++)
		if (dirs[i] && !strncmp(dirs[i], home, len) && (!dirs[i][len] || dirs[i][len] == '/'))
			return true;
	return false;
}

/*
 * Removes the members that name paths inside an image from the JSON form of a program, if it has an image. Of each
 * volume, only the source remains.
 */
static void drop_image_paths(json_t *program)
{
	static const char *const inside[] = {"cmd", "entrypoint", "env", "cwd", "healthcheck", "post_start"};
	const json_t *volumes = json_object_get(program, "volumes");

	if (!json_object_get(program, "root"))
		return;
	for (size_t i = 0; i < ARRAY_LEN(inside); i++)
		json_object_del(program, inside[i]);
	for (size_t i = 0; i < json_array_size(volumes); i++) {
		json_t *volume = json_array_get(volumes, i);
		const char *text = json_string_value(volume);

		if (text)
			json_string_setn(volume, text, strcspn(text, ":"));
	}
}

/* Removes the parts of a pin whose paths no run needs on the host: the causes, and the paths inside images. */
static void keep_host_paths(json_t *pin)
{
	static const char *const lists[] = {"nodes", "workload", "finally"};
	const json_t *scenario = json_object_get(json_object_get(pin, "config"), "scenario");

	json_object_del(pin, "causes");
	for (size_t i = 0; i < ARRAY_LEN(lists); i++) {
		const json_t *programs = json_object_get(scenario, lists[i]);

		for (size_t k = 0; k < json_array_size(programs); k++)
			drop_image_paths(json_array_get(programs, k));
	}
}

/*
 * Returns a copy of the pin in which placeholders replace the working directory, the checkout and the home directory,
 * or NULL with *e. Appends a note for each other path that the run needs.
 */
static json_t *replace_paths(const json_t *pin, const struct subject *s, struct buf *notes, struct err *e)
{
	const char *home = env_get(s->o.env.v, "HOME");
	struct paths p = {0};
	json_t *copy, *used = json_deep_copy(pin);

	add_rule(&p, s->rec.directory, strlen(s->rec.directory), PIN_DIR);
	add_checkout_rule(&p, s->rec.directory);
	if (home && !holds_temporary_files(home, env_get(s->o.env.v, "TMPDIR")))
		add_rule(&p, home, strlen(home), PIN_HOME);
	copy = pin_map_strings(pin, make_portable, &p);
	strvec_clear(&p.foreign);
	keep_host_paths(used);
	json_decref(pin_map_strings(used, make_portable, &p));
	json_decref(used);
	for (size_t i = 0; i < p.foreign.n; i++)
		if (!has_foreign_below(&p, p.foreign.v[i]))
			buf_addf(notes, "%s is outside the checkout; another machine needs it at the same path\n",
				 p.foreign.v[i]);
	for (size_t i = 0; i < p.n; i++) {
		free(p.rule[i].from);
		free(p.rule[i].to);
	}
	strvec_clear(&p.foreign);
	if (!p.ambiguous)
		return copy;
	json_decref(copy);
	err_set(e, 0, "the run's command or options contain %s or %s, which pin files reserve", PIN_DIR, PIN_HOME);
	return NULL;
}

/* ---- the text ---- */

/*
 * Appends a value as indented JSON. What fits on a line stays on one line, so that a pin is short and its changes are
 * easy to review.
 */
static void print_value(struct buf *out, const json_t *j, int depth)
{
	enum { LINE_MAX_BYTES = 90 };
	char *line = json_dumps(j, JSON_ENCODE_ANY);
	const char *key, *separator = "";
	json_t *v;
	size_t i;

	if (strlen(line) <= LINE_MAX_BYTES || (!json_is_object(j) && !json_is_array(j))) {
		buf_adds(out, line);
		free(line);
		return;
	}
	free(line);
	buf_adds(out, json_is_object(j) ? "{" : "[");
	json_object_foreach((json_t *)(uintptr_t)j, key, v)
	{
		json_t *name = json_string(key);
		buf_addf(out, "%s\n%*s", separator, 2 * depth + 2, "");
		print_value(out, name, 0);
		buf_adds(out, ": ");
		print_value(out, v, depth + 1);
		json_decref(name);
		separator = ",";
	}
	json_array_foreach(j, i, v)
	{
		buf_addf(out, "%s\n%*s", i ? "," : "", 2 * depth + 2, "");
		print_value(out, v, depth + 1);
	}
	buf_addf(out, "\n%*s%s", 2 * depth, "", json_is_object(j) ? "}" : "]");
}

/* Returns -1 with *e if a value of -env is not UTF-8. The pin would hold other bytes, so its retest could pass falsely.
 */
static int check_variables(const struct run_options *o, struct err *e)
{
	for (size_t i = 0; i < o->env_options.n; i++) {
		const char *option = o->env_options.v[i];
		json_t *j = json_string(option);

		json_decref(j);
		if (!j)
			return err_set(
				e, 0,
				"the value of -env %.*s is not UTF-8; repeat the run with the name alone, and export it",
				(int)strcspn(option, "="), option);
	}
	return 0;
}

int pin_write(const struct subject *s, const struct pin_request *request, struct buf *out, struct buf *notes,
	      struct err *e)
{
	json_t *pin = json_pack("{s:i}", "simrun_pin", STORED_FORMAT), *portable = NULL;

	if (s->failure)
		json_object_set(pin, "failure", s->failure);
	add_causes(pin, &s->rec.causes);
	json_object_set_new(pin, "directory", json_bytes(request->directory, strlen(request->directory)));
	json_object_set(pin, "argv", json_object_get(s->rec.header, "argv"));
	test_origin_add_to_pin(pin, s->o.test_origin);
	json_object_set(pin, "compose", s->o.compose_origin);
	pin_add_variables(pin, &s->o, request->variables, notes);
	json_object_set_new(pin, "seed", json_seed(s->seed));
	add_faults(pin, &s->plan);
	json_object_set(pin, "bounds", s->o.bounds);
	add_hidden(pin, &s->o);
	json_object_set_new(pin, "config", portable_config(s));
	if (check_variables(&s->o, e) == 0 && pin_remove_secrets(&pin, s, request, notes, e) == 0)
		portable = replace_paths(pin, s, notes, e);
	json_decref(pin);
	if (!portable)
		return -1;
	print_value(out, portable, 0);
	buf_adds(out, "\n");
	json_decref(portable);
	return 0;
}
