/* Finds the secrets of a stored run, and prepares an archive without them (docs/reference/secrets.md). */
#ifndef PACK_PUBLIC_H
#define PACK_PUBLIC_H

#include "engine/pack/pack_run.h"
#include "engine/pack/stored_run.h"
#include "run/secrets/placeholders.h"

struct run_secrets {
	struct secrets values;
	json_t *header; /* run.json */
	struct secret_file {
		struct input *input;
		char *reason;
	} * files;
	size_t n_files;
	size_t by_origin;       /* how many of them are there only for their origin */
	struct err git_error;   /* why Git's files are not known */
	struct strvec masked;   /* the files of the run directory that have a secret */
	struct strvec common;   /* the names of values that are not distinctive, and remain in one of its files */
	struct strvec warnings; /* of what else stays */
	struct temp_dir copy;   /* the run directory without secrets */
};

/* Clear *s in either case. All return 0, or -1 with *e. */
int run_secrets_find(struct run_secrets *s, struct stored_run *r, const struct pack_options *o, struct err *e);
/* Only notes what run_secrets_remove() would remove. */
int run_secrets_inspect(struct run_secrets *s, const struct stored_run *r, struct err *e);
/* Makes s->copy, and takes the secrets out of r->inputs. */
int run_secrets_remove(struct run_secrets *s, struct stored_run *r, struct err *e);
/* Masks the files below `dir` in place. */
int run_secrets_mask(struct run_secrets *s, const char *dir, struct err *e);
/* Prints a line for each secret. */
void run_secrets_print(const struct run_secrets *s, bool removed);
void run_secrets_clear(struct run_secrets *s);

#endif
