/* Answers the session's requests while the run is stopped. */
#include "arch/thread.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/maps.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/waiting.h"
#include "tracer/gdb/state.h"
#include "tracer/patch/table.h"
#include "tracer/sandbox/node_root.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <unistd.h>

struct reply {
	int64_t value;
	struct buf data;
	int fd;
};

void serve_send_stop(struct gdb *g)
{
	struct debug_message m = {.length = sizeof g->stop};
	struct debug_stop *st = &g->stop;

	st->time_ns = sim_elapsed_ns(g->sim);
	st->hash = g->sim->hash.h;
	st->calls = g->sim->hash.calls;
	st->program = g->followed.program;
	memcpy(st->exe, g->followed.exe, sizeof st->exe);
	debug_send(g->link, &m, st, -1);
}

/* The thread in a ptrace stop, or NULL. */
static struct task *stopped_task(struct gdb *g, int tid)
{
	struct task *t = follow_task(g, tid);

	/* task.park is out of date while simrun single-steps the thread. */
	if (t && ptrace(PTRACE_GETEVENTMSG, t->tid, 0, &(unsigned long){0}) < 0)
		waiting_hold_now(g->sim, t);
	return t && !t->exited ? t : NULL;
}

static void list_threads(const struct gdb *g, struct buf *out)
{
	list_each(th, &g->followed.proc->threads, struct thread, in_proc) {
		struct debug_thread info = {.tid = th->tid};

		if (!thread_task(th) || thread_task(th)->exited)
			continue;
		memcpy(info.name, th->comm, sizeof info.name);
		if (!thread_may_run(th))
			strcpy(info.state, "paused");
		else if (th->state == THREAD_BLOCKED && th->wait_what)
			snprintf(info.state, sizeof info.state, "waits for %s", th->wait_what);
		else
			snprintf(info.state, sizeof info.state, "%s",
				 th->state == THREAD_BLOCKED ? "blocked" : "runnable");
		buf_add(out, &info, sizeof info);
	}
}

static int get_registers(const struct task *t, struct buf *out)
{
	struct debug_registers r;
	uint64_t address;

	if (!t || !arch_get_regs(t->tid, &r.general) || !arch_get_fp_regs(t->tid, &r.fp))
		return -ESRCH;
	address = address_in_program(t, r.general.pc);
	if (address)
		r.general.pc = address;
	buf_add(out, &r, sizeof r);
	return 0;
}

static int set_registers(const struct task *t, const struct debug_registers *r)
{
	return !t || !arch_set_regs(t->tid, &r->general) || !arch_set_fp_regs(t->tid, &r->fp) ? -ESRCH : 0;
}

static void get_siginfo(const struct gdb *g, const struct task *t, struct buf *out)
{
	siginfo_t si = {0};

	/* The kernel has the details of a fault. A simulated signal has not reached it yet. */
	if (!t || ptrace(PTRACE_GETSIGINFO, t->tid, 0, &si) || si.si_signo != g->stop.signal)
		si = (siginfo_t){.si_signo = g->stop.signal};
	buf_add(out, &si, sizeof si);
}

static int read_memory(const struct gdb *g, const struct debug_message *m, struct buf *out)
{
	size_t length = MIN((size_t)m->value, (size_t)DEBUG_TRANSFER_MAX);
	ssize_t n = pread(g->followed.mem, buf_reserve(out, length), length, (off_t)m->address);

	out->len = n > 0 ? (size_t)n : 0;
	patch_hide(follow_task(g, 0), m->address, (unsigned char *)out->data, out->len, 0);
	return n > 0 ? 0 : -EFAULT;
}

