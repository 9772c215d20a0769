#include "store/pack/public.h"

#include "base/array.h"
#include "base/io.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "base/whole_file.h"
#include "masking/files.h"
#include "masking/passed.h"
#include "masking/syntax.h"
#include "run/host_files/format.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "store/pack/held_secrets.h"
#include "store/pack/installed.h"
#include "store/pack/layout.h"
#include "store/pack/origin.h"
#include "store/rundir/input_store.h"
#include "store/rundir/pages.h"
#include "store/rundir/secret_record.h"

#include <errno.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* files are scanned in pieces that overlap by the longest possible variable */
enum { PIECE = 4 << 20, OVERLAP = 128 << 10 };

enum { SHORTEST_PIN = 6 }; /* a shorter value of -env NAME, such as "test", gets no warning */

/* ---- the files that the run read ---- */

static int open_input(const struct inputs *in, const struct input *f)
{
	return f->stored ? fcntl(in->store, F_DUPFD_CLOEXEC, 0) : input_open_unchanged(in, f);
}

static bool read_piece(int fd, const struct input *f, int64_t at, struct buf *piece)
{
	const size_t n = (size_t)MIN(f->size - at, PIECE + OVERLAP);

	buf_reset(piece);
	if (pread(fd, buf_reserve(piece, n + 1), n, (f->stored ? f->offset : 0) + at) != (ssize_t)n)
		return false;
	piece->len = n;
	piece->data[n] = 0;
	return true;
}

/*
 * Returns why the file's name or mode makes it a secret, or NULL. The mode of a file in an image is ignored, because it
 * says nothing about who may have the image. Only a public archive counts a mode that the umask gives to every file of
 * the project, or the mode and the directory of an installed file.
 */
static const char *reason_by_attributes(const struct run_secrets *s, const struct inputs *in, const struct input *f)
{
	if (f->use == INPUT_EXECUTED)
		return NULL;
	if (secret_file_name(f->path))
		return "a file of credentials";
	if (!s->is_public && secret_files_private_by_default() && input_path_below(f->path, in->cwd))
		return NULL;
	if (!s->is_public && input_is_private_elsewhere(in, f) &&
	    (installed_by_path(f->path, in->cwd) || installed_by_marker(f->path, in->checkout)))
		return NULL;
	if (!input_root_at(in, f->path) && (!(f->mode & S_IROTH) || input_is_private_elsewhere(in, f)))
		return "not readable for everyone";
	return NULL;
}

/* Returns whether the file is in the project and belongs to no library. Only such files are searched for tokens. */
static bool is_own_file(const struct inputs *in, const struct input *f)
{
	return secret_file_is_own(f->path, in->cwd) && !inputs_is_system_path(in, f->path);
}

/* Returns why this piece of a file makes the file a secret, as text that the caller frees; or NULL. */
static char *reason_by_content(struct secrets *values, const struct buf *piece, bool is_own)
{
	const struct secret *x = secrets_within(values, piece->data, piece->len);
	struct secret_scan scan = {.at = piece->data, .end = piece->data + piece->len, .syntax = SECRETS_IN_TEXT};

	if (x)
		return xasprintf("it has the value of %s", x->name);
	if (memchr(piece->data, 0, piece->len))
		return NULL;
	if (secret_has_private_key(piece->data, piece->len))
		return xstrdup("it has a private key");
	while (is_own && secret_scan_next(&scan))
		if (secret_is_distinctive(scan.value, scan.length) && !secrets_is_kept(values, scan.value, scan.length))
			return xstrdup("it has a token, or a URL with a secret");
	return NULL;
}

static const char *reason_by_origin(enum origin origin)
{
	if (origin == ORIGIN_SETTINGS)
		return "it may hold settings, and Git does not track it";
	if (origin == ORIGIN_CHANGED)
		return "it may differ from the file that Git has";
	return origin == ORIGIN_UNKNOWN ? "not tracked by Git, installed or built" : NULL;
}

