/* The images that a run's nodes had as their root directories. The files that it used there are ordinary inputs. */
#ifndef RUN_INPUTS_ROOTS_H
#define RUN_INPUTS_ROOTS_H

#include "image/image.h"
#include "run/host_files/record.h"

struct input_root {
	char *path;           /* in the sandbox */
	char *source;         /* the image, as guests named it */
	json_t *config;       /* as in struct image */
	char *id, *engine_id; /* as in struct image; NULL also if the record has none */
	struct input_root *next;

	/* Not in the file: the image on this machine. See input_root_find(). */
	bool searched;
	struct image image;
	struct err error; /* if image.dir is NULL */
};

/* Takes a reference to `config`, which may be NULL. */
struct input_root *input_root_add(struct inputs *in, const char *path, const char *source, json_t *config);
/* Copies the ids, which may be NULL. */
void input_root_set_ids(struct input_root *r, const char *id, const char *engine_id);
/* The root that holds this path of the sandbox, or NULL. */
struct input_root *input_root_at(const struct inputs *in, const char *path);
void input_roots_clear(struct inputs *in);

json_t *input_roots_json(const struct inputs *in);
/* `j` may be NULL. */
int input_roots_from_json(struct inputs *in, const json_t *j, struct err *e);

#endif
