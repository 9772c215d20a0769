/*
 * Decides which syscalls a disk fault may hit, and reports disk errors to the fail-stop rule.
 *
 * A node's data files are those that it opens for writing itself, or renames. They are identified by their base name,
 * because the host reuses inode numbers unpredictably, and a directory may be renamed.
 */
#include "tracer/fault/fault_data.h"

#include "arch/syscall.h"
#include "base/mix.h"
#include "kernel/abi/syscalls.h"
#include "run/behaviour.h"
#include "symptom/printed.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/space/disk_space.h"
#include "tracer/process/fail_stop.h"
#include "tracer/process/unanswered.h"
#include "tracer/process/visit.h"
#include "tracer/vfs/realfile.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>

/* Matches the paths that are never a node's data: virtual file systems, and the caches of CPython and the JVM. */
#define NO_DATA "^/(dev|proc|sys)/|/__pycache__(/|$)|/hsperfdata_"

static bool opens(const struct call *c)
{
	return c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2);
}

static bool opens_to_write(const struct call *c)
{
	return opens(c) && (c->arg[c->row->flags & SYSF_OPEN_ARG1 ? 1 : 2] & (O_ACCMODE | O_CREAT));
}

static uint64_t name_key(const struct call *c, const char *path)
{
	return mix_text(sim_node_of(c->sim, c->proc)->index, strrchr(path, '/') ?: path);
}

void fault_note_data(struct call *c)
{
	struct buf paths = {0};

	if (!opens_to_write(c) && c->nr != SYS_creat && c->nr != SYS_rename && c->nr != SYS_renameat &&
	    c->nr != SYS_renameat2)
		return;
	fault_call_subjects(c, &paths);
	for (size_t at = 0; at < paths.len; at += strlen(paths.data + at) + 1)
		map_put(&c->sim->faults->data_names, name_key(c, paths.data + at), c->sim);
	buf_clear(&paths);
}

/*
 * Returns whether `f` is a real file that the node has opened itself, and is not its standard error. Descriptor 1
 * counts if it was opened after the program's launch, because a shell writes redirected data through it.
 */
static bool is_own_file(struct call *c, const struct file *f)
{
	const struct launch *of_node = node_host(sim_node_of(c->sim, c->proc))->launch;
	const struct launch *l = f == call_file(c, 1) ? proc_host(c->proc)->launch : of_node;
	const struct realfile *rf = realfile_io(f);

	return rf && !rf->memfd && f != call_file(c, 2) && (!l || f->id >= l->first_own_file);
}

bool call_is_about_data(struct call *c)
{
	const char *args = c->row->args;
	const bool has_descriptor = sysarg_next(&args) == ARG_FD;
	const struct file *f = has_descriptor ? call_file(c, c->arg[0]) : NULL;
	char path[2 * PATH_MAX];

	if (is_visitor(c->proc) || (has_descriptor && (!f || !is_own_file(c, f))))
		return false;
	if (!fault_any_path(c, path, sizeof path))
		return c->nr == SYS_msync;
	if (text_matches(path, NO_DATA, NULL))
		return false;
	if (f && ((f->flags & O_ACCMODE) || c->nr == SYS_fsync || c->nr == SYS_fdatasync))
		return true;
	return (!f && !opens(c)) || map_get(&c->sim->faults->data_names, name_key(c, path));
}

static bool uses_fail_stop(const struct fault *f)
{
	const struct run_config *cfg = f->fs->s->cfg;

	if (!fault_kind_fails_disk(f->spec.kind))
		return false;
	if (run_has(cfg, BEHAVIOUR_ONE_VERDICT) && !fault_spec_given(&f->spec, "then")) /* then=continue */
		return false;
	return cfg->fail_stop || fault_spec_number(&f->spec, "then");
}

bool fault_spares_call(const struct fault *f, struct call *c)
{
	struct node *n = sim_node_of(c->sim, c->proc);

	if (f->spec.kind->need == NEED_LOOKUPS)
		return fault_spec_number(&f->spec, "scope") && !fault_is_past_first_lookups(c);
	if (!fault_kind_fails_disk(f->spec.kind))
		return false;
	if (fault_spec_number(&f->spec, "scope") &&
	    (!call_is_about_data(c) || (fault_spec_number(&f->spec, "then") && fail_stop_is_awaited(n))))
		return true;
	return uses_fail_stop(f) && fault_exceeds_max_down(f->fs, n);
}

/*
 * Records that the syscall's node got an injected disk error, and until when the fault lasts, so that the node may stop
 * without failing the run (the fail-stop rule). A fault that is limited to a number of syscalls has no end time, so it
 * counts as ending now. If it hits the node's next incarnation, that one may stop too.
 */
void fault_note_node_error(const struct fault *f, struct node *n, struct call *short_write)
{
	/*
	 * A disk that stays full until the node frees space never heals by itself. The node restarts on the full disk,
	 * and must not stop any more once the checks have begun.
	 */
	const bool has_end = f->pick.last == UINT64_MAX && !disk_space_stays_full(f);

	fail_stop_note_error(n, uses_fail_stop(f) && !(disk_space_stays_full(f) && fault_forbidden(f->fs)),
			     (int)fault_spec_number(&f->spec, "errno"), short_write,
			     has_end ? f->ends_ns : fault_now(f->fs));
}

void fault_note_disk_error(struct call *c)
{
	if (fault_kind_fails_disk(c->fault.by->spec.kind))
		fault_note_node_error(c->fault.by, sim_node_of(c->sim, c->proc),
				      c->fault.answered || c->fault.dsync_fails || c->nr == SYS_fallocate ? NULL : c);
}

/* Returns whether an active fault can delay a request: a network fault, an outage or a stall. */
static bool may_hold_requests(const struct faults *fs)
{
	list_each(f, &fs->all, struct fault, link)
		if (f->state == FAULT_ACTIVE &&
		    (f->spec.kind->group == FAULT_NETWORK || (f->spec.kind->flags & (KIND_DOWN | KIND_STALL))))
			return true;
	return false;
}

void fault_note_exchange(const struct faults *fs, const struct message_place *m, const void *data, size_t size)
{
	const struct node *server = fs->s->nodes[m->from_server ? m->from : m->to];

	if (fail_stop_applies(server))
		fail_stop_note_exchange(fs->s, server,
					&(struct exchange_event){.place = m,
								 .data = data,
								 .size = size,
								 .is_from_peer = fail_stop_suits(fs->s->nodes[m->from]),
								 .may_be_held = may_hold_requests(fs)});
}