/* Adds the values of the input file to s->values, if it is private or has a private key. */
static void learn_values(struct run_secrets *s, const struct inputs *in, const struct input *f)
{
	const bool is_secret = reason_by_attributes(s, in, f);
	const bool is_private = f->use != INPUT_EXECUTED && !(f->mode & S_IROTH) && !input_root_at(in, f->path);
	struct file_pieces pieces = {.offset = f->stored ? f->offset : 0, .size = f->size};

	if (!is_secret && !is_private && f->size > OVERLAP)
		return;
	pieces.fd = open_input(in, f);
	while (file_pieces_next(&pieces)) {
		if (is_secret || secret_has_private_key(pieces.text.data, pieces.text.len))
			secrets_add_file(&s->values, f->path, &pieces.text);
		else if (is_private)
			secrets_add_private_file(&s->values,
						 &(struct read_file){f->path, &pieces.text, .is_private = true});
	}
	close_keeping_errno(pieces.fd);
	buf_clear(&pieces.text);
}

/*
 * Returns where the input file came from. Unless that is the project or installed software, also adds values from the
 * file to the secrets in s->values, because the run may have printed the values of a file that the archive leaves out.
 */
static enum origin learn_origin(struct run_secrets *s, struct origins *o, const struct input *f, struct buf *piece)
{
	const int fd = open_input(&o->inputs, f);
	struct buf source = {0};
	const enum origin origin = read_piece(fd, f, 0, piece) ? origin_of(o, f, piece, &source) : ORIGIN_UNKNOWN;

	if (origin == ORIGIN_LOCAL_CODE || origin == ORIGIN_SETTINGS)
		secrets_add_source(&s->values, &source);
	else if (reason_by_origin(origin) && f->size <= SETTINGS_BYTES_MAX)
		secrets_add_presumed(&s->values, f->path, piece);
	if (origin == ORIGIN_SETTINGS)
		secrets_add_unlabelled(&s->values, &source);
	else if (!fnmatch("@(*.env|.env*|*secret*|*credential*)", basename(f->path), FNM_EXTMATCH) &&
		 reason_by_origin(origin))
		secrets_add_unlabelled(&s->values, piece);
	buf_clear(&source);
	close_keeping_errno(fd);
	return origin;
}

/* Does the same for a plain archive, which learns only from the project's own files that Git does not have. */
static enum origin learn_uncommitted(struct run_secrets *s, struct origins *o, const struct input *f, struct buf *piece)
{
	int fd;

	if (f->size > SETTINGS_BYTES_MAX || !origin_is_uncommitted(o, f))
		return ORIGIN_PROJECT;
	fd = open_input(&o->inputs, f);
	if (read_piece(fd, f, 0, piece))
		secrets_add_own_file(&s->values, &(struct read_file){.path = f->path, .text = piece});
	close_keeping_errno(fd);
	return ORIGIN_LOCAL_CODE;
}

/* Returns a reason like reason_by_content() if learn_uncommitted() has taken a secret from this text of `f`. */
static char *reason_by_setting(const struct secrets *values, const struct input *f, const struct buf *text)
{
	struct secrets own = {0};
	char *reason = NULL;

	secrets_add_own_file(&own, &(struct read_file){.path = f->path, .text = text});
	for (size_t i = 0; !reason && i < own.n; i++) {
		const struct secret *x = secrets_with_value(values, own.v[i]->value, own.v[i]->length);

		if (x && x->kind == SECRET_VALUE && x->distinctive && !x->kept)
			reason = xasprintf("it has the value of %s", x->name);
	}
	secrets_clear(&own);
	return reason;
}

/*
 * Adds a warning for each distinctive value of -env NAME that occurs in `text`. Such a value stays in the
 * archive, because a replay needs the paths and files that contain it. `where` names the text.
 */
static void note_passed(struct run_secrets *s, const struct buf *text, const char *where)
{
	for (size_t i = 0; i < s->values.n; i++) {
		const struct secret *x = s->values.v[i];

		if (x->passed && x->distinctive && !x->kept && memmem(text->data, text->len, x->value, x->length))
			strvec_addf(&s->warnings, "the value of %s %s stays in %s", x->name,
				    x->presumed ? "looks like no key, and" : "may be a key, but", where);
	}
}

