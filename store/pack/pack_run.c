#include "store/pack/pack_run.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "base/text.h"
#include "store/pack/layout.h"
#include "store/pack/pack.h"
#include "store/rundir/secret_record.h"
#include "store/pack/public.h"
#include "store/pack/stored_run.h"
#include "store/rundir/inputs.h"
#include "store/rundir/rundir.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FILES_SHOWN = 20, MIB = 1 << 20 };

static bool holds_content(const struct input *f)
{
	return (input_needs_content(f) && f->has_digest) || (f->text && *f->text);
}

/*
 * Returns the file's rank in the printed list: 0 if not everyone may read it, 2 if it is in a system directory such as
 * /usr, and otherwise 1.
 */
static int rank(const struct input *f)
{
	static const char *const installed[] = {"/usr", "/lib", "/lib64", "/bin", "/sbin"};

	if (!(f->mode & S_IROTH))
		return 0;
	for (size_t i = 0; i < ARRAY_LEN(installed); i++)
		if (input_path_below(f->path, installed[i]) && !input_path_below(f->path, "/usr/src"))
			return 2;
	return 1;
}

static void print_files(const struct inputs *in, bool all)
{
	size_t shown = 0, other = 0, installed = 0;

	for (int wanted = 0; wanted <= 2; wanted++) {
		for (size_t i = 0; i < in->n; i++) {
			const struct input *f = in->v[i];

			if (!holds_content(f) || rank(f) != wanted)
				continue;
			if (!all && (wanted == 2 || (wanted == 1 && shown >= FILES_SHOWN))) {
				++*(wanted == 2 ? &installed : &other);
				continue;
			}
			fputs("    ", stdout);
			printable_put(stdout, f->path);
			puts(wanted ? "" : " (private: not readable for everyone)");
			shown++;
		}
	}
	if (other)
		printf("    %zu more outside /usr and /lib\n", other);
	if (installed)
		printf("    %zu in /usr and /lib\n", installed);
}

static void print_environment(const char *dir)
{
	char *path = xasprintf("%s/run.json", dir);
	json_t *j = json_load_file(path, 0, NULL), *item;
	size_t i;

	fputs("  the values of these environment variables:", stdout);
	json_array_foreach(json_object_get(j, "environment"), i, item)
	{
		char *text = json_exact_text(item);
		const char *secret = text ? strstr(text, SECRET_PLACEHOLDER) : NULL;
		const size_t name = text ? strcspn(text, "=") : 0;

		if (text && (secret != text + name + 1 || strlen(secret) > strcspn(secret, "}") + 1)) {
			text[name] = 0;
			putchar(' ');
			printable_put(stdout, text);
			if (secret)
				fputs(" (without its secret)", stdout);
		}
		free(text);
	}
	putchar('\n');
	json_decref(j);
	free(path);
}

static bool is_secret(const struct run_secrets *secrets, const struct input *f)
{
	for (size_t i = 0; i < secrets->n_files; i++)
		if (secrets->files[i].input == f)
			return true;
	return false;
}

static void print_advice(const struct run_secrets *secrets, const struct pack_options *o)
{
	if (secrets->copy.path)
		puts("left out: the files that the run wrote; replay -copy-out makes them again\n"
		     "a replay takes the files that are left out from its machine, and the values from its environment or .env");
	if (o->is_private)
		puts("Any of these can hold secrets. Do not publish the archive.");
	else
		puts("simrun cannot recognise all secrets: see docs/reference/secrets.md");
	if (!o->is_private && !o->is_public)
		puts(secrets->copy.path
			     ? "-public also leaves out files of unknown origin, and -private keeps everything"
			     : "-public leaves out files of unknown origin");
}

static void report(const struct stored_run *r, const struct run_secrets *secrets, const char *archive,
		   const struct pack_totals *totals, const struct pack_options *o)
{
	const struct inputs *in = &r->inputs;
	struct buf command = {0};
	size_t contents = 0;

	for (size_t i = 0; i < in->n; i++)
		contents += holds_content(in->v[i]);
	printable_put(stdout, archive);
	printf(" (%.1f MiB; %.1f MiB unpacked) holds:\n", (double)totals->packed_bytes / MIB,
	       (double)totals->bytes / MIB);
	printf("  the run directory: %zu files, with the command line, the output and the trace\n", totals->run_files);
	print_environment(secrets->copy.path ?: r->dir);
	printf("  the names and attributes of %zu paths\n", in->n);
	printf("  the content of %zu files%s:\n", contents, o->list ? "" : " (-list names all)");
	print_files(in, o->list);
	if (totals->left_out)
		printf("left out: %zu links and special files of the run directory\n", totals->left_out);
	for (size_t i = 0; i < in->n; i++) {
		if (input_needs_content(in->v[i]) && !in->v[i]->has_digest && !is_secret(secrets, in->v[i])) {
			fputs("left out, because it is not readable: ", stdout);
			printable_put(stdout, in->v[i]->path);
			putchar('\n');
		}
	}
	run_secrets_print(secrets, !o->is_private);
	print_advice(secrets, o);
	if (totals->bytes > pack_size_limit(totals->packed_bytes))
		buf_addf(&command, PACK_LIMIT_VARIABLE "=%" PRId64 " ", totals->bytes / MIB + 1);
	buf_adds(&command, "simrun replay ");
	shell_quote(&command, archive);
	fputs("replay: ", stdout);
	printable_put(stdout, command.data);
	putchar('\n');
	buf_clear(&command);
}

