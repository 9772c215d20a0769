/*
 * The writable files of /proc/PID, after fs/proc/base.c of Linux. Guests have no capabilities that reach the machine,
 * so an effective user ID of 0 stands for CAP_SYS_RESOURCE, CAP_SYS_NICE and CAP_AUDIT_CONTROL here.
 */
#include "tracer/procfs/procfs_rows.h"

#include "base/mem.h"
#include "kernel/cred.h"
#include "tracer/core/sim.h"
#include "tracer/core/vtime.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <linux/oom.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

enum { NICE_MIN = -20, NICE_MAX = 19 };

static struct thread *writer(const struct procctx *x)
{
	return x->sim->kern.current;
}

static bool privileged(const struct procctx *x)
{
	return !writer(x)->proc->euid;
}

/* The thread that the path names, also as /proc/TID. NULL if it has exited. */
static struct thread *target(const struct procctx *x)
{
	const int tid = x->node->num[0];

	if (x->node->num[1] < 0 && tid != x->proc->pid && thread_find(&x->sim->kern, tid))
		return thread_find(&x->sim->kern, tid);
	return x->thread;
}

static struct cred *target_cred(const struct procctx *x)
{
	return cred_of(&x->sim->kern, x->proc);
}

/* --- numbers --- */

/* kstrtoull_from_user(): an optional plus sign, digits, an optional newline. 0 or -errno. */
static int parse_unsigned(const char *data, size_t len, int base, uint64_t max, uint64_t *out)
{
	char text[67] = "", *end;
	const char *digits = text;

	memcpy(text, data, MIN(len, sizeof text - 1));
	digits += *digits == '+';
	if (!isdigit((unsigned char)*digits))
		return -EINVAL;
	errno = 0;
	*out = strtoull(digits, &end, base);
	if (errno)
		return -ERANGE;
	if (end[*end == '\n'])
		return -EINVAL;
	return *out > max ? -ERANGE : 0;
}

/* An int in the first 12 bytes, with white space around it. Returns the bytes consumed, or -errno. */
static int64_t parse_int(const char *data, size_t len, int *out)
{
	char text[13] = "", *end;
	long value;

	len = MIN(len, sizeof text - 1);
	memcpy(text, data, len);
	value = strtol(text, &end, 0);
	if (end == text)
		return -EINVAL;
	while (isspace((unsigned char)*end))
		end++;
	if (*end)
		return -EINVAL;
	if (value < INT_MIN || value > INT_MAX)
		return -ERANGE;
	*out = (int)value;
	return (int64_t)len;
}

/* --- the OOM killer's scores; no guest is ever killed by them --- */

void procfs_show_oom_score_adj(struct procctx *x, struct buf *out)
{
	buf_addf(out, "%d\n", target_cred(x)->oom_score_adj);
}

void procfs_show_oom_adj(struct procctx *x, struct buf *out)
{
	const int adj = target_cred(x)->oom_score_adj * -OOM_DISABLE / OOM_SCORE_ADJ_MAX;

	buf_addf(out, "%d\n", MIN(adj, OOM_ADJUST_MAX));
}

/* proc_oom_score() of a process that uses less than a thousandth of the memory. */
void procfs_show_oom_score(struct procctx *x, struct buf *out)
{
	buf_addf(out, "%d\n", (target_cred(x)->oom_score_adj - OOM_SCORE_ADJ_MIN) * 2 / 3);
}

static bool in_vfork(const struct proc *p)
{
	return proc_host(p) && proc_host(p)->vfork_parent;
}

/* __set_oom_adj(): processes that share an address space share the score, except for the child of a vfork. */
static int set_oom_score_adj(struct procctx *x, int adj, bool legacy)
{
	const struct cred *now = target_cred(x);
	const bool shared = x->proc->mm && !in_vfork(x->proc);

	if (adj < (legacy ? now->oom_score_adj : now->oom_score_adj_min) && !privileged(x))
		return -EACCES;
	list_each(p, &x->sim->kern.proc_list, struct proc, in_kern) {
		struct cred *cr;

		if (p != x->proc && !(shared && p->mm == x->proc->mm && !in_vfork(p)))
			continue;
		cr = cred_of(&x->sim->kern, p);
		cr->oom_score_adj = adj;
		if (!legacy && privileged(x))
			cr->oom_score_adj_min = adj;
	}
	return 0;
}

int64_t procfs_store_oom_score_adj(struct procctx *x, const char *data, size_t len)
{
	int adj = 0, rc;
	const int64_t n = parse_int(data, len, &adj);

	if (n < 0)
		return n;
	if (adj < OOM_SCORE_ADJ_MIN || adj > OOM_SCORE_ADJ_MAX)
		return -EINVAL;
	rc = set_oom_score_adj(x, adj, false);
	return rc ? rc : n;
}

int64_t procfs_store_oom_adj(struct procctx *x, const char *data, size_t len)
{
	int adj = 0, rc;
	const int64_t n = parse_int(data, len, &adj);

	if (n < 0)
		return n;
	if (adj < OOM_DISABLE || adj > OOM_ADJUST_MAX)
		return -EINVAL;
	adj = adj == OOM_ADJUST_MAX ? OOM_SCORE_ADJ_MAX : adj * OOM_SCORE_ADJ_MAX / -OOM_DISABLE;
	rc = set_oom_score_adj(x, adj, true);
	return rc ? rc : n;
}

/* --- coredump_filter: belongs to the address space --- */

