/* Makes a retest follow today's Compose files, because fixes and regressions are made there too. */
#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/lanes.h"
#include "run/config/node/compose_origin.h"
#include "run/host_files/record.h"
#include "search/flaky/test_options.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *const program_lists[] = {"nodes", "workload", "finally"};

/* Returns whether two JSON values are equal. Either may be NULL. */
static bool is_same(const json_t *a, const json_t *b)
{
	return a == b || json_equal(a, b);
}

/* Returns a new object that has the keys of both objects. Either may be NULL. */
static json_t *keys_of_both(json_t *a, json_t *b)
{
	json_t *all = json_object();

	json_object_update(all, a);
	json_object_update(all, b);
	return all;
}

/* ---- what has changed ---- */

/* Returns a new object that maps the name of each program of the scenario to its settings. */
static json_t *programs_by_name(const json_t *scenario)
{
	json_t *all = json_object(), *program;
	size_t i;

	for (size_t list = 0; list < ARRAY_LEN(program_lists); list++)
		json_array_foreach(json_object_get(scenario, program_lists[list]), i, program)
			json_object_set(all, json_string_value(json_object_get(program, "name")), program);
	return all;
}

/* Returns whether the stored value may stand for a secret. A pin has only the secret's name then. */
static bool hides_secret(const struct subject *s, const json_t *stored)
{
	char *text = json_dumps(stored, JSON_ENCODE_ANY);
	bool found = false;

	for (size_t i = 0; text && i < json_array_size(s->secret_names); i++)
		found |= strstr(text, json_string_value(json_array_get(s->secret_names, i))) != NULL;
	free(text);
	return found;
}

/* Appends the path of each member that differs between the objects, as in "app.env.MODE". It never shows values. */
static void add_differences(struct buf *out, const struct subject *s, const char *prefix, json_t *stored, json_t *today)
{
	json_t *keys = keys_of_both(stored, today), *unused;
	const char *key;

	json_object_foreach(keys, key, unused)
	{
		json_t *before = json_object_get(stored, key), *after = json_object_get(today, key);
		char *path = xasprintf("%s%s%s", prefix, *prefix ? "." : "", key);

		if (json_is_object(before) && json_is_object(after))
			add_differences(out, s, path, before, after);
		else if (!is_same(before, after) && !(after && hides_secret(s, before)))
			buf_addf(out, "%s%s", out->len ? ", " : "", path);
		free(path);
	}
	json_decref(keys);
}

static void print_changes(const struct retest *r, const char *file, const json_t *stored, const json_t *today)
{
	json_t *before = programs_by_name(stored), *after = programs_by_name(today);
	struct buf paths = {0}, line = {0};

	add_differences(&paths, &r->subject, "", before, after);
	if (paths.len) {
		buf_addf(&line, "%s: testing today's %s, which differs from the stored run in: %.1000s", r->name, file,
			 paths.data);
		printable_error(line.data);
	}
	buf_clear(&paths);
	buf_clear(&line);
	json_decref(before);
	json_decref(after);
}

static void print_stored_services(const struct retest *r)
{
	const struct scenario *sc = &r->subject.o.scenario;
	struct buf services = {0}, line = {0};

	for (const struct program *p = sc->program; p < sc->program + sc->n; p++)
		if (p->root)
			buf_addf(&services, "%s%s (%s)", services.len ? ", " : "", p->name, p->root);
	if (services.len) {
		buf_addf(&line,
			 "%s: testing the stored services, not those of today's Compose file or simrun.json: %.1000s",
			 r->name, services.data);
		printable_error(line.data);
	}
	buf_clear(&services);
	buf_clear(&line);
}

/* ---- the new scenario ---- */

/*
 * Copies into the scenario the settings that today's Compose files have changed from `before` to `after`, unless an
 * option of the stored run overrode them.
 */
