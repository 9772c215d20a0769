#include "store/pack/relocate.h"

#include "base/mem.h"
#include "run/host_files/roots.h"
#include "run/sandbox.h"
#include "store/pack/mounts.h"
#include "store/rundir/inputs.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

/*
 * Makes guests see the working directory at the path `directory`. A run that had no -at of its own was started there,
 * so the relative path patterns of its disk options are resolved from there too.
 */
static void start_at(struct run_config *cfg, const char *directory)
{
	if (!cfg->at)
		run_set_behaviour(cfg, BEHAVIOUR_PATTERNS_FOLLOW_AT, true);
	cfg->at = directory;
}

enum { CHANGES_SHOWN = 3 };

/*
 * Makes guests see the host's directory `checkout` at the path at which the run was recorded, as -at does. The paths
 * that were hidden from guests are hidden in the checkout too.
 */
static void show_at_recorded_path(struct run_options *o, const struct rundir_record *rec, const char *checkout)
{
	const size_t n = o->hidden.n;

	if (!strcmp(checkout, rec->directory))
		return;
	if (!o->cfg.at)
		start_at(&o->cfg, rec->directory);
	for (size_t i = 0; i < n; i++) {
		const char *rest = input_path_below(o->hidden.v[i], rec->directory);
		char *moved = rest ? input_path_join(checkout, rest) : NULL;

		if (moved)
			strvec_add(&o->hidden, moved);
		free(moved);
	}
	o->cfg.hidden = (const char *const *)o->hidden.v;
}

/*
 * Changes to the directory in which a run without inputs.json was recorded. If that fails, changes to the project that
 * now contains the run, and adds a note. Returns 0, or -1 with *e.
 */
static int relocate_unrecorded(const struct stored_run *r, struct run_options *o, const struct rundir_record *rec,
			       struct buf *notes, struct err *e)
{
	char *project;
	int error;

	if (!chdir(rec->directory))
		return 0;
	error = errno;
	project = stored_run_project(r);
	if (!project || chdir(project) < 0) {
		free(project);
		return err_set(e, error, "the run was made in %s", rec->directory);
	}
	show_at_recorded_path(o, rec, project);
	buf_addf(notes,
		 "the run was made in %s; it has no " INPUTS_FILE ", so the files' times and owners are those of %s\n",
		 rec->directory, project);
	free(project);
	return 0;
}

static bool is_other_user(const struct inputs *in)
{
	return in->uid != geteuid() || in->gid != getegid();
}

static bool is_moved(const struct inputs *in)
{
	return !in->checkout || strcmp(in->checkout, in->directory) != 0;
}

static void note_machine(const struct inputs *in, struct buf *notes)
{
	struct buf lacking = {0}, extra = {0};
	struct cpu_record shown;
	struct utsname host;

	cpu_features_beyond(&in->cpu, cpu_of_host(), &lacking);
	cpu_features_beyond(cpu_of_host(), &in->cpu, &extra);
	if (lacking.len || extra.len) {
		buf_adds(notes, "the run was made on another processor (");
		cpu_name(&in->cpu, notes);
		buf_adds(notes, ")");
		if (lacking.len)
			buf_addf(notes, "; this one lacks: %s", lacking.data);
		if (extra.len)
			buf_addf(notes, "; this one adds: %s", extra.data);
		buf_adds(notes, cpu_presented(&in->cpu, &shown) ? "; CPUID presents the recorded one\n"
				: lacking.len
					? "; programs that check CPUID may take other paths\n"
					: "; without CPUID faulting, programs that check CPUID may take other paths\n");
	}
	if (!uname(&host) && strcmp(host.release, in->kernel) != 0)
		buf_addf(notes,
			 "the run was made under Linux %s; this is %s, where addresses and so the hash may differ\n",
			 in->kernel, host.release);
	buf_clear(&lacking);
	buf_clear(&extra);
}

/*
 * Adds a note if this processor is another model with the same extensions. Programs then still see other caches or
 * another vendor.
 */
static void note_processor_model(const struct inputs *in, struct buf *notes)
{
	struct buf then = {0}, now = {0};

	cpu_name(&in->cpu, &then);
	cpu_name(cpu_of_host(), &now);
	if (then.len && now.len && strcmp(then.data, now.data) != 0 && !cpu_features_differ(&in->cpu, cpu_of_host()))
		buf_addf(notes, "the run was made on another processor (%s); this one (%s) has the same extensions\n",
			 then.data, now.data);
	buf_clear(&then);
	buf_clear(&now);
}

static void note_sandbox(enum sandbox_kind recorded, struct buf *notes)
{
	if (recorded != sandbox_in_use())
		buf_adds(notes, recorded == SANDBOX_PLAIN
					? "the run was made in the plain sandbox; this one has namespaces\n"
					: "the run was made with namespaces; this is the plain sandbox\n");
}

