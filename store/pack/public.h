/* Finds the secrets of a stored run, and prepares an archive without them (docs/reference/secrets.md). */
#ifndef STORE_PACK_PUBLIC_H
#define STORE_PACK_PUBLIC_H

#include "masking/placeholders.h"
#include "store/pack/pack_run.h"
#include "store/pack/stored_run.h"

struct run_secrets {
	struct secrets values;
	json_t *header; /* run.json */
	struct secret_file {
		struct input *input;
		char *reason;
	} *files;
	size_t n_files;
	size_t by_origin;       /* how many of `files` are listed only because of their origin */
	struct err git_error;   /* why Git's files are not known */
	struct strvec masked;   /* the files of the run directory that have a secret */
	struct strvec common;   /* the names of values that are too ordinary to mask, and remain in the run directory */
	struct strvec warnings; /* about other values that stay in the archive */
	bool is_public;         /* the rules of -public and -mask apply */
	struct temp_dir copy;   /* the run directory without secrets */
};

/*
 * Finds the secret values of the run, and the input files that an archive without them must leave out. Returns 0, or -1
 * with *e, as do the next three functions. Call run_secrets_clear() in either case.
 */
int run_secrets_find(struct run_secrets *s, struct stored_run *r, const struct pack_options *o, struct err *e);
/* Records in *s what run_secrets_remove() would remove from the run directory, without writing any file. */
int run_secrets_inspect(struct run_secrets *s, const struct stored_run *r, struct err *e);
/* Returns whether run_secrets_inspect() has found anything to remove. */
bool run_secrets_any(const struct run_secrets *s);
/* Writes a copy of the run directory without secrets to s->copy, and takes the secrets out of r->inputs. */
int run_secrets_remove(struct run_secrets *s, struct stored_run *r, struct err *e);
/* Masks the secrets in all files below `dir`, in place. Archives are skipped. */
int run_secrets_mask(struct run_secrets *s, const char *dir, struct err *e);
/* Prints a line for each secret: that it was left out if `removed`, and otherwise a warning that the archive has it. */
void run_secrets_print(const struct run_secrets *s, bool removed);
/* Prints only the warnings with which that ends: what may remain although it was `removed`, or is missing by accident.
 */
void run_secrets_warn(const struct run_secrets *s, bool removed);
void run_secrets_clear(struct run_secrets *s);

#endif
