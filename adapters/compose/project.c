#include "adapters/compose/project.h"

#include "base/mem.h"
#include "base/whole_file.h"
#include "run/image/host_program.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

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
static int find_compose(struct strvec *command, struct err *e)
{
	static const char *const probes[][4] = {{"docker", "compose", "version"}, {"docker-compose", "version"}};
	struct buf ignored = {0};

	for (size_t i = 0; !command->n && i < ARRAY_LEN(probes); i++) {
		if (host_program_output(probes[i], &ignored, NULL, &(struct err){0}) < 0)
			continue;
		for (const char *const *word = probes[i]; word[1]; word++)
			strvec_add(command, *word);
	}
	buf_clear(&ignored);
	if (command->n)
		return 0;
	return err_set(e, 0,
		       "YAML needs docker compose or docker-compose, and neither is installed; "
		       "or give the output of: docker compose config --format json");
}

static int run_compose(const struct strvec *files, struct buf *out, struct buf *warnings, struct err *e)
{
	struct strvec command = {0};
	int rc = find_compose(&command, e);

	for (size_t i = 0; i < files->n; i++) {
		strvec_add(&command, "-f");
		strvec_add(&command, files->v[i]);
	}
	strvec_add(&command, "config");
	strvec_add(&command, "--format");
	strvec_add(&command, "json");
	if (!rc)
		rc = host_program_output((const char *const *)command.v, out, warnings, e);
	strvec_clear(&command);
	return rc;
}

static int read_text(const struct strvec *files, struct buf *text, struct buf *warnings, struct err *e)
{
	for (size_t i = 0; i < files->n; i++) {
		buf_reset(text);
		if (whole_file_read(AT_FDCWD, files->v[i], text, FILE_MAX) < 0)
			return err_set(e, errno, "cannot read '%s'", files->v[i]);
	}
	if (files->n == 1 && text->data[strspn(text->data, " \t\r\n")] == '{')
		return 0;
	buf_reset(text);
	return run_compose(files, text, warnings, e);
}

json_t *compose_project_load(const struct strvec *files, struct buf *warnings, struct err *e)
{
	struct buf text = {0};
	json_error_t error;
	json_t *j = NULL;

	if (!read_text(files, &text, warnings, e)) {
		j = json_loadb(text.data, text.len, JSON_REJECT_DUPLICATES, &error);
		if (!j)
			err_set(e, 0, "line %d of its JSON: %s", error.line, error.text);
	}
	unescape_dollars(j);
	buf_clear(&text);
	return j;
}
