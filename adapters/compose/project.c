#include "adapters/compose/project.h"

#include "base/mem.h"
#include "base/whole_file.h"
#include "image/host_program.h"
#include "masking/masking.h"
#include "run/config/fault_value.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { FILE_MAX = 16 << 20 };

/* The output is a Compose file itself, so its dollar signs are still escaped. */
static void unescape_dollars(json_t *j)
{
	char *text, *end;

	for (size_t i = 0; i < json_array_size(j); i++)
		unescape_dollars(json_array_get(j, i));
	for (void *it = json_object_iter(j); it; it = json_object_iter_next(j, it))
		unescape_dollars(json_object_iter_value(it));
	if (!json_is_string(j))
		return;
	text = end = xstrdup(json_string_value(j));
	for (const char *c = text; *c; c++) {
		c += c[0] == '$' && c[1] == '$';
		*end++ = *c;
	}
	json_string_setn(j, text, (size_t)(end - text));
	free(text);
}

/* Compose is a plug-in of docker, or a program of its own. Neither needs an engine for these commands. */
static int find_compose(struct strvec *command, const char *what, struct err *e)
{
	static const char *const probes[][5] = {{"docker", "compose", "version", "--short"},
						{"docker-compose", "version", "--short"}};
	struct buf version = {0};
	bool is_too_old = false;

	for (size_t i = 0; !command->n && i < ARRAY_LEN(probes); i++) {
		buf_reset(&version);
		if (host_program_output(probes[i], &version, NULL, &(struct err){0}) < 0)
			continue;
		is_too_old = version.len && !strncmp(version.data, "1.", 2); /* it cannot print JSON */
		for (const char *const *word = probes[i]; word[2]; word++)
			strvec_add(command, *word);
	}
	buf_clear(&version);
	if (is_too_old)
		return err_set(
			e, 0,
			"%s needs Compose 2 or later, and the installed docker-compose is version 1; install a newer "
			"one, or give the output of: docker compose config --format json",
			what);
	if (command->n)
		return 0;
	return err_set(e, 0,
		       "%s needs docker compose or docker-compose, and neither is installed; "
		       "or give the output of: docker compose config --format json",
		       what);
}

/* Cuts Compose's complaint about a file of variables before the text that it quotes, which may be a password. */
static void drop_quoted_line(struct err *e)
{
	static const char *const marks[] = {"unterminated quoted value", "in variable name"};

	for (size_t i = 0; i < ARRAY_LEN(marks); i++) {
		char *mark = strstr(e->msg, marks[i]);

		if (mark)
			mark[strlen(marks[i])] = 0;
	}
}

/* Lets masking know the secrets of the .env beside the Compose file, which Compose inserts and may quote. */
static void learn_dotenv(const char *file)
{
	const char *slash = strrchr(file, '/');
	char *directory = slash ? xstrndup(file, (size_t)(slash - file)) : xstrdup(".");
	struct secrets s = {0};

	secrets_add_surroundings(&s, directory);
	masking_learn(&s, 0);
	secrets_clear(&s);
	free(directory);
}

static int run_compose(const struct strvec *files, const char *what, struct buf *out, struct buf *warnings,
		       struct err *e)
{
	struct strvec command = {0};
	int rc = find_compose(&command, what, e);

	for (size_t i = 0; i < files->n; i++) {
		strvec_add(&command, "-f");
		strvec_add(&command, files->v[i]);
	}
	strvec_add(&command, "config");
	strvec_add(&command, "--format");
	strvec_add(&command, "json");
	learn_dotenv(files->v[0]);
	if (!rc && (rc = host_program_output((const char *const *)command.v, out, warnings, e)) < 0)
		drop_quoted_line(e);
	strvec_clear(&command);
	return rc;
}