/*
 * Returns whether the input is known to be as recorded, so that a replay's sandbox can build it from the record. The
 * sandbox takes everything else from the host when a guest asks for it. As a side effect, a directory loses its
 * recorded listing.
 */
static bool is_unchanged(struct input *f, void *ctx)
{
	const struct inputs *in = ctx;
	const bool leads_to_cwd = input_path_below(in->cwd, f->path) != NULL;

	if (!f->mode || (f->path[1] && !inputs_parent(in, f->path)))
		return false;
	for (size_t i = 0; !leads_to_cwd && i < in->changes.n; i++)
		if ((!S_ISREG(f->mode) || in->changes.v[i].kind == INPUT_ATTRIBUTES) &&
		    !strcmp(in->changes.v[i].path, f->path))
			return false;
	if (S_ISDIR(f->mode)) {
		f->use = MIN(f->use, INPUT_STAT);
		return f->use == INPUT_STAT || f->mount;
	}
	if (S_ISLNK(f->mode))
		return f->use == INPUT_STAT;
	return f->stored || f->text || f->simrun || (f->use >= INPUT_READ && !input_needs_content(f));
}

/*
 * Adds notes that name the files that have changed on this machine, but that the replay shows to guests as they were
 * recorded. The user's own files come first, because the user's fix may be among them.
 */
static void note_overridden(const struct inputs *in, struct buf *notes)
{
	const struct input_changes *changes = &in->changes;
	size_t shown = 0;

	if (in->archive || !changes->n)
		return;
	for (int system = 0; system <= 1; system++) {
		for (size_t i = 0; i < changes->n && shown < CHANGES_SHOWN; i++) {
			if (inputs_is_system_path(in, changes->v[i].path) != system)
				continue;
			buf_adds(notes, "guests do not see that ");
			input_change_describe(notes, &changes->v[i]);
			buf_addc(notes, '\n');
			shown++;
		}
	}
	if (changes->n > CHANGES_SHOWN)
		buf_addf(notes, "nor do they see %zu more such differences\n", changes->n - CHANGES_SHOWN);
}

/* Returns whether guests get today's changed files instead of the recorded ones. */
static bool shows_changes(const struct stored_run *r, const struct run_options *o)
{
	return stored_run_missing(r) || (o->inputs == INPUTS_CURRENT && r->inputs.changes.n && !r->inputs.archive);
}

static void use_mirror(struct stored_run *r, struct run_options *o, struct buf *notes)
{
	struct inputs *in = &r->inputs;

	if (r->restored)
		buf_adds(notes, "guests get the recorded files; -inputs current gives them today's\n");
	else if (!in->archive && in->checkout && !strcmp(in->checkout, in->cwd))
		buf_addf(notes, "guests see %s as recorded: as user %u, with the recorded mounts, owners and times\n",
			 in->cwd, in->uid);
	else if (!in->archive)
		buf_addf(notes,
			 "guests see %s as recorded: at %s, as user %u, with the recorded mounts, owners and times\n",
			 in->checkout ? in->checkout : "the files", in->cwd, in->uid);
	if (!shows_changes(r, o)) {
		note_overridden(in, notes);
		input_changes_clear(&in->changes);
	} else if (!in->archive) {
		inputs_filter(in, is_unchanged, in);
	}
	o->cfg.mirror = in;
	start_at(&o->cfg, in->cwd);
}

/*
 * Returns whether this machine's sandbox is of another kind than the recorded one, or has other mounts. Mounts do not
 * matter in the plain sandbox, which does not show the host's.
 */
static bool sandbox_differs(const struct inputs *in, const struct run_config *cfg, enum sandbox_kind recorded)
{
	return recorded != sandbox_in_use() || (recorded != SANDBOX_PLAIN && mounts_differ(in, cfg));
}

/*
 * Returns whether the replay needs a sandbox that is built from the recorded files and attributes (a mirror), because
 * the host's own tree differs.
 */
static bool needs_mirror(const struct stored_run *r, const struct run_options *o, const struct rundir_record *rec)
{
	const struct inputs *in = &r->inputs;
	const struct auxv_layout auxv = auxv_layout_of_host();

	if (r->restored || in->archive || in->of_mirror || is_moved(in) || is_other_user(in))
		return true;
	/* With changed contents the hash is lost anyway, and the host's tree has the right paths and user. */
	return !shows_changes(r, o) &&
	       (in->drifted || cpu_features_differ(&in->cpu, cpu_of_host()) || auxv_layouts_differ(&in->auxv, &auxv) ||
		sandbox_differs(in, &o->cfg, rec->sandbox));
}

