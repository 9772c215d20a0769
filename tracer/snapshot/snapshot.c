#include "tracer/snapshot/snapshot.h"

#include "base/mem.h"
#include "config/scenario.h"
#include "run/result.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/view.h"
#include "tracer/snapshot/import.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

void snapshot_prepare(struct sim *s, const struct access *a)
{
	if (!s->snapshot)
		return;
	s->snapshot->access = a;
	input_walk(&s->snapshot->walk, a);
}

static int enter_snapshot(struct sim *s, struct shared_dirs *shared, struct err *e)
{
	struct snapshot *snap = xnew(struct snapshot);
	struct inputs *in = xmemdup(s->cfg->snapshot, sizeof *in); /* the run is a fork, so it may change the entries */
	const struct view_tree tree = {in->uid, in->gid, in->cwd, snapshot_build, snap};

	*snap = (struct snapshot){.sim = s, .in = in};
	snap->walk = (struct input_walk){.in = in, .ctx = snap, .discover = import_entry, .read = import_content};
	s->snapshot = snap;
	s->accesses->prepare = snapshot_prepare;
	s->accesses->adjust_listing = snapshot_adjust_listing;
	for (unsigned i = 0; i < SHARED_DIRS; i++)
		shared->dir[i] = (struct shared_dir){.made = in->whole_shared & 1u << i ? SHARED_DIR_WHOLE : -1};
	if (view_enter_tree(&tree, shared, e) < 0 || snapshot_disguise(snap, e) < 0)
		return -1;
	/* Files that are younger than the start count as made by the run. */
	syscall(SYS_clock_gettime, CLOCK_REALTIME, &s->host_start);
	return 0;
}

int snapshot_or_host_enter(struct sim *s, struct shared_dirs *shared, struct err *e)
{
	const struct run_config *cfg = s->cfg;

	s->host_proc = open("/proc", O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (s->host_proc < 0)
		return err_set(e, errno, "cannot open /proc");
	if (cfg->log_accesses || cfg->snapshot)
		s->accesses = xnew(struct access_log);
	if (cfg->snapshot)
		return enter_snapshot(s, shared, e);
	shared_dirs_init(shared, cfg->at, cfg->argv ? cfg->argv[0] : NULL);
	view_show_root_files(cfg->root_files);
	return view_enter(cfg->at, cfg->hidden, shared, e);
}

/* The supervisor loads a user's model from the sandbox. */
static void note_model(struct sim *s)
{
	const char *model = s->cfg->scenario ? s->cfg->scenario->judging.model : NULL;
	const int cwd = model && strchr(model, '/') ? open(".", O_PATH | O_CLOEXEC) : -1;

	if (cwd >= 0)
		access_note(s, ACCESS_READ, cwd, model);
	close_quietly(cwd);
}

void snapshot_end(struct sim *s)
{
	struct run_result *res = s->res;

	note_model(s);
	if (!s->snapshot)
		return;
	buf_reset(&res->host_changes); /* every file of a snapshot is new */
	if (!s->snapshot->lacking)
		return;
	buf_addf(&res->warnings, "the run used %s, which is neither recorded nor on this machine\n",
		 s->snapshot->lacking);
	/* A missing program must not pass for the recorded failure. */
	if (verdict_status(res->cls) == STATUS_FAIL) {
		buf_addf(&res->details, "%s\n", res->message);
		res->cls = CLASS_UNKNOWN;
		snprintf(res->message, sizeof res->message, "the run failed, but it lacked %.400s",
			 s->snapshot->lacking);
	}
}
