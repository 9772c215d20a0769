#include "trial/reproduce.h"

#include "base/text.h"
#include "masking/masking.h"
#include "masking/placeholders.h"
#include "run/host_files/epoch.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

static void add_program(struct buf *out, const struct run_options *o)
{
	/* "--" keeps a program's name from being taken for a subcommand or an option. */
	if (o->cfg.argv[0] && strchr(o->cfg.argv[0], '/') == NULL)
		buf_adds(out, "-- ");
	for (char **a = o->cfg.argv; *a; a++) {
		if (a != o->cfg.argv)
			buf_addc(out, ' ');
		shell_quote(out, *a);
	}
}

void repro_arguments(struct buf *out, const struct run_options *o)
{
	if (o->repro.len)
		buf_add(out, o->repro.data, o->repro.len);
	add_program(out, o);
}

static void add_given_options(struct buf *out, const struct run_options *o)
{
	static const char now[] = "-epoch now ";
	const char *at = o->epoch_now && o->repro.len ? memmem(o->repro.data, o->repro.len, now, sizeof now - 1) : NULL;
	size_t before = at ? (size_t)(at - o->repro.data) : o->repro.len;

	if (before)
		buf_add(out, o->repro.data, before);
	if (at)
		buf_add(out, at + sizeof now - 1, o->repro.len - before - (sizeof now - 1));
}

/*
 * Appends -epoch and the exceeded limit, where simrun chose their values. They follow the user's options, so that they
 * override the file of -c.
 */
static void add_derived_options(struct buf *out, const struct run_options *o, const struct trial *run)
{
	enum limit_kind limit = run->res.limit;

	if (o->epoch_now || (!o->epoch_given && run->cfg.epoch_s != EPOCH_EARLIEST_DEFAULT)) {
		buf_adds(out, "-epoch ");
		epoch_format(out, run->cfg.epoch_s);
		buf_addc(out, ' ');
	}
	if (run->res.cls == CLASS_LIMIT && !run->cfg.limits.given[limit]) {
		buf_addf(out, "-max-%s ", limit_name(limit));
		limit_format(out, limit, run->cfg.limits.max[limit]);
		buf_addc(out, ' ');
	}
}

/*
 * Puts variables in place of the command's secrets, and returns whether it would not work as it is printed. A command
 * from a shard's journal already has stars.
 */
static bool hide_secrets(struct buf *command)
{
	return secrets_replace_in_command(command) || masking_would_change(command->data) ||
	       strstr(command->data, "***");
}

bool repro_needs_directory(const struct run_options *o)
{
	struct buf arguments = {0};
	bool has_secret;

	repro_arguments(&arguments, o);
	has_secret = arguments.len && hide_secrets(&arguments);
	buf_clear(&arguments);
	return has_secret;
}

void repro_command(struct buf *out, const struct run_options *o, const struct trial *run, const char *const *faults)
{
	buf_reset(out);
	shell_quote(out, program_invocation_name);
	buf_addf(out, " -seed %" PRIu64 " ", run->cfg.seed);
	if (o->check && run->res.cls == CLASS_NONDETERMINISM) /* only -check shows that two runs differ */
		buf_adds(out, "-check ");
	for (; faults && *faults; faults++) {
		buf_adds(out, "-fault ");
		shell_quote(out, *faults);
		buf_addc(out, ' ');
	}
	add_given_options(out, o);
	add_derived_options(out, o, run);
	add_program(out, o);
	if (out->data[out->len - 1] == ' ') /* there is no program, because the file of -c names the programs */
		out->data[--out->len] = 0;
	if (!hide_secrets(out) || !run->dir)
		return;
	buf_reset(out);
	shell_quote(out, program_invocation_name);
	buf_adds(out, " replay ");
	shell_quote(out, run->dir);
}
