#include "tracer/mirror/mirror.h"

#include "kernel/abi/node_roots.h"
#include "base/io.h"
#include "base/mem.h"
#include "run/config/scenario.h"
#include "run/result.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/remount.h"
#include "tracer/sandbox/view.h"
#include "tracer/mirror/import.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

void mirror_prepare(struct sim *s, const struct access *a)
{
	struct elevation el;
	bool elevated;

	if (!s->mirror)
		return;
	/* The node's user cannot enter the directory that holds the unpacked image. */
	elevated = (node_root_length(a->path) || input_path_below(a->path, VOLUMES)) && !elevation_begin(&el);
	s->mirror->access = a;
	input_walk(&s->mirror->walk, a);
	if (elevated)
		elevation_end(&el);
}

static int enter_mirror(struct sim *s, struct shared_dirs *shared, struct err *e)
{
	struct mirror *mirror = xnew(struct mirror);
	struct inputs *in = xmemdup(s->cfg->mirror, sizeof *in); /* the run is a fork, so it may change the entries */
	const struct view_tree tree = {in->uid, in->gid, in->cwd, mirror_build, mirror, in};

	*mirror = (struct mirror){.sim = s, .in = in};
	mirror->walk = (struct input_walk){.in = in, .ctx = mirror, .discover = import_entry, .read = import_content};
	mirror->cpuid_faults = cpu_presented(&in->cpu, &mirror->cpu);
	s->mirror = mirror;
	s->accesses->prepare = mirror_prepare;
	s->accesses->adjust_listing = mirror_adjust_listing;
	for (unsigned i = 0; i < SHARED_DIRS; i++)
		shared->dir[i] = (struct shared_dir){.made = in->whole_shared & 1u << i ? SHARED_DIR_WHOLE : -1};
	if (view_enter_tree(&tree, shared, e) < 0 || mirror_disguise(mirror, NULL, e) < 0)
		return -1;
	/* Files that are younger than the start count as made by the run. */
	syscall(SYS_clock_gettime, CLOCK_REALTIME, &s->host_start);
	sim_await_file_clock(s);
	return 0;
}

int mirror_or_host_enter(struct sim *s, struct shared_dirs *shared, struct err *e)
{
	const struct run_config *cfg = s->cfg;
	char *host_cwd;
	int rc;

	s->host_proc = proc_file_open(AT_FDCWD, "/proc", O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (s->host_proc < 0)
		return err_set(e, errno, "cannot open /proc");
	if (cfg->log_accesses || cfg->mirror)
		s->accesses = xnew(struct access_log);
	view_use_plain(cfg->sandbox == SANDBOX_PLAIN);
	view_show_own_binary(run_has(cfg, BEHAVIOUR_SIMRUN_ON_EVERY_PATH), run_has(cfg, BEHAVIOUR_LIB_IS_DIRECTORY));
	if (cfg->mirror)
		return enter_mirror(s, shared, e);
	shared_dirs_init(shared, cfg->at, cfg->argv ? cfg->argv[0] : NULL);
	view_show_root_files(run_has(cfg, BEHAVIOUR_ROOT_FILES));
	host_cwd = cfg->at ? view_getcwd(NULL, 0) : NULL;
	rc = view_enter(cfg->at, cfg->hidden, shared, e);
	if (host_cwd)
		mirror_note_launch_dir(host_cwd);
	return rc;
}

/* The supervisor loads a user's model from the sandbox. */
static void note_model(struct sim *s)
{
	const char *model = s->cfg->scenario ? s->cfg->scenario->judging.model : NULL;
	const int cwd = model && strchr(model, '/') ? view_open(".", O_PATH | O_CLOEXEC) : -1;

	if (cwd >= 0)
		access_note(s, ACCESS_READ, cwd, model);
	close_keeping_errno(cwd);
}

void mirror_end(struct sim *s)
{
	struct run_result *res = s->res;

	note_model(s);
	if (!s->mirror)
		return;
	buf_reset(&res->host_changes); /* every file of a mirror is new */
	if (!s->mirror->lacking)
		return;
	buf_addf(&res->warnings, "the run used %s, which is neither recorded nor on this machine\n",
		 s->mirror->lacking);
	/* A missing program must not pass for the recorded failure. */
	if (verdict_status(res->cls) == STATUS_FAIL) {
		buf_addf(&res->details, "%s\n", res->message);
		res->cls = CLASS_UNKNOWN;
		snprintf(res->message, sizeof res->message, "the run failed, but it lacked %.400s", s->mirror->lacking);
	}
}