/* Prints the one line that `pack -all` has for a run, and then any warnings about secrets that the archive still holds.
 */
static void report_briefly(const struct run_secrets *secrets, const char *archive, const struct pack_totals *totals)
{
	const char *separator = "; left out: ";

	printable_put(stdout, archive);
	printf(" (%.1f MiB)", (double)totals->packed_bytes / MIB);
	if (secrets->n_files) {
		printf("%s%zu file%s (-list names all)", separator, secrets->n_files, secrets->n_files == 1 ? "" : "s");
		separator = ", ";
	}
	for (size_t i = 0; i < secrets->values.n; i++)
		if (secrets->values.v[i]->replaced || secrets->values.v[i]->masked) {
			printf("%sthe value of %s", separator, secrets->values.v[i]->name);
			separator = ", ";
		}
	putchar('\n');
	run_secrets_warn(secrets, true);
}

static int check_inputs(struct stored_run *r, const char *dir, struct err *e)
{
	if (!r->has_inputs)
		return err_set(e, 0, "%s has no " INPUTS_FILE "; run the seed again with this simrun, then pack it",
			       dir);
	if (r->inputs.incomplete)
		return err_set(e, 0, "%s cannot be packed: the run used too many paths to record them", dir);
	stored_run_compare(r);
	return stored_run_restore(r, e) < 0 ? err_wrap(e, "%s cannot be packed", dir) : 0;
}

/*
 * Prepares a copy of the run directory without secrets in secrets->copy. The archive takes the directory itself with
 * -private, or if there is nothing to remove. Returns 0, or -1 with *e.
 */
static int remove_secrets(const struct pack_options *o, struct stored_run *r, struct run_secrets *secrets,
			  struct err *e)
{
	if (run_secrets_find(secrets, r, o, e) < 0 || (!o->is_public && run_secrets_inspect(secrets, r, e) < 0))
		return -1;
	if (o->is_public && json_flag_at(secrets->header, "env_all"))
		return err_set(e, 0,
			       "%s cannot have a public archive, because -env-all has stored your whole environment; "
			       "run it with -env NAME for each variable that it needs",
			       o->run);
	return o->is_public || (!o->is_private && run_secrets_any(secrets)) ? run_secrets_remove(secrets, r, e) : 0;
}

static int write_archive(const struct pack_options *o, const char *dir, struct stored_run *r,
			 struct run_secrets *secrets, struct err *e)
{
	struct pack_totals totals;
	json_t *digests;
	char *archive;
	int rc;

	if (check_inputs(r, dir, e) < 0 || remove_secrets(o, r, secrets, e) < 0)
		return -1;
	archive = o->output ? xstrdup(o->output)
			    : xasprintf("%s" PACK_SUFFIX, strchr("/.", dir[strlen(dir) - 1]) ? r->dir : dir);
	digests = o->is_private ? secret_record_digests(r->dir) : json_array();
	rc = pack_write(archive, secrets->copy.path ?: r->dir, &r->inputs, digests, &totals, e);
	json_decref(digests);
	if (!rc && o->all && !o->list)
		report_briefly(secrets, archive, &totals);
	else if (!rc)
		report(r, secrets, archive, &totals, o);
	free(archive);
	return rc;
}

static int mask_reports(const struct pack_options *o, struct stored_run *r, struct run_secrets *secrets, struct err *e)
{
	if (r->has_inputs) {
		stored_run_compare(r);
		/* errors are ignored: a run that cannot be packed has secrets too */
		stored_run_restore(r, &(struct err){0});
	}
	if (!o->run) {
		secrets->is_public = true;
		secrets_add_surroundings(&secrets->values, ".");
	}
	if ((o->run && run_secrets_find(secrets, r, o, e) < 0) || run_secrets_mask(secrets, o->mask, e) < 0)
		return -1;
	printf("files with secrets, now masked: %zu\n", secrets->masked.n);
	return 0;
}

int pack_run(const struct pack_options *o, struct err *e)
{
	char *dir = o->run ? rundir_find(o->run) : NULL;
	struct run_secrets secrets = {0};
	struct stored_run r = {0};
	int rc = -1;

	ENSURE(dir || o->mask);
	if (!dir)
		rc = mask_reports(o, &r, &secrets, e);
	else if (stored_run_is_archive(dir))
		err_set(e, 0, "%s is a file; expected a run directory", dir);
	else if (!rundir_check(dir, e) && !stored_run_open(&r, dir, e))
		rc = o->mask ? mask_reports(o, &r, &secrets, e) : write_archive(o, dir, &r, &secrets, e);
	run_secrets_clear(&secrets);
	stored_run_close(&r);
	free(dir);
	return rc;
}
