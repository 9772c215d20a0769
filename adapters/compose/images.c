/* What the translation must know of an image: whether it has a health check or test templates. */
#include "adapters/compose/translation.h"

#include "base/io.h"
#include "base/mem.h"
#include "image/name.h"
#include "image/store.h"
#include "run/config/node/settings.h"
#include "run/config/node/test_command.h"
#include "run/config/scenario.h"
#include "run/host_files/record.h"
#include "store/rundir/image_users.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* A directory of templates, and a template. */
enum { TEMPLATE_LEVELS = 2 };

static DIR *open_directory(int root, const char *path)
{
	struct open_how how = {.flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT};
	int fd;

	do /* EAGAIN: a rename anywhere on the machine raced with the lookup of ".." */
		fd = (int)syscall(SYS_openat2, root, path, &how, sizeof how);
	while (fd < 0 && errno == EAGAIN);
	return fd < 0 ? NULL : fdopendir(fd);
}

static void find_commands(int root, const char *path, unsigned levels, struct image_facts *out)
{
	DIR *dir = open_directory(root, path);

	for (const struct dirent *entry; dir && (entry = readdir(dir));) {
		const enum command_kind kind = command_kind_of(entry->d_name);
		char *below = xasprintf("%s/%s", path, entry->d_name);

		out->templates |= kind != 0;
		out->drivers |= (kind & COMMAND_DRIVERS) != 0;
		if (levels > 1 && !command_name_is_skipped(entry->d_name))
			find_commands(root, below, levels - 1, out);
		free(below);
	}
	if (dir)
		closedir(dir);
}

static void find_commands_below(const char *root, const char *path, struct image_facts *out)
{
	const int fd = open(root, O_PATH | O_DIRECTORY | O_CLOEXEC);

	if (fd >= 0)
		find_commands(fd, path, TEMPLATE_LEVELS, out);
	close_keeping_errno(fd);
}

/* While templates are being written, they are often mounted from the host. */
static void find_mounted_commands(const json_t *volumes, struct image_facts *out)
{
	for (size_t i = 0; i < json_array_size(volumes); i++) {
		const char *text = json_string_value(json_array_get(volumes, i)), *rest;
		struct volume_spec v;

		if (!text || volume_spec_parse(text, &v, &(struct err){0}) < 0)
			continue;
		rest = input_path_below(v.target, TEMPLATES_DIR) ? "" : input_path_below(TEMPLATES_DIR, v.target);
		if (v.of_host && rest)
			find_commands_below(v.source, *rest ? rest : "/", out);
		free(v.source);
	}
}

static bool has_health_check(const json_t *config)
{
	const json_t *test = json_object_get(json_object_get(config, "Healthcheck"), "Test");
	const char *kind = json_string_value(json_array_get(test, 0));

	return kind && strcmp(kind, "NONE") != 0;
}

int image_inspect(const struct container *c, struct image_facts *out)
{
	const char *root = text_at(c->node, "root");
	struct image image = {0};
	char *cwd, *source;
	int rc;

	*out = (struct image_facts){0};
	if (!root)
		return 0;
	cwd = getcwd(NULL, 0);
	source = *root == '/' || image_name_in_engine(root) || !cwd ? xstrdup(root) : input_path_join(cwd, root);
	image_helper_start();
	rc = image_store_get(&image, source, c->t->e);
	if (rc < 0) {
		err_wrap(c->t->e, "service %.100s: image %.300s", c->name, root);
	} else {
		out->health_check = has_health_check(image.config);
		find_commands_below(image.dir, TEMPLATES_DIR, out);
		find_mounted_commands(json_object_get(c->node, "volumes"), out);
	}
	image_clear(&image);
	free(source);
	free(cwd);
	return rc;
}