/* Adds the input to s->files, with the reason, if a public archive must leave it out. */
static void check_input(struct run_secrets *s, const struct inputs *in, struct input *f, enum origin origin,
			struct buf *piece)
{
	const char *known = reason_by_attributes(s, in, f);
	const bool is_own = origin == ORIGIN_LOCAL_CODE || (origin != ORIGIN_INSTALLED && is_own_file(in, f));
	char *reason = known ? xstrdup(known) : NULL;
	const int fd = known ? -1 : open_input(in, f);

	for (int64_t at = 0; !reason && at < f->size; at += PIECE)
		reason = read_piece(fd, f, at, piece) ? reason_by_content(&s->values, piece, is_own)
						      : xstrdup("it cannot be checked");
	if (!reason && reason_by_origin(origin)) {
		reason = xstrdup(reason_by_origin(origin));
		s->by_origin++;
	}
	if (!reason && origin == ORIGIN_LOCAL_CODE && !s->is_public)
		reason = reason_by_setting(&s->values, f, piece);
	else if (!reason && origin == ORIGIN_LOCAL_CODE)
		note_passed(s, piece, f->path);
	if (reason)
		ARRAY_APPEND(s->files, s->n_files, (struct secret_file){f, reason});
	close_keeping_errno(fd);
}

static bool has_content(const struct input *f)
{
	return input_needs_content(f) && f->has_digest && f->size;
}

/*
 * Stores in found[] where each input file came from, which decides whether a public archive may have it. A plain
 * archive leaves out no file for its origin alone. Returns 0, or -1 with *e.
 */
static int find_origins(struct run_secrets *s, const struct inputs *in, const struct pack_options *options,
			enum origin *found, struct err *e)
{
	struct origins o = {0};
	struct buf piece = {0};
	const int rc = origins_open(&o, in, &options->included, e);

	for (size_t i = 0; !rc && i < in->n; i++)
		if (has_content(in->v[i]))
			found[i] = (s->is_public ? learn_origin : learn_uncommitted)(s, &o, in->v[i], &piece);
	s->git_error = o.tracked.error;
	if (!o.tracked.top)
		err_set(&s->git_error, 0, "the project is in no Git repository");
	origins_close(&o);
	buf_clear(&piece);
	return rc;
}

int run_secrets_find(struct run_secrets *s, struct stored_run *r, const struct pack_options *o, struct err *e)
{
	const struct strvec *harmless = &o->harmless;
	const struct inputs *in = &r->inputs;
	char *path = xasprintf("%s/run.json", r->dir);
	struct buf piece = {0};
	enum origin *origins;
	json_t *all;
	int rc;

	*s = (struct run_secrets){.header = json_load_file(path, 0, NULL), .is_public = o->is_public || o->mask};
	free(path);
	if (!s->header)
		return err_set(e, 0, "cannot read %s/run.json", r->dir);
	/* Collect secret values from run.json, the images' settings, files of credentials, and the run's record. */
	all = json_pack("[{s:O*}, O, o*]", "environment", json_object_get(s->header, "environment"), s->header,
			input_roots_json(in));
	secrets_collect(&s->values, all, in->checkout ? in->checkout : ".");
	json_decref(all);
	for (size_t i = 0; i < in->n; i++)
		if (has_content(in->v[i]))
			learn_values(s, in, in->v[i]);
	origins = xcalloc(in->n + 1, sizeof *origins);
	rc = find_origins(s, in, o, origins, e);
	if (!rc && held_secrets_add(&s->values, r->dir, in, e) < 0 && !o->is_private)
		rc = -1;
	secrets_add_passed(&s->values, s->header, s->is_public ? PASSED_ALL : PASSED_RANDOM);
	/* Exempt the values that -env declares harmless. */
	for (size_t i = 0; !rc && i < harmless->n; i++)
		if (!secrets_keep(&s->values, harmless->v[i]))
			rc = err_set(e, 0, "-env %s: the run has no such secret; simrun pack names them",
				     harmless->v[i]);
	/* Decide for each input file whether it must be left out. */
	for (size_t i = 0; !rc && i < in->n; i++)
		if (has_content(in->v[i]))
			check_input(s, in, in->v[i], origins[i], &piece);
	free(origins);
	buf_clear(&piece);
	return rc;
}