void procfs_show_coredump_filter(struct procctx *x, struct buf *out)
{
	buf_addf(out, "%08" PRIx32 "\n", target_cred(x)->coredump_filter);
}

int64_t procfs_store_coredump_filter(struct procctx *x, const char *data, size_t len)
{
	uint64_t filter;
	const int rc = parse_unsigned(data, len, 0, UINT32_MAX, &filter);

	if (rc)
		return rc;
	if (x->proc->zombie)
		return -ESRCH;
	list_each(p, &x->sim->kern.proc_list, struct proc, in_kern) {
		if (p->mm == x->proc->mm)
			cred_of(&x->sim->kern, p)->coredump_filter = (uint32_t)filter & DUMP_FILTER_ALL;
	}
	return (int64_t)len;
}

/* --- comm and timerslack_ns: the same state as prctl(2) has --- */

void procfs_show_comm(struct procctx *x, struct buf *out)
{
	const struct thread *t = run_has(x->sim->cfg, BEHAVIOUR_PROC_KEEPS_WRITES) ? target(x) : x->thread;

	buf_addf(out, "%s\n", t ? t->comm : x->proc->comm);
}

static void set_comm(struct thread *t, const char *data, size_t len)
{
	memset(t->comm, 0, sizeof t->comm);
	memcpy(t->comm, data, MIN(len, sizeof t->comm - 1));
}

/* A newline is part of the name, as on Linux. */
int64_t procfs_store_comm(struct procctx *x, const char *data, size_t len)
{
	if (x->proc != writer(x)->proc)
		return -EINVAL;
	if (!target(x))
		return -ESRCH;
	set_comm(target(x), data, len);
	return (int64_t)len;
}

void procfs_show_slack(struct procctx *x, struct buf *out)
{
	const struct thread *t = run_has(x->sim->cfg, BEHAVIOUR_PROC_KEEPS_WRITES) ? target(x) : x->thread;

	buf_addf(out, "%" PRIu64 "\n", t && t->attrs.timerslack_ns ? t->attrs.timerslack_ns : SLACK_DEFAULT_NS);
}

int64_t procfs_store_slack(struct procctx *x, const char *data, size_t len)
{
	struct thread *t = target(x);
	uint64_t ns;
	const int rc = parse_unsigned(data, len, 10, UINT64_MAX, &ns);

	if (rc)
		return rc;
	if (!t)
		return -ESRCH;
	if (t != writer(x) && !privileged(x))
		return -EPERM;
	t->attrs.timerslack_ns = ns;
	return (int64_t)len;
}

/* --- the audit IDs: kernel/audit.c --- */

void procfs_show_loginuid(struct procctx *x, struct buf *out)
{
	const struct thread *t = target(x);

	buf_addf(out, "%" PRIu32, t && t->attrs.audit_session ? t->attrs.loginuid : UINT32_MAX);
}

void procfs_show_sessionid(struct procctx *x, struct buf *out)
{
	const struct thread *t = target(x);

	buf_addf(out, "%" PRIu32, t && t->attrs.audit_session ? t->attrs.audit_session : UINT32_MAX);
}

int64_t procfs_store_loginuid(struct procctx *x, const char *data, size_t len)
{
	struct thread *t = writer(x);
	uint64_t uid;
	int rc;

	if (t != target(x))
		return -EPERM;
	if (x->pos)
		return -EINVAL;
	rc = parse_unsigned(data, len, 10, UINT32_MAX, &uid);
	if (rc)
		return rc;
	if (t->attrs.audit_session && !privileged(x))
		return -EPERM;
	t->attrs.loginuid = (uint32_t)uid;
	t->attrs.audit_session = uid == UINT32_MAX ? 0 : ++x->sim->kern.audit_sessions;
	return (int64_t)len;
}

/* --- autogroup: the nice value of a session, see sched(7) --- */

struct autogroup {
	struct autogroup *next;
	int sid, nice;
};

static struct autogroup *find_autogroup(const struct procctx *x)
{
	struct autogroup *g = x->sim->kern.autogroups;

	while (g && g->sid != x->proc->sid)
		g = g->next;
	return g;
}

void procfs_show_autogroup(struct procctx *x, struct buf *out)
{
	const struct autogroup *g = find_autogroup(x);

	buf_addf(out, "/autogroup-1 nice %d\n", g ? g->nice : 0);
}

int64_t procfs_store_autogroup(struct procctx *x, const char *data, size_t len)
{
	struct kern *k = &x->sim->kern;
	struct autogroup *g = find_autogroup(x);
	int nice = 0;
	const int64_t n = parse_int(data, len, &nice);

	if (n < 0)
		return n;
	if (nice < NICE_MIN || nice > NICE_MAX)
		return -EINVAL;
	if (nice < 0 && !privileged(x) && (uint64_t)(20 - nice) > writer(x)->proc->rlim[RLIMIT_NICE][0])
		return -EPERM;
	if (!g) {
		g = arena_new_of(k->arena, struct autogroup);
		*g = (struct autogroup){.next = k->autogroups, .sid = x->proc->sid};
		k->autogroups = g;
	}
	g->nice = nice;
	return n;
}

/* --- runs that 0.1.0 recorded --- */

int64_t procfs_store_version0(struct procctx *x, const char *data, size_t len)
{
	size_t n = MIN(len, sizeof x->thread->comm - 1);

	if (x->node->row->store != procfs_store_comm)
		return (int64_t)len;
	if (!x->thread)
		return -ESRCH;
	set_comm(x->thread, data, n - (n && data[n - 1] == '\n'));
	return (int64_t)len;
}
