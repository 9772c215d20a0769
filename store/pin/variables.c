#include "store/pin/variables.h"

#include "base/mem.h"
#include "masking/passed.h"
#include "masking/placeholders.h"
#include "masking/syntax.h"
#include "run/config/node/compose_origin.h"
#include "run/result.h"
#include "store/pack/held_secrets.h"
#include "store/pack/origin.h"
#include "store/rundir/inputs.h"
#include "store/rundir/rundir_secrets.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/*
 * Returns whether a retest of the pin needs the value of this secret. It does not if only the failure's description has
 * it, which may be a token that the run itself made. The secrets of Compose services are not needed either, because a
 * retest takes the services from their file.
 */
static bool is_needed(const json_t *pin, const char *name)
{
	json_t *copy = json_deep_copy(pin), *failure = json_object_get(copy, "failure");
	char *placeholder_end = xasprintf(":%s}", name), *text;
	bool needed;

	if (json_object_get(failure, "symptom"))
		json_object_set(copy, "failure", json_object_get(failure, "symptom"));
	if (json_object_get(copy, "compose"))
		scenario_json_drop_programs(json_object_get(json_object_get(copy, "config"), "scenario"));
	text = json_dumps(copy, 0);
	needed = !text || strstr(text, placeholder_end);
	free(text);
	free(placeholder_end);
	json_decref(copy);
	return needed;
}

/* ---- writing ---- */

/*
 * Returns a new list of the run's -env arguments. For a run directory that does not record them, it has the names of
 * the variables that guests do not get by default.
 */
static struct strvec env_options(const struct run_options *o)
{
	struct strvec options = {0}, defaults = guestenv_make(&options, NULL);

	for (size_t i = 0; i < o->env_options.n; i++)
		strvec_add(&options, o->env_options.v[i]);
	for (size_t i = 0; !o->env_options.n && !o->test_origin && !o->cfg.env_all && i < o->env.n; i++) {
		char *name = xstrndup(o->env.v[i], strcspn(o->env.v[i], "="));
		if (!env_get(defaults.v, name) && strncmp(name, "SIMRUN_", strlen("SIMRUN_")) != 0)
			strvec_add(&options, name);
		free(name);
	}
	strvec_clear(&defaults);
	return options;
}

void pin_add_variables(json_t *pin, const struct run_options *o, const struct strvec *wanted, struct buf *notes)
{
	struct strvec options = env_options(o);
	json_t *list = json_array();

	for (size_t i = 0; i < options.n; i++) {
		char *name = xstrndup(options.v[i], strcspn(options.v[i], "="));

		if (!strvec_has(wanted, name))
			json_array_append_new(list, json_bytes(options.v[i], strlen(options.v[i])));
		free(name);
	}
	for (size_t i = 0; i < wanted->n; i++)
		if (env_get(o->env.v, wanted->v[i]))
			json_array_append_new(list,
					      json_sprintf("%s=%s", wanted->v[i], env_get(o->env.v, wanted->v[i])));
	if (json_array_size(list))
		json_object_set(pin, "env", list);
	if (o->cfg.env_all) {
		json_object_set_new(pin, "env_all", json_true());
		buf_adds(notes, "the run used -env-all, so retest passes its own environment\n");
	}
	json_decref(list);
	strvec_clear(&options);
}

static int keep_wanted(struct secrets *secrets, const struct run_options *o, const struct strvec *wanted, struct err *e)
{
	for (size_t i = 0; i < wanted->n; i++) {
		const char *value = env_get(o->env.v, wanted->v[i]);
		const bool is_secret = secrets_keep(secrets, wanted->v[i]);
		json_t *text = json_string(value);
		const bool valid = value ? text != NULL : is_secret;

		json_decref(text);
		if (!valid)
			return err_set(e, 0, "-env %s: the run had no such variable, or it is not UTF-8", wanted->v[i]);
	}
	return 0;
}

/*
 * Cuts each NAME=VALUE of the list to NAME if the value is or contains a secret. Adds all bare names to `taken`, the
 * variables that a retest takes from its environment.
 */
static void name_variables(json_t *list, struct secrets *secrets, const struct run_options *o, struct strvec *taken)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		char *value = xstrdup(json_string_value(json_array_get(list, i))), *name = strsep(&value, "=");
		const char *recorded = env_get(o->env.v, name);
		struct secret *x = secrets_named(secrets, name);
		const bool is_secret = x && !x->kept && recorded && !strcmp(x->value, recorded);

		if (is_secret) {
			secrets_withhold_whole(secrets, name);
			json_array_set_new(list, i, json_string(name));
		}
		if ((is_secret || !value) && !strvec_has(taken, name))
			strvec_add(taken, name);
		free(name);
	}
}

/* Puts stars in place of the secrets that no placeholder can express, such as the end of an abbreviated value. */
static void mask_remaining(json_t **pin, struct secrets *secrets, struct buf *notes)
{
	char *dumped = json_dumps(*pin, 0);
	struct buf text = {0};

	ENSURE(dumped);
	buf_adds(&text, dumped);
	secrets_mask_values(secrets, &text); /* not the forms of secrets, which a symptom's key may keep */
	if (strcmp(text.data, dumped) != 0) {
		buf_reset(&text);
		buf_adds(&text, dumped);
		secrets_mask_as(secrets, &text, MASK_JSON);
		json_decref(*pin);
		*pin = json_loadb(text.data, text.len, JSON_ALLOW_NUL, NULL);
		ENSURE(*pin);
	}
	for (size_t i = 0; i < secrets->n; i++)
		if (secrets->v[i]->masked)
			buf_addf(
				notes,
				"the pin has stars where the value of %s was quoted or cut; check it with pin -check\n",
				secrets->v[i]->name);
	buf_clear(&text);
	free(dumped);
}