/* ---- the run directory ---- */

static void note_common(struct run_secrets *s, const struct buf *text)
{
	for (size_t i = 0; i < s->values.n; i++) {
		const struct secret *x = s->values.v[i];

		if (x->replaced && !x->distinctive && (!x->passed || !x->presumed || x->length >= SHORTEST_PIN) &&
		    !strvec_has(&s->common, x->name) && memmem(text->data, text->len, x->value, x->length))
			strvec_add(&s->common, x->name);
	}
}

static int write_text(const char *dir, const char *name, const struct buf *text, struct err *e)
{
	char *path = input_path_join(dir, name);
	const int rc = whole_file_replace(AT_FDCWD, path, text->data, text->len)
			       ? err_set(e, errno, "cannot write %s", path)
			       : 0;

	free(path);
	return rc;
}

/* Returns whether the file is an HTML page, by its name or by its first bytes, because -html accepts any file name. */
static bool is_page(const char *name, const struct buf *text)
{
	static const char start[] = "<!doctype html>";

	return !fnmatch("*.htm?(l)", name, FNM_EXTMATCH | FNM_CASEFOLD) ||
	       (text->len && !strncmp(text->data, start, strlen(start)));
}

/*
 * Masks the secrets in `text`, and returns whether it has changed. In a pin file, values that are only presumed to be
 * secret stay, because the pin would stop working without the names of its program, test or node.
 */
static bool mask_text(struct secrets *values, struct buf *text, enum mask_format format)
{
	static const char pin_start[] = "{\n  \"simrun_pin\":";
	bool changed;

	if (text->len && !strncmp(text->data, pin_start, strlen(pin_start)))
		secrets_overlook(values, OVERLOOK_PRESUMED);
	/* Binary text of a run's records, such as an environment, is also searched for the forms of secrets. */
	changed = format == MASK_TEXT ? secrets_mask(values, text) : secrets_mask_as(values, text, format);
	secrets_overlook(values, OVERLOOK_NONE);
	return changed;
}

/* Returns how to mask a file of a run directory. A page counts as text, because an older release may have written it.
 */
static enum mask_format format_of_record(const char *name)
{
	return fnmatch("*.json?(l)", name, FNM_EXTMATCH | FNM_PATHNAME) ? MASK_TEXT : MASK_JSON;
}

static bool written_file_has_secret(struct secrets *values, struct buf *text)
{
	return text->len && (secret_has_private_key(text->data, text->len) || secrets_mask_as(values, text, MASK_TEXT));
}

/*
 * Masks one file's `text`, and writes it below `to` unless that is NULL. Returns 0, or -1 with *e. A file that is
 * masked in place keeps its mode, and is not touched if it has no secret.
 */
static int mask_file(struct run_secrets *s, const FTSENT *entry, const char *name, const char *to, struct buf *text,
		     struct err *e)
{
	const bool in_place = to && to != s->copy.path;
	const bool had_source = s->is_public && is_page(name, text) && sources_remove(text);
	const bool changed = (!strncmp(name, "files/", strlen("files/")) && !in_place
				      ? written_file_has_secret(&s->values, text)
				      : mask_text(&s->values, text, in_place ? MASK_TEXT : format_of_record(name))) ||
			     had_source;

	if (changed)
		strvec_add(&s->masked, name);
	note_common(s, text);
	if (!to || (in_place && !changed))
		return 0;
	if (write_text(to, name, text, e) < 0)
		return -1;
	if (in_place && chmod(entry->fts_path, entry->fts_statp->st_mode & ACCESSPERMS) < 0)
		return err_set(e, errno, "cannot restore the mode of %s", entry->fts_path);
	return 0;
}