/* The first reference to a variable, or NULL. */
static const char *find_variable(json_t *j)
{
	const char *found = NULL;

	for (size_t i = 0; !found && i < json_array_size(j); i++)
		found = find_variable(json_array_get(j, i));
	for (void *it = json_object_iter(j); !found && it; it = json_object_iter_next(j, it))
		found = find_variable(json_object_iter_value(it));
	for (const char *c = json_string_value(j); c && (c = strchr(c, '$')); c += 1 + (c[1] == '$'))
		if (c[1] == '{' || c[1] == '_' || isalpha((unsigned char)c[1]))
			return c;
	return found;
}

/*
 * What Compose has still to resolve, or NULL. Profiles and variables without a value also occur in its output, but that
 * has a name, and the network of every service.
 */
static const char *find_unresolved(json_t *project)
{
	const char *name, *variable;
	json_t *service, *value;

	json_object_foreach(json_object_get(project, "services"), name, service) {
		if (json_object_get(project, "name") &&
		    (json_object_get(service, "networks") || json_object_get(service, "network_mode")))
			continue;
		if (json_array_size(json_object_get(service, "profiles")))
			return "profiles";
		json_object_foreach(json_object_get(service, "environment"), variable, value)
			if (json_is_null(value))
				return variable;
	}
	return find_variable(project);
}

static json_t *parse(const struct buf *text, struct err *e)
{
	json_error_t error;
	json_t *j = json_loadb(text->data, text->len, JSON_REJECT_DUPLICATES, &error);

	if (!j)
		err_set(e, 0, "line %d of its JSON: %s", error.line, error.text);
	return j;
}

static json_t *resolve(const struct strvec *files, const char *what, struct buf *warnings, struct err *e)
{
	struct buf text = {0};
	json_t *j = run_compose(files, what, &text, warnings, e) < 0 ? NULL : parse(&text, e);

	buf_clear(&text);
	return j;
}

static json_t *load(const struct strvec *files, struct buf *text, struct buf *warnings, struct err *e)
{
	char what[64];
	json_t *j;

	for (size_t i = 0; i < files->n; i++) {
		buf_reset(text);
		if (whole_file_read(AT_FDCWD, files->v[i], text, FILE_MAX) < 0) {
			err_set(e, errno, "cannot read '%s'", files->v[i]);
			return NULL;
		}
	}
	if (files->n != 1 || text->data[strspn(text->data, " \t\r\n")] != '{')
		return resolve(files, "YAML", warnings, e);
	j = parse(text, e);
	if (!find_unresolved(j))
		return j;
	snprintf(what, sizeof what, "resolving '%.40s'", find_unresolved(j));
	json_decref(j);
	return resolve(files, what, warnings, e);
}

static bool is_given(const struct strvec *files, const struct stat *file)
{
	struct stat st;

	for (size_t i = 0; i < files->n; i++)
		if (!stat(files->v[i], &st) && st.st_dev == file->st_dev && st.st_ino == file->st_ino)
			return true;
	return false;
}

/* Compose applies an override file by itself only if no file is named. */
static void name_overrides(const struct strvec *files, struct buf *warnings)
{
	static const char *const names[] = {"compose.override.yaml", "compose.override.yml",
					    "docker-compose.override.yaml", "docker-compose.override.yml"};
	const char *first = files->v[0], *slash = strrchr(first, '/'), *base = slash ? slash + 1 : first;

	if (word_index("compose.yaml|compose.yml|docker-compose.yaml|docker-compose.yml", base, strlen(base)) < 0)
		return;
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		char *path = xasprintf("%.*s%s", (int)(base - first), first, names[i]);
		struct stat st;

		if (!stat(path, &st) && !is_given(files, &st))
			buf_addf(warnings, "%s%s is not applied; to apply it, add -compose %s",
				 warnings->len ? "\n" : "", names[i], path);
		free(path);
	}
}

json_t *compose_project_load(const struct strvec *files, struct buf *warnings, struct err *e)
{
	struct buf text = {0};
	json_t *j = load(files, &text, warnings, e);

	name_overrides(files, warnings);
	unescape_dollars(j);
	buf_clear(&text);
	return j;
}