static void merge_settings(json_t *scenario, json_t *before, json_t *after)
{
	json_t *keys = keys_of_both(before, after), *unused;
	const char *key;

	json_object_foreach(keys, key, unused)
	{
		if (!is_same(json_object_get(scenario, key), json_object_get(before, key)))
			continue;
		if (json_object_get(after, key))
			json_object_set(scenario, key, json_object_get(after, key));
		else
			json_object_del(scenario, key);
	}
	json_decref(keys);
}

static bool has_fault_target(const struct scenario *sc)
{
	for (size_t i = 0; i < sc->n; i++)
		if (sc->program[i].role == ROLE_NODE && sc->program[i].faults)
			return true;
	return false;
}

/* Translates the project of a find of `simrun flaky` in the directory of that command, and adapts it as that command
 * did. */
static int translate_for_tests(struct retest *r, const struct compose_origin *origin, struct scenario *out)
{
	const char *directory = json_string_value(json_object_get(r->subject.o.test_origin, "directory"));
	char *of_run = getcwd(NULL, 0);
	int rc = directory && chdir(directory) < 0 ? err_set(&r->e, errno, "cannot enter %s", directory)
						   : engine_simulator->translate_compose(origin, out, &r->e);

	if (!has_fault_target(&r->subject.o.scenario))
		test_options_exempt_services(out);
	if (directory && strcmp(directory, ".") != 0)
		test_options_anchor_services(out);
	if (!of_run || chdir(of_run) < 0)
		rc = err_set(&r->e, errno, "cannot return to the run's directory");
	free(of_run);
	return rc;
}

static int adopt(struct retest *r, const struct compose_origin *origin, const struct scenario *translation)
{
	struct run_options *o = &r->subject.o;
	json_t *scenario = scenario_json(&o->scenario) ?: json_object(), *today = scenario_json(translation);
	json_t *before = o->compose_origin, *after = compose_origin_json(origin, translation);
	char *text;
	int rc;

	print_changes(r, origin->files.v[0], scenario, today);
	/* Members such as "cpus" stand for options, whose recorded values the stored failure may need. */
	add_differences(&r->changed_options, &r->subject, "", json_object_get(before, "options"),
			json_object_get(after, "options"));
	merge_settings(scenario, json_object_get(before, "settings"), json_object_get(after, "settings"));
	scenario_json_drop_programs(scenario);
	for (size_t i = 0; i < ARRAY_LEN(program_lists); i++)
		json_object_set(scenario, program_lists[i], json_object_get(today, program_lists[i]));
	/* The runs that this retest keeps have today's settings, and the recorded options. */
	json_object_set(before, "settings", json_object_get(after, "settings"));
	text = json_dumps(scenario, JSON_COMPACT);
	ENSURE(text);
	scenario_clear(&o->scenario);
	rc = scenario_parse(&o->scenario, "the services", text, strlen(text), &r->e);
	free(text);
	json_decref(scenario);
	json_decref(today);
	json_decref(after);
	return rc;
}

int retest_update_services(struct retest *r)
{
	const struct run_options *o = &r->subject.o;
	struct scenario translation = {0};
	struct compose_origin origin;
	int rc;

	/* Compose runs natively, so an archive must not choose its files. */
	if (!o->compose_origin || (o->cfg.mirror && o->cfg.mirror->archive)) {
		print_stored_services(r);
		return STATUS_PASS;
	}
	rc = compose_origin_parse(&origin, o->compose_origin, &r->e);
	if (!rc && (o->test_origin ? translate_for_tests(r, &origin, &translation)
				   : engine_simulator->translate_compose(&origin, &translation, &r->e)) < 0)
		rc = err_wrap(&r->e, "cannot translate %s again", origin.files.v[0]);
	if (!rc)
		rc = adopt(r, &origin, &translation);
	if (rc < 0)
		err_wrap(&r->e, "%s", r->name);
	scenario_clear(&translation);
	strvec_clear(&origin.files);
	return rc < 0 ? STATUS_HARNESS : STATUS_PASS;
}
