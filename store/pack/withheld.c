#include "store/pack/withheld.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "masking/placeholders.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "store/pack/layout.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { STAND_IN_MAX = 16 << 10, VARIABLES_MAX = 4096, FILES_BYTES_MAX = 1 << 30 };

static void note(struct stored_run *r, const char *what, const char *consequence)
{
	strvec_add(&r->state.withheld, what);
	buf_adds(&r->notes, "the archive lacks ");
	printable_add(&r->notes, what, strlen(what));
	buf_addf(&r->notes, "; %s\n", consequence);
}

/*
 * Adds NAME=VALUE to `values`, for a secret environment variable that pack -public has left out of the archive. The
 * value comes from the user's environment, or else is a stand-in of the original length, so that addresses on the stack
 * stay the same.
 */
static void supply_variable(struct stored_run *r, const char *name, size_t length, struct strvec *values)
{
	char *value = secret_from_environment(name);
	char *stand_in = memset(xcalloc(length + 1, 1), 'x', length), *what = xasprintf("$%s", name);

	strvec_addf(values, "%s=%s", name, value ? value : stand_in);
	note(r, what,
	     value ? "guests get its value from your environment" : "guests get a stand-in unless you export it");
	free(value);
	free(what);
	free(stand_in);
}

/* Opens this machine's version of the file, if that is a regular file of at most `room` bytes. */
static int open_local(const struct inputs *in, const char *path, int64_t room)
{
	const int root = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	struct stat st;
	const int found = input_locate(in, root, path, &st);
	char *link = xasprintf("/proc/self/fd/%d", found);
	const int fd = found >= 0 && S_ISREG(st.st_mode) && st.st_size <= room ? open(link, O_RDONLY | O_CLOEXEC) : -1;

	free(link);
	close_keeping_errno(found);
	close_keeping_errno(root);
	return fd;
}

/*
 * Opens this machine's file at the recorded path itself, instead of in the checkout. Returns -1 if there is none. The
 * sandbox would take it from there in any case, like every file that an archive lacks.
 */
static int open_at_recorded_path(const struct inputs *in, const char *path, int64_t room)
{
	struct inputs unmoved = *in;

	unmoved.checkout = in->cwd;
	return open_local(&unmoved, path, room);
}

static void supply_file(struct stored_run *r, struct input *f, int64_t *room)
{
	struct inputs *in = &r->inputs;
	const bool of_host = !input_root_at(in, f->path), of_project = input_path_below(f->path, in->cwd);
	const int own = of_host ? open_local(in, f->path, *room) : -1;
	const int fd = own < 0 && of_host && of_project ? open_at_recorded_path(in, f->path, *room) : own;
	const int64_t offset = lseek(in->store, 0, SEEK_END),
		      size = fd < 0 ? -1 : input_digest(fd, in->store, &f->digest);

	if (size >= 0) {
		f->stored = f->has_digest = true;
		f->offset = offset;
		f->size = size;
		*room -= size;
	}
	if (!f->stored)
		note(r, f->path,
		     of_project ? "replay it in a checkout that has this file" : "the run needs a file at this path");
	else if (of_project && own >= 0)
		note(r, f->path, "guests get your file from the current directory");
	else
		note(r, f->path, "guests get your file at that path");
	close_keeping_errno(fd);
}

static void supply_files(struct stored_run *r, const json_t *paths)
{
	int64_t room = FILES_BYTES_MAX;

	r->inputs.checkout = getcwd(NULL, 0);
	for (size_t i = 0; i < json_array_size(paths); i++) {
		char *path = json_exact_text(json_array_get(paths, i));
		struct input *f = path ? inputs_find(&r->inputs, path) : NULL;

		if (f && input_needs_content(f) && !f->stored)
			supply_file(r, f, &room);
		free(path);
	}
	free(r->inputs.checkout);
	r->inputs.checkout = NULL;
}

static void expand_in_place(json_t **j, const struct strvec *values)
{
	json_t *expanded = secrets_expand(*j, values->v);

	json_decref(*j);
	*j = expanded;
}

int withheld_supply(struct stored_run *r, struct err *e)
{
	char *path = xasprintf("%s/run.json", r->dir);
	json_t *header = json_load_file(path, 0, NULL), *withheld = json_object_get(header, PACK_WITHHELD), *length;
	struct strvec values = {0};
	const char *name;
	int rc = 0;

	json_object_foreach(json_object_get(withheld, "variables"), name, length) if (values.n < VARIABLES_MAX)
		supply_variable(r, name, MIN((size_t)json_integer_value(length), STAND_IN_MAX), &values);
	supply_files(r, json_object_get(withheld, "files"));
	for (struct input_root *root = r->inputs.roots; root; root = root->next)
		expand_in_place(&root->config, &values);
	expand_in_place(&header, &values);
	if (values.n && json_dump_file(header, path, JSON_INDENT(2)) < 0)
		rc = err_set(e, errno, "cannot write %s", path);
	strvec_clear(&values);
	json_decref(header);
	free(path);
	return rc;
}