/* The kernel's own text could have paths that guests do not know. */
static int open_maps(const struct gdb *g)
{
	const int fd = memfd_create("maps", MFD_CLOEXEC);
	struct maps it;

	if (fd < 0)
		return -1;
	maps_open(&it, g->sim->host_proc, follow_task(g, 0)->tid);
	while (maps_next(&it))
		dprintf(fd, "%08" PRIx64 "-%08" PRIx64 " %s %08" PRIx64 " %02x:%02x %" PRIu64 " %s\n", it.m.lo, it.m.hi,
			it.m.perm, it.m.off, it.m.major, it.m.minor, it.m.ino, it.m.path);
	maps_close(&it);
	lseek(fd, 0, SEEK_SET);
	return fd;
}

static int64_t previous_slice(struct gdb *g, const struct task *t)
{
	const struct thread_record *r = t ? follow_record(g, t) : NULL;

	return !r ? 0 : (int64_t)(r->slice == g->moment ? r->earlier_slice : r->slice);
}

static void answer(struct gdb *g, const struct debug_message *m, const struct buf *data, struct reply *r)
{
	struct debug_code code;

	if (m->op != DEBUG_PROCESSES && !follow_task(g, 0)) {
		r->value = -ESRCH;
		return;
	}
	switch (m->op) {
	case DEBUG_THREADS:
		list_threads(g, &r->data);
		break;
	case DEBUG_PROCESSES:
		follow_list_processes(g, &r->data);
		break;
	case DEBUG_REGISTERS:
		r->value = get_registers(stopped_task(g, m->tid), &r->data);
		break;
	case DEBUG_SET_REGISTERS:
		r->value = set_registers(stopped_task(g, m->tid), (const void *)data->data);
		break;
	case DEBUG_READ:
		r->value = read_memory(g, m, &r->data);
		break;
	case DEBUG_WRITE:
		r->value = gm_poke_fd(g->followed.mem, m->address, data->data, data->len);
		break;
	case DEBUG_AUXV:
		buf_add(&r->data, proc_host(g->followed.proc)->auxv, proc_host(g->followed.proc)->auxv_len);
		break;
	case DEBUG_SIGINFO:
		get_siginfo(g, follow_task(g, m->tid), &r->data);
		break;
	case DEBUG_OPEN:
	case DEBUG_MAPS:
		r->fd = m->op == DEBUG_OPEN ? node_root_read(proc_host(g->followed.proc)->fs->root, data->data)
					    : open_maps(g);
		r->value = r->fd < 0 ? -errno : 0;
		break;
	case DEBUG_CODE:
		code = traps_code_at(g, m->address);
		buf_add(&r->data, &code, sizeof code);
		break;
	case DEBUG_PREVIOUS:
		r->value = previous_slice(g, follow_task(g, m->tid));
		break;
	default:
		r->value = -EINVAL;
	}
}

static void reply_to(struct gdb *g, const struct debug_message *m, const struct buf *data)
{
	struct reply r = {.fd = -1};

	answer(g, m, data, &r);
	debug_send(g->link, &(struct debug_message){.value = r.value, .length = r.data.len}, r.data.data, r.fd);
	if (r.fd >= 0)
		close(r.fd);
	buf_clear(&r.data);
}

static void quit(struct gdb *g)
{
	g->quit = true;
	if (!g->sim->finished)
		g->sim->finished = g->sim->res->stopped = true;
}

void serve_requests(struct gdb *g)
{
	struct debug_message m = {0};
	struct buf data = {0};
	sigset_t all, before;

	/* Blocked, the watchdog's timer ticks at most once however long the user thinks. */
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &before);
	do {
		if (!debug_receive(g->link, &m, &data, NULL) || m.op == DEBUG_QUIT) {
			quit(g);
		} else if (m.op == DEBUG_GO) {
			events_load_plan(g, &data);
		} else if (m.op == DEBUG_CALL) {
			events_load_plan(g, &data);
			call_run(g, stopped_task(g, m.tid));
			serve_send_stop(g);
		} else if (m.op != DEBUG_INTERRUPT) {
			reply_to(g, &m, &data);
		}
	} while (!g->quit && m.op != DEBUG_GO);
	g->stop.signal = 0;
	buf_clear(&data);
	sigprocmask(SIG_SETMASK, &before, NULL);
}