/*
 * Refuses an archive that names a model's library, unless SIMRUN_TRUST_MODEL=1. Returns 0, or -1 with *e. Such a model
 * is native code that runs in simrun's own processes, where no sandbox confines it.
 */
static int check_model(const struct inputs *in, const struct run_options *o, struct err *e)
{
	const char *model = o->scenario.judging.model, *trust = getenv("SIMRUN_TRUST_MODEL");

	if (!in->archive || !model || !strchr(model, '/') || (trust && !strcmp(trust, "1")))
		return 0;
	return err_set(e, 0,
		       "its model %.200s would run outside the sandbox; if you trust it, set SIMRUN_TRUST_MODEL=1",
		       model);
}

/*
 * Returns whether only system files and images with a recorded id have changed. A rebuilt program may need today's
 * libraries, so guests get all recorded files or none.
 */
static bool only_system_has_changed(const struct stored_run *r)
{
	const struct input_changes *changes = &r->inputs.changes;
	const size_t missing = stored_run_missing(r);
	bool any = false;

	for (size_t i = 0; i < changes->n; i++) {
		const struct input_root *root = stored_run_image_of(r, changes->v[i].path);

		if (inputs_is_system_path(&r->inputs, changes->v[i].path) || (root && root->id))
			any = true;
		else if (i < missing)
			return false;
	}
	return any;
}

/*
 * Restores the recorded files from the input store with -inputs recorded, or by default if only system files have
 * changed. Returns 0, or -1 with *e.
 */
static int restore_if_wanted(struct stored_run *r, const struct run_options *o, struct buf *notes, struct err *e)
{
	struct err why = {0};

	if (r->archive && o->inputs == INPUTS_CURRENT)
		return err_set(e, 0, "-inputs current needs a run directory; an archive has its own files");
	if (!r->inputs.changes.n)
		return 0;
	if (o->inputs == INPUTS_RECORDED)
		return stored_run_restore(r, e);
	if (o->inputs == INPUTS_CURRENT || r->inputs.archive || !only_system_has_changed(r))
		r->state.restorable = !stored_run_first_lost(r);
	else if (stored_run_restore(r, &why) < 0)
		buf_addf(notes, "guests get today's files: %s\n", why.msg);
	return 0;
}

static int present_files(struct stored_run *r, struct run_options *o, const struct rundir_record *rec,
			 struct buf *notes, struct err *e)
{
	struct err why = {0};

	if (restore_if_wanted(r, o, notes, e) < 0)
		return -1;
	if (!needs_mirror(r, o, rec)) {
		r->state.as_recorded = !r->inputs.changes.n;
		return 0;
	}
	if (!stored_run_collect(r, &why)) {
		use_mirror(r, o, notes);
		r->state.as_recorded = !r->inputs.changes.n;
		r->state.restorable &= !r->state.as_recorded;
		return 0;
	}
	if (r->inputs.archive || o->inputs == INPUTS_RECORDED)
		return err_set(e, 0, "%s", why.msg);
	buf_addf(notes, "guests see this machine's user, owners and times, not the recorded ones: %s\n", why.msg);
	show_at_recorded_path(o, rec, r->inputs.checkout);
	return 0;
}

int relocate(struct stored_run *r, struct run_options *o, const struct rundir_record *rec, struct buf *notes,
	     struct err *e)
{
	struct inputs *in = &r->inputs;

	if (!r->has_inputs && o->inputs == INPUTS_RECORDED)
		return err_set(e, 0, "-inputs recorded needs its " INPUTS_FILE ", and it has none");
	if (!r->has_inputs)
		return relocate_unrecorded(r, o, rec, notes, e);
	if (check_model(in, o, e) < 0)
		return -1;
	for (size_t i = 0; i < o->hidden.n; i++)
		strvec_add(&in->hidden, o->hidden.v[i]);
	stored_run_compare(r);
	if (!in->archive && (!in->checkout || chdir(in->checkout) < 0))
		return err_set(e, errno, "the run was made in %s", in->directory);
	buf_add(notes, r->notes.data, r->notes.len);
	note_machine(in, &r->state.machine);
	if (sandbox_layout_for(rec->layout) != rec->layout)
		buf_adds(&r->state.machine,
			 "this host cannot give guests the recorded addresses, so the hash may differ\n");
	buf_add(notes, r->state.machine.data, r->state.machine.len);
	note_processor_model(in, &r->state.machine);
	note_sandbox(rec->sandbox, &r->state.machine);
	if (in->incomplete)
		buf_adds(notes, "the run used too many paths for " INPUTS_FILE "; the rest are this machine's\n");
	return present_files(r, o, rec, notes, e);
}