static void note_taken(const json_t *pin, struct secrets *secrets, const struct strvec *taken, struct buf *notes,
		       struct buf *warnings)
{
	char *text = json_dumps(pin, 0);
	const struct secret *x;

	ENSURE(text);
	for (size_t i = 0; i < taken->n; i++) {
		buf_addf(notes, "retest takes %s from its environment; pin -env %s stores the value\n", taken->v[i],
			 taken->v[i]);
		x = secrets_named(secrets, taken->v[i]);
		if (x && !x->kept && !x->distinctive && strstr(text, x->value))
			buf_addf(warnings,
				 "the value of %s is too ordinary to search for, and still occurs in the pin\n",
				 x->name);
	}
	free(text);
}

static void add_withheld(struct strvec *out, const struct strvec *taken, const struct secrets *secrets,
			 const struct run_options *o)
{
	for (size_t i = 0; i < taken->n; i++) {
		const struct secret *x = secrets_named(secrets, taken->v[i]);
		const char *value = x && x->replaced ? x->value : env_get(o->env.v, taken->v[i]);

		if (value)
			strvec_addf(out, "%s=%s", taken->v[i], value);
	}
}

/*
 * Adds the secrets of the files that the stored run read, and those that its directory holds. A constant of a tracked
 * file is committed already. Returns 0, or -1 with *e.
 */
static int add_stored_secrets(const char *dir, struct secrets *secrets, struct err *e)
{
	struct origins origins = {0};
	struct inputs in;
	int rc;

	if (inputs_load(dir, &in, &(struct err){0}) > 0) {
		rundir_set_checkout(&in);
		origins_open(&origins, &in, &(struct strvec){0},
			     &(struct err){0}); /* if it fails, nothing is tracked */
		for (size_t i = 0; i < in.n; i++)
			rundir_add_input_secrets(dir, &in, in.v[i],
						 in.v[i]->has_digest && origin_is_uncommitted(&origins, in.v[i]),
						 secrets);
	}
	rc = held_secrets_add(secrets, dir, &in, e);
	origins_close(&origins);
	inputs_clear(&in);
	return rc;
}

int pin_remove_secrets(json_t **pin, const struct subject *s, const struct pin_request *request, struct buf *notes,
		       struct err *e)
{
	json_t *all = json_pack("[{s:O}, o]", "environment", json_object_get(s->rec.header, "environment"), *pin);
	json_t *names = json_array();
	struct secrets secrets = {0};
	struct strvec taken = {0};
	int rc;

	ENSURE(all);
	secrets_collect(&secrets, all, ".");
	rc = request->run_directory ? add_stored_secrets(request->run_directory, &secrets, e) : 0;
	secrets_add_passed(&secrets, s->rec.header, PASSED_RANDOM);
	if (!rc)
		rc = keep_wanted(&secrets, &s->o, request->variables, e);
	name_variables(json_object_get(*pin, "env"), &secrets, &s->o, &taken);
	*pin = secrets_replace(&secrets, *pin);
	for (size_t i = 0; i < secrets.n; i++) {
		if (!secrets.v[i]->replaced)
			continue;
		json_array_append_new(names, json_string(secrets.v[i]->name));
		if (!strvec_has(&taken, secrets.v[i]->name) && is_needed(*pin, secrets.v[i]->name))
			strvec_add(&taken, secrets.v[i]->name);
	}
	mask_remaining(pin, &secrets, notes);
	note_taken(*pin, &secrets, &taken, notes, request->warnings ?: notes);
	add_withheld(request->withheld, &taken, &secrets, &s->o);
	if (json_array_size(names))
		json_object_set(*pin, "secrets", names);
	strvec_clear(&taken);
	secrets_clear(&secrets);
	json_decref(names);
	json_decref(all);
	return rc;
}

/* ---- reading ---- */

int pin_insert_secrets(json_t **pin, enum pin_purpose purpose, struct err *e)
{
	json_t *written = *pin, *names = json_object_get(written, "secrets");
	struct strvec values = {0};
	struct buf missing = {0};
	int rc = 0;

	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		char *value = secret_from_environment(name);

		strvec_addf(&values, "%s=%s", name, value ? value : name);
		if (!value && is_needed(written, name))
			buf_addf(&missing, " %s", name);
		free(value);
	}
	*pin = secrets_expand(written, values.v);
	if (missing.len && purpose == PIN_TO_RUN)
		rc = err_set(e, 0,
			     "secrets: not set here:%s; export each, or store a harmless one with simrun pin -env NAME",
			     missing.data);
	buf_clear(&missing);
	strvec_clear(&values);
	json_decref(written);
	return rc;
}

int pin_read_variables(struct run_options *o, const json_t *pin, enum pin_purpose purpose, struct err *e)
{
	const json_t *v;
	size_t i;

	json_array_foreach(json_object_get(pin, "env"), i, v)
	{
		const char *option = json_string_value(v);
		if (!*option || *option == '=')
			return err_set(e, 0, "env[%zu]: expected NAME=VALUE or NAME", i);
		if (guestenv_add(&o->env_added, option, &(struct err){0}) < 0 && purpose == PIN_TO_RUN)
			return err_set(e, 0, "env: %s is not set here; export it, or write \"%s=VALUE\" in the pin",
				       option, option);
	}
	if (json_is_true(json_object_get(pin, "env_all")))
		guestenv_inherit(&o->env_added, environ);
	strvec_clear(&o->env);
	o->env = guestenv_make(&o->env_added, environ);
	o->cfg.env = (const char *const *)o->env.v;
	return 0;
}
