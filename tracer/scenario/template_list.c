#include "tracer/scenario/template_list.h"

#include "base/array.h"
#include "base/io.h"
#include "base/mem.h"
#include "run/config/guestenv.h"
#include "tracer/host_files/access_log.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/node_root.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct reader {
	struct sim *s;
	const char *node, *root;
	struct template_list *list;
	struct err *e;
};

/* An O_PATH descriptor, or -1 with errno. The path becomes an input of the run. */
static int find(const struct reader *r, const char *path)
{
	const int root = view_open(r->root ? r->root : "/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	char *full = xasprintf("%s%s", r->root ? r->root : "", path);
	int fd;

	access_lookup(r->s, -1, 0, full);
	free(full);
	fd = open_in_root(root, path);
	close_keeping_errno(root);
	return fd;
}

/* 0 with errno if the path leads nowhere. */
static mode_t mode_of(const struct reader *r, const char *path)
{
	const int fd = find(r, path);
	struct stat st;
	const bool found = fd >= 0 && !view_fstat(fd, &st);

	close_keeping_errno(fd);
	return found ? st.st_mode : 0;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static int read_names(const struct reader *r, const char *dir, struct strvec *names)
{
	const int found = find(r, dir);
	struct vdir all = {0};
	int rc = -errno;

	if (found >= 0) {
		access_note(r->s, ACCESS_READ, found, "");
		const int fd = view_reopen(found, O_RDONLY | O_DIRECTORY);

		rc = fd < 0 ? -errno : view_list(&all, fd);
		close_keeping_errno(fd);
	}
	close_keeping_errno(found);
	for (size_t i = 0; i < all.n; i++)
		if (!command_name_is_skipped(vdir_name(&all, i)))
			strvec_add(names, vdir_name(&all, i));
	vdir_clear(&all);
	if (rc < 0)
		return err_set(r->e, -rc, "cannot read the directory %.300s", dir);
	if (names->n)
		qsort(names->v, names->n, sizeof *names->v, by_name);
	return 0;
}

static int add_command(const struct reader *r, struct test_template *t, const char *name, enum command_kind kind)
{
	char *path = xasprintf("%s/%s", t->dir, name);
	const mode_t mode = mode_of(r, path);
	int rc = 0;

	if (S_ISREG(mode) && (mode & 0111)) {
		ARRAY_APPEND(t->command, t->n, (struct test_command){kind, r->node, path, strrchr(path, '/') + 1});
		t->kinds |= kind;
		return 0;
	}
	if (!mode)
		rc = err_set(r->e, errno, "cannot open the command %.300s", path);
	else if (!S_ISDIR(mode))
		rc = err_set(r->e, 0, "the command %.300s is not executable; use chmod +x, or rename it", path);
	free(path);
	return rc;
}

static struct test_template *template_at(struct template_list *list, const char *dir)
{
	for (size_t i = 0; i < list->n; i++)
		if (!strcmp(list->template[i].dir, dir))
			return &list->template[i];
	ARRAY_APPEND(list->template, list->n, (struct test_template){.dir = xstrdup(dir)});
	return &list->template[list->n - 1];
}

/* Returns the number of commands in `dir`, or -1. */
static int add_template(const struct reader *r, const char *dir, struct strvec *names)
{
	int rc = read_names(r, dir, names);
	struct test_template *t = template_at(r->list, dir);
	const size_t before = t->n;

	for (size_t i = 0; !rc && i < names->n; i++)
		if (command_kind_of(names->v[i]))
			rc = add_command(r, t, names->v[i], command_kind_of(names->v[i]));
	if (t->n)
		return rc < 0 ? -1 : (int)(t->n - before);
	free(t->dir); /* it is the last one */
	r->list->n--;
	return rc;
}

int template_list_add(struct template_list *list, struct sim *s, const char *node, const char *root, const char *dir,
		      struct err *e)
{
	const struct reader r = {s, node, root, list, e};
	struct strvec names = {0};
	int rc = add_template(&r, dir, &names);
	const bool is_template = rc > 0;

	for (size_t i = 0; rc >= 0 && !is_template && i < names.n; i++) {
		char *path = xasprintf("%s/%s", dir, names.v[i]);
		struct strvec inner = {0};

		if (S_ISDIR(mode_of(&r, path)))
			rc = add_template(&r, path, &inner);
		strvec_clear(&inner);
		free(path);
	}
	strvec_clear(&names);
	return MIN(rc, 0);
}

int template_list_check(const struct template_list *list, const char *dir, struct err *e)
{
	for (size_t i = 0; i < list->n; i++)
		if (!(list->template[i].kinds & (COMMAND_DRIVERS | COMMAND_ANYTIME)))
			return err_set(
				e, 0,
				"%.300s needs a parallel_driver_, serial_driver_, singleton_driver_ or anytime_ command",
				list->template[i].dir);
	if (list->n)
		return 0;
	return err_set(e, 0,
		       "no test commands in %.300s or its subdirectories; expected names such as parallel_driver_NAME",
		       dir);
}