static int mask_entry(struct run_secrets *s, const FTSENT *entry, const char *name, const char *to, struct err *e)
{
	struct buf text = {0};
	int rc = 0;

	if (entry->fts_info == FTS_D && to) {
		char *path = input_path_join(to, name);

		mkdir(path, 0700); /* if this fails, so does writing its files */
		free(path);
	} else if (entry->fts_info == FTS_DNR || entry->fts_info == FTS_ERR || entry->fts_info == FTS_NS) {
		rc = err_set(e, entry->fts_errno, "cannot read %s", entry->fts_path);
	} else if (entry->fts_info == FTS_F && whole_file_read(AT_FDCWD, entry->fts_path, &text, SIZE_MAX) < 0) {
		rc = err_set(e, errno, "cannot read %s", entry->fts_path);
	} else if (entry->fts_info == FTS_F) {
		rc = mask_file(s, entry, name, to, &text, e);
	}
	buf_clear(&text);
	return rc;
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

/*
 * Masks the files below `from` and writes them below `to`. If `to` is NULL, only records what would be masked. Relative
 * paths that match the pattern `skipped` are left out. Returns 0, or -1 with *e.
 */
static int mask_tree(struct run_secrets *s, char *from, const char *to, const char *skipped, struct err *e)
{
	FTS *tree = fts_open((char *[]){from, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
	int rc = 0;

	if (!tree)
		return err_set(e, errno, "cannot read %s", from);
	for (FTSENT *entry; !rc && (entry = fts_read(tree));) {
		const char *name = entry->fts_path + strlen(from) + (entry->fts_level > 0);

		if (!fnmatch(skipped, name, FNM_EXTMATCH))
			fts_set(tree, entry, FTS_SKIP);
		else
			rc = mask_entry(s, entry, name, to, e);
	}
	fts_close(tree);
	return rc;
}

int run_secrets_mask(struct run_secrets *s, const char *dir, struct err *e)
{
	char *inside = xasprintf("%s/.", dir), *real = *dir ? realpath(inside, NULL) : NULL;
	const int rc = real ? mask_tree(s, real, real, "*" PACK_SUFFIX, e) : err_set(e, errno, "-mask %s", dir);

	free(inside);
	free(real);
	return rc;
}

/*
 * The entries of a run directory that are not copied with masking. run.json and inputs.json are written separately. The
 * files that the run wrote can have any encoding, and a replay makes them again.
 */
static const char not_copied[] =
	"@(files|replay|run.json|" SUMMARY_PAGE_NAME "|" INPUTS_FILE "|" SECRET_RECORD_NAME ")";

int run_secrets_inspect(struct run_secrets *s, const struct stored_run *r, struct err *e)
{
	json_decref(secrets_replace(&s->values, s->header));
	for (const struct input_root *root = r->inputs.roots; root; root = root->next)
		json_decref(secrets_replace(&s->values, root->config));
	return mask_tree(s, r->dir, NULL, SECRET_RECORD_NAME, e);
}

bool run_secrets_any(const struct run_secrets *s)
{
	bool any = s->n_files || s->masked.n;

	for (size_t i = 0; i < s->values.n; i++)
		any |= s->values.v[i]->replaced;
	return any;
}

/*
 * Returns false for a path that did not exist and contains a secret, so that it is left out of inputs.json. A program
 * may have looked for a file that is named like its argument.
 */
static bool is_worth_recording(struct input *f, void *values)
{
	return f->mode || !secrets_within(values, f->path, strlen(f->path));
}

static int write_inputs(struct run_secrets *s, struct inputs *in, struct err *e)
{
	const struct secret *x;
	struct buf text = {0};
	int rc;

	for (size_t i = 0; i < s->n_files; i++)
		s->files[i].input->has_digest = false;
	for (struct input_root *root = in->roots; root; root = root->next) {
		json_t *config = secrets_replace(&s->values, root->config);

		json_decref(root->config);
		root->config = config;
	}
	inputs_filter(in, is_worth_recording, &s->values);
	inputs_format(in, &text);
	note_passed(s, &text, "a path that the run used");
	secrets_overlook(&s->values, OVERLOOK_ALL);
	x = secrets_within(&s->values, text.data, text.len);
	secrets_overlook(&s->values, OVERLOOK_NONE);
	rc = x ? err_set(e, 0, "the value of %s is in a path that the run used; if it is harmless, add -env %s",
			 x->name, x->name)
	       : write_text(s->copy.path, INPUTS_FILE, &text, e);
	buf_clear(&text);
	return rc;
}

static int write_header(struct run_secrets *s, struct err *e)
{
	json_t *header = secrets_replace(&s->values, s->header), *lengths = json_object(), *files = json_array();
	struct buf text = {0};
	int rc;

	for (size_t i = 0; i < s->values.n; i++)
		if (s->values.v[i]->replaced)
			json_object_set_new(lengths, s->values.v[i]->name,
					    json_integer((json_int_t)s->values.v[i]->length));
	for (size_t i = 0; i < s->n_files; i++)
		json_array_append_new(files, json_exact(s->files[i].input->path));
	json_object_set_new(header, PACK_WITHHELD, json_pack("{s:o, s:o}", "variables", lengths, "files", files));
	text.data = json_dumps(header, JSON_INDENT(2));
	ENSURE(text.data);
	text.len = strlen(text.data);
	/* a command may quote a value in a way that no placeholder can express */
	secrets_mask_values(&s->values, &text);
	note_common(s, &text);
	rc = write_text(s->copy.path, "run.json", &text, e);
	buf_clear(&text);
	json_decref(header);
	return rc;
}

int run_secrets_remove(struct run_secrets *s, struct stored_run *r, struct err *e)
{
	if (json_flag_at(s->header, "env_all"))
		strvec_add(
			&s->warnings,
			"-env-all has passed every variable, and only recognised secrets are left out; prefer -env NAME");
	strvec_clear(&s->masked); /* of an inspection */
	if (temp_dir_create(&s->copy, e) < 0 || write_inputs(s, &r->inputs, e) < 0 || write_header(s, e) < 0)
		return -1;
	return mask_tree(s, r->dir, s->copy.path, not_copied, e);
}

void run_secrets_print(const struct run_secrets *s, bool removed)
{
	const char *start = removed ? "left out:" : "warning: it holds";

	for (size_t i = 0; i < s->n_files; i++) {
		printf("%s ", start);
		printable_put(stdout, s->files[i].input->path);
		printf(" (%s)\n", s->files[i].reason);
	}
	if (s->by_origin)
		puts("-include PATH keeps a file of unknown origin");
	for (size_t i = 0; i < s->values.n; i++)
		if (s->values.v[i]->replaced || s->values.v[i]->masked)
			printf("%s the value of %s\n", start, s->values.v[i]->name);
	for (size_t i = 0; i < s->masked.n; i++) {
		printf("%s secrets in ", start);
		printable_put(stdout, s->masked.v[i]);
		putchar('\n');
	}
	run_secrets_warn(s, removed);
}

void run_secrets_warn(const struct run_secrets *s, bool removed)
{
	if (s->by_origin && *s->git_error.msg) {
		fputs("warning: files do not count as tracked: ", stdout);
		printable_put(stdout, s->git_error.msg);
		putchar('\n');
	}
	for (size_t i = 0; removed && i < s->warnings.n; i++) {
		fputs("warning: ", stdout);
		printable_put(stdout, s->warnings.v[i]);
		putchar('\n');
	}
	for (size_t i = 0; removed && i < s->common.n; i++)
		printf("warning: the value of %s is too ordinary to search for, and still occurs without a label\n",
		       s->common.v[i]);
}

void run_secrets_clear(struct run_secrets *s)
{
	for (size_t i = 0; i < s->n_files; i++)
		free(s->files[i].reason);
	free(s->files);
	secrets_clear(&s->values);
	json_decref(s->header);
	strvec_clear(&s->masked);
	strvec_clear(&s->common);
	strvec_clear(&s->warnings);
	temp_dir_remove(&s->copy);
}
