/* The start and the end of a run. This file also fills the tables by which the lower folders call the higher ones. */
#include "arch/cpu.h"
#include "arch/linux.h"
#include "base/array.h"
#include "base/env.h"
#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "binary/code/debug_frames.h"
#include "binary/debug_file.h"
#include "netsim/link.h"
#include "netsim/sock.h"
#include "netsim/net.h"
#include "tracer/core/host/kill.h"
#include "tracer/core/vtime.h"
#include "tracer/core/layout.h"
#include "tracer/debug/double_close.h"
#include "tracer/debug/postmortem.h"
#include "tracer/filter/outer_filter.h"
#include "tracer/process/fail_stop.h"
#include "tracer/snapshot/branch.h"
#include "tracer/core/digest.h"
#include "tracer/core/output.h"
#include "tracer/core/sim.h"
#include "tracer/core/trace.h"
#include "tracer/net/wrong_port.h"
#include "tracer/disk/disks.h"
#include "tracer/fault/action/action.h"
#include "tracer/fault/space/disk_space.h"
#include "tracer/fault/fault.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/files/collect.h"
#include "tracer/files/test_reports.h"
#include "tracer/files/exec_command.h"
#include "tracer/filter/filter.h"
#include "judge/giving_up.h"
#include "run/behaviour.h"
#include "run/after_loading.h"
#include "judge/history.h"
#include "tracer/core/maps.h"
#include "tracer/hooks/hooks.h"
#include "tracer/watchpoints/jit.h"
#include "tracer/gdb/gdb.h"
#include "run/result/full_disk.h"
#include "tracer/limits/enforce.h"
#include "tracer/sandbox/plain/scratch.h"
#include "tracer/limits/resident.h"
#include "tracer/dispatch.h"
#include "tracer/loop.h"
#include "tracer/sys/aio/request.h"
#include "tracer/observe/observe.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/patch/line_coverage.h"
#include "tracer/patch/edges.h"
#include "tracer/patch/hwrand.h"
#include "tracer/patch/patch.h"
#include "tracer/patch/trap.h"
#include "tracer/preempt/count.h"
#include "tracer/preempt/life.h"
#include "tracer/preempt/points.h"
#include "tracer/preempt/preempt.h"
#include "tracer/preempt/probes.h"
#include "tracer/preempt/switches.h"
#include "tracer/switches/sync.h"
#include "tracer/process/node.h"
#include "tracer/core/notify.h"
#include "tracer/net/pcap.h"
#include "tracer/fault/message_reader.h"
#include "tracer/observe/recorder.h"
#include "tracer/net/throttle.h"
#include "tracer/debug/places.h"
#include "tracer/debug/position.h"
#include "tracer/net/link_stats.h"
#include "tracer/process/spawn.h"
#include "tracer/process/signals/crash_handler.h"
#include "tracer/process/signals/trap.h"
#include "tracer/procfs/procfs.h"
#include "tracer/sys/mem/mem.h"
#include "tracer/vfs/disk_ops.h"
#include "tracer/vfs/epoch_follow.h"
#include "tracer/vfs/pts.h"
#include "tracer/vfs/simrun_alias.h"
#include "tracer/tool/tool_workload.h"
#include "tracer/scenario/forbid.h"
#include "tracer/scenario/leftover/leftover.h"
#include "tracer/scenario/phase.h"
#include "run/result.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/stage.h"
#include "tracer/scenario/symptoms.h"
#include "tracer/scenario/template.h"
#include "tracer/vfs/stdio_files.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/disk/disks.h"
#include "tracer/fault/survey.h"
#include "kernel/abi/sysv.h"
#include "tracer/guest/vdso.h"
#include "tracer/guest/vdso_image.h"
#include "tracer/vfs/vfs.h"
#include "tracer/sandbox/view.h"
#include "tracer/mirror/inventory.h"
#include "tracer/mirror/mirror.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/resource.h>
#include <sys/rseq.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static void on_output_line(struct sim *s, struct node *n, const char *line)
{
	forbid_line(s, n, line);
	fault_line(s, n, NULL, line);
	if (s->observer)
		observe_line(s, n, line);
}

static void on_log_line(struct sim *s, struct node *n, const char *path, const char *line)
{
	fault_line(s, n, path, line);
	if (s->observer)
		observe_log_line(s, n, line);
}

static void on_reseed(struct sim *s)
{
	rng_init(&s->sdk->random, guest_seed(s->cfg, s->seed), "sdk");
	preempt_reseed(s);
	tool_workload_reseed(s);
	if (s->templates)
		templates_reseed(s);
}

static void on_proc_ending(struct sim *s, struct proc *p)
{
	leftovers_proc_ending(s, p);
	requests_proc_ending(s, p);
}

static void on_proc_ended(struct sim *s, struct proc *p)
{
	if (s->faults)
		fault_watch_exit(s->faults, p);
	action_proc_ended(s, p);
	stage_proc_ended(s, p);
	if (s->templates)
		templates_proc_ended(s, p);
}

static json_t *stack_json(struct sim *s, struct task *t)
{
	struct stack stack = {0};
	json_t *frames;

	thread_stack_for_report(s, t, &stack);
	frames = stack_to_json(&stack);
	stack_clear(&stack);
	return frames;
}

static void line_hit(struct sim *s, struct task *t, const struct regs *r)
{
	line_coverage_hit(t, r->pc, fault_any_fired(s));
}

static const struct trap_handlers trap_handlers = {
	.observe = {[PATCH_PROFILE] = profile_hit, [PATCH_COVERAGE] = line_hit},
	.trap = {[PATCH_SITE] = count_trap, [PATCH_POINT] = count_trap, [PATCH_SWITCH] = switch_trap, [PATCH_SWITCH_JUMP] = switch_trap},
	.hit = {[DEBUGREG_WATCHES] = jit_trap, [DEBUGREG_PROBES] = probes_trap, [DEBUGREG_SITES] = count_breakpoint},
};

static const struct sim_hooks hooks = {
	.node_new = stage_node_new,
	.node_up = fault_node_up,
	.node_down = fault_node_down,
	.node_over = fault_node_over,
	.node_ended = stage_node_over,
	.draw_since = fault_draw_since,
	.driver_done = stage_driver_done,
	.proc_ended = on_proc_ended,
	.output_allowed = limits_allow_output,
	.output_line = on_output_line,
	.log_line = on_log_line,
	.silent_call = mem_silent_call,
	.reseed = on_reseed,
	.dispatch_request = dispatch_request,
	.end_request_delays = requests_end_delays,
	.proc_ending = on_proc_ending,
	.stack_json = stack_json,
	.template_needed = branch_copy_template,
	.maps_shown = branch_maps_shown,
	.thread_stopped = preempt_thread_stopped,
	.owns_mapping = patch_owns_mapping,
	.trampoline_pages = patch_trampoline_pages,
};

static const struct synth_ops synth_ops = {.lookup = procfs_lookup, .dir_of = procfs_dir_of, .path_of = procfs_path_of};

static const struct disk_ops disk_ops = {
	.opened = disks_opened,
	.closing = disks_closing,
	.will_write = disks_will_write,
	.wrote = disks_wrote,
	.evict = disks_evict,
	.readable = disks_readable,
	.releasing = disk_space_file_closing,
	.bad_pwrite = fault_bad_pwrite,
	.spoil_read = fault_spoil_read,
};

static void on_kern_event(struct kern *k, const char *fmt, ...)
{
	struct sim *s = k->host;
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	trace_line(s, k->current ? k->current->proc : NULL, k->current, "event", text);
}

static void on_doomed(struct kern *k, struct proc *p)
{
	struct sim *s = k->host;

	ARRAY_RESERVE(s->doomed, s->doomed_cap, s->ndoomed + 1);
	s->doomed[s->ndoomed++] = p;
	if (!k->current || k->current->proc != p || thread_task(k->current)->park != PARK_NOTIFY)
		return;
	/* abort(3), raise of a fault's signal: a crash as well as the processor's own. */
	if (signal_is_crash(p->exit_status & 0x7f))
		guest_crashed(s, thread_task(k->current), p->exit_status & 0x7f, 0);
	else if (p->exit_status)
		crash_handler_exit(s, thread_task(k->current));
}

/* ---- the beginning ---- */

/* The host's vDSO and the pages of data below it, as this process has them; guests get the same lengths. */
static int look_at_vdso(struct sim *s, struct err *e)
{
	if (!maps_vdso(&s->vvar_len, &s->vdso_len))
		return err_set(e, 0, "the kernel's vDSO is not directly after its data pages");
	if (vdso_image_size() > s->vdso_len || !arch_vdso_fits(vdso_image_start, s->vdso_len))
		return err_set(e, 0, "the kernel's vDSO has no room for simrun's");
	return 0;
}

static int make_clock_page(struct sim *s, struct err *e)
{
	s->clock_fd = memfd_create("clock", MFD_CLOEXEC);
	if (s->clock_fd < 0 || ftruncate(s->clock_fd, (off_t)s->vvar_len) < 0)
		return err_set(e, errno, "cannot make the clock page");
	s->page = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, s->clock_fd, 0);
	if (s->page == MAP_FAILED)
		return err_set(e, errno, "cannot map the clock page");
	s->page->step_ns = s->cfg->clock_read_cost_ns;
	hwrand_xsave_layout(&s->page->xsave_parts, &s->page->xsave_size);
	return 0;
}

static int prepare_layout(const struct sim *s, struct err *e)
{
	const uint64_t filler = layout_filler_size(s->cfg->layout);
	struct rlimit limit;

	if (!getrlimit(RLIMIT_AS, &limit) && limit.rlim_max < filler)
		return err_set(e, 0, "this run's fixed addresses need terabytes of unused address space; remove the limit of ulimit -v");
	maps_hide_filler(filler);
	return 0;
}

/* One CPU for the supervisor and all its guests: 4 µs a call instead of 49. */
static void pin(const struct sim *s)
{
	cpu_set_t set;

	if (s->cfg->pin_cpu < 0)
		return;
	CPU_ZERO(&set);
	CPU_SET(s->cfg->pin_cpu, &set);
	sched_setaffinity(0, sizeof set, &set);
}

static void note_connection(struct sock *sock, const char *what)
{
	if (!strcmp(what, "refused"))
		wrong_port_refused(sock);
	if (!strcmp(what, "connected")) {
		const struct node *server = net_peer_node(sock, NULL);

		if (server && server != sock->node)
			node_host(server)->was_reached = true;
		tool_workload_connected(sock);
	}
	trace_connection(sock, what);
}

static void init_kernel(struct sim *s)
{
	kern_init(&s->kern, s->cfg->seed, begins_after_loading(s->cfg) ? SCHED_POLICY_STICKY : s->cfg->sched);
	rng_init(&s->kern.guest_rng, guest_seed(s->cfg, s->cfg->seed), "guest");
	sched_vary(&s->kern.sched, s->cfg->seed, s->cfg->sched_seed);
	s->kern.host = s;
	s->kern.root_has_more_caps = run_has(s->cfg, BEHAVIOUR_HOLES_AND_INODE_FLAGS);
	s->kern.checks_capabilities = run_has(s->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES);
	s->kern.waits_skip_zombies = run_has(s->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES);
	s->kern.open_files = s->cfg->open_files ?: tool_workload_open_files(s->cfg);
	s->boot_ns = s->kern.clock.now_ns;
	s->kern.proc_doomed = on_doomed;
	s->kern.event = on_kern_event;
	s->kern.held_killed = node_killed_down;
	s->kern.tty_gone = pts_gone;
	s->kern.defers_deadline = fault_defers_deadline;
	s->kern.shm_destroyed = shm_memory_gone;
	if (s->cfg->loading_epoch_s)
		s->kern.wall_offset_ns = s->cfg->loading_epoch_s * NS_PER_S - s->boot_ns;
	else
		set_run_date(s);
	runhash_init(&s->hash, s->cfg->seed);
	s->net = xnew(struct net);
	net_init(s->net, &s->kern, s->cfg->seed);
	s->net->buffers_follow_linux = run_has(s->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES);
	s->net->resends_dropped_data = run_has(s->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES);
	s->net->senders_await_ack = run_has(s->cfg, BEHAVIOUR_SENDER_AWAITS_ACK);
	s->net->times_out_without_loss = run_has(s->cfg, BEHAVIOUR_TIMEOUT_WITHOUT_LOSS);
	s->net->udp_send_is_edge = run_has(s->cfg, BEHAVIOUR_UDP_SEND_IS_EDGE);
	s->net->addresses_follow_linux = run_has(s->cfg, BEHAVIOUR_MORE_SOCKET_ADDRESSES);
	s->net->connection = note_connection;
	s->net->refusal_delay = throttle_refusal;
	node_new(s, "driver");
	s->nodes[0]->up = true;
	faults_begin(s);
	observe_begin(s);
	sdk_init(s);
	stage_init(s);
	templates_init(s);
	phases_init(s);
	leftovers_init(s);
}

static int enter_view(struct sim *s, struct err *e)
{
	struct shared_dirs shared;

	if (mirror_or_host_enter(s, &shared, e) < 0)
		return -1;
	s->init_pid = view_init_process(e);
	if (s->init_pid < 0)
		return -1;
	if (vfs_init(s, &shared, e) < 0)
		return -1;
	s->vfs->synth = &synth_ops;
	s->vfs->disk = &disk_ops;
	if (s->disks)
		disks_note_launch_dir(s);
	return 0;
}

static int compile_until(struct sim *s, struct err *e)
{
	int rc;
	char text[256];

	if (s->cfg->until_event)
		s->has_until_event = !regcomp(&s->until_event, s->cfg->until_event, REG_EXTENDED | REG_NOSUB);
	if (!s->cfg->until_output)
		return 0;
	rc = regcomp(&s->until, s->cfg->until_output, REG_EXTENDED | REG_NOSUB);
	if (!rc) {
		s->has_until = true;
		return 0;
	}
	regerror(rc, &s->until, text, sizeof text);
	return err_set(e, 0, "the expression '%s': %s", s->cfg->until_output, text);
}

/*
 * The kernel writes our CPU's number at each switch (rseq(2)), and nobody here asks for it: 0.1 µs a call. glibc 2.34
 * registers no area, and lacks the symbols.
 */
static void unregister_rseq(void)
{
	const ptrdiff_t *offset = dlsym(RTLD_DEFAULT, "__rseq_offset");
	const unsigned *size = dlsym(RTLD_DEFAULT, "__rseq_size");

	if (offset && size && *size)
		syscall(SYS_rseq, (char *)__builtin_thread_pointer() + *offset, MAX(*size, sizeof(struct rseq)),
			RSEQ_FLAG_UNREGISTER, RSEQ_SIG);
}

static int start(struct sim *s, struct err *e)
{
	syscall(SYS_clock_gettime, CLOCK_REALTIME, &s->host_start); /* first, for the clock of files to pass it meanwhile */
	if (compile_until(s, e) < 0 || look_at_vdso(s, e) < 0 || make_clock_page(s, e) < 0 || faults_init(s, e) < 0)
		return -1;
	if (prepare_layout(s, e) < 0)
		return -1;
	if (ARCH_HIDES_HWCAPS)
		cpu_of_host(); /* it reads the host's /proc, which the sandbox hides */
	s->intercepted = faults_counted(s);
	if (filter_build(&s->filter, faults_notify(s), resident_follows_use(s), run_has(s->cfg, BEHAVIOUR_KERNEL_AIO), e) < 0)
		return -1;
	outer_filter_add_traps(&s->filter);
	pin(s);
	limits_begin(s);
	init_kernel(s);
	s->notif = xcalloc(1, sizeof *s->notif);
	message_reader_begin(s);
	if (pcap_begin(s, e) < 0 || enter_view(s, e) < 0)
		return -1;
	recorder_begin(s);
#ifndef SIMRUN_SAN
	/* As the guests have it, or every switch between them and us rewrites CR4: 15 µs a call instead of 4.5. */
	prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
#endif
	if (spawn_template(s, e) < 0)
		return -1;
	files_begin(s);
	branch_begin(s);
	unregister_rseq();
	s->virtual_pids = view_is_plain();
	s->next_pid = 3; /* after pid 1 and the template */
	notify_sync_wakeup(s->listener);
	return stage_begin(s, e);
}

/* ---- the end ---- */

/* Everything that lives is in the pid namespace of init_pid: its end takes all with it. The plain sandbox has only tasks. */
static void kill_all(struct sim *s)
{
	int status;

	if (branch_kill_guests(s))
		return;
	if (s->init_pid > 0)
		kill(s->init_pid, SIGKILL);
	if (s->seed_tid > 0)
		kill(s->seed_tid, SIGKILL);
	map_each(&s->tasks, i)
		kill(((struct task *)s->tasks.vals[i])->tgid, SIGKILL);
	while (waitpid(-1, &status, __WALL) > 0 || errno == EINTR)
		;
}

/* Whether the run has shown no failure so far. */
static bool nothing_failed(const struct run_result *r)
{
	return r->cls == CLASS_PASS || r->cls == CLASS_INCONCLUSIVE;
}

static void fill_result(struct sim *s)
{
	struct run_result *r = s->res;

	edges_result(s);
	r->virtual_ns = sim_elapsed_ns(s);
	r->calls = s->hash.calls;
	r->hash = s->hash.h;
	r->windows = s->hash.window;
	r->nwindows = s->hash.windows;
	s->hash.window = NULL;
	for (size_t i = 0; i < s->nrefusals; i++)
		if (!s->refusals[i].probe || s->cfg->verbose)
			buf_addf(&r->warnings, "%s (%" PRIu64 " time%s)\n", s->refusals[i].text, s->refusals[i].count,
				 s->refusals[i].count == 1 ? "" : "s");
	double_close_result(s);
	for (unsigned i = 0; i < s->nnodes; i++)
		if (node_is_dependency(s->nodes[i]))
			buf_addf(&r->dependencies, "%s\n", s->nodes[i]->name);
	fault_plan_json(s, &r->plan);
	if (s->cfg->survey && s->disks)
		survey_end(s);
	if (s->disks)
		disks_end(s);
	fault_summary(s, &r->faults, &r->idle_faults);
	fault_warnings(s, &r->warnings);
	r->has_targets = fault_has_targets(s);
	fault_hint_retry(s);
	fault_note_patience(s);
	if (s->observer)
		observe_end(s);
	jit_end(s);
	sync_end(s);
	hooks_end(s);
	links_summary(s, &r->links);
	links_of_nobody(s, &r->warnings);
	digest_print(&s->executed, &r->digests);
	sdk_result(s);
	phase_result(s);
	stage_result(s);
	fail_stop_result(s);
	if (s->unrepeatable && nothing_failed(r)) {
		r->cls = CLASS_UNREPEATABLE;
		snprintf(r->message, sizeof r->message, "a thread ran a spin loop that cannot be preempted deterministically");
	}
	if (s->unlisted_call && nothing_failed(r)) {
		r->cls = CLASS_UNKNOWN;
		snprintf(r->message, sizeof r->message, "a guest made an unknown syscall");
	}
	if (r->matched_output && r->cls == CLASS_PASS)
		snprintf(r->message, sizeof r->message, "output matched");
}

static void judge(struct sim *s)
{
	struct buf note = {0};

	if (s->cfg->unjudged || s->res->stopped || run_wants_restart(s->res))
		return;
	if (verdict_status(s->res->cls) == STATUS_FAIL && s->res->cls != CLASS_LIMIT)
		judge_failed_run(s->cfg->scenario, &s->sdk->ops, s->res);
	if (!nothing_failed(s->res))
		return;
	judge_history(s->cfg->scenario, &s->sdk->ops, s->res, &note);
	tool_workload_result(s);
	if (s->res->judged)
		*s->res->node = 0; /* of a workload that gave up */
	if (s->res->cls == CLASS_INCONCLUSIVE)
		s->res->inconclusive = false; /* or the run would be counted twice */
	if (note.len)
		trace_line(s, NULL, NULL, "verdict", note.data);
	buf_clear(&note);
}

static int64_t cpu_us(int who)
{
	struct rusage u;

	getrusage(who, &u);
	return (u.ru_utime.tv_sec + u.ru_stime.tv_sec) * 1000000 + u.ru_utime.tv_usec + u.ru_stime.tv_usec;
}

/* Gives a run that has ended its final verdict and its symptoms. */
static void judge_and_describe(struct sim *s)
{
	judge(s);
	symptoms_result(s);
	test_reports_check_retries(s);
	s->res->missing_retry = fails_for_missing_retry(s->cfg, s->res);
	if (giving_up_of(s->cfg, s->res) == GIVING_UP_CERTAIN)
		giving_up_apply(s->res);
	giving_up_on_dependency(s->cfg, s->res);
	leftovers_result(s);
}

int run_seed(const struct run_config *cfg, const struct tool_commands *tool, struct run_result *res, struct err *e)
{
	struct sim *s = xnew(struct sim);
	int rc;

	*res = (struct run_result){0};
	res->real_ms = -real_ms(); /* a branch sets it again */
	s->cfg = cfg;
	s->seed = cfg->seed;
	s->res = res;
	s->tool = tool;
	s->hooks = &hooks;
	s->listener = -1;
	if (cfg->inventory_of)
		return inventory_take(s, e);
	debug_search.call_on_host = view_call_on_host;
	branch_init(s);
	patch_init(s);
	patch_traps_init(s, &trap_handlers);
	preempt_init(s);
	output_begin(s);
	rc = start(s, e);
	if (!rc) {
		gdb_begin(s);
		sim_loop(s);
		leftovers_end(s);
		list_each(p, &s->kern.proc_list, struct proc, in_kern)
			host_kill_check_parked(s, p);
		rc = branch_check(s, e);
	}
	if (!rc) {
		limits_end(s);
		if (res->cls == CLASS_LIVENESS && !s->gdb && !s->cfg->omits_waits)
			position_describe_waits(s, res->node, &res->details);
		postmortem_result(s);
		recorder_stop(s);
		output_end(s);
		epoch_end(s);
		output_end_line(s);
		pcap_end(s);
		fill_result(s);
		branch_end(s);
		mirror_end(s);
		if (res->cls == CLASS_HARNESS)
			rc = err_set(e, 0, "%s", res->message);
		else if (s->gdb)
			gdb_run_ends(s);
		else
			rc = exec_command(s, sim_loop, e);
		files_dump_cores(s);
	}
	if (rc && scratch_ran_out())
		full_disk_mark(res);
	struct plan applied;
	fault_applied_plan(s, &applied);
	kill_all(s);
	prctl(PR_SET_TSC, PR_TSC_ENABLE);
	res->supervisor_us = cpu_us(RUSAGE_SELF);
	res->guests_us += cpu_us(RUSAGE_CHILDREN);
	if (!rc) {
		judge_and_describe(s);
		recorder_result(s, &applied);
	}
	if (verdict_status(res->cls) == STATUS_FAIL)
		switches_report(s, &res->details);
	switches_clear(s);
	places_clear(s);
	debug_frames_report(&s->code_cache, &res->missing_debug_files);
	code_cache_clear(&s->code_cache);
	points_clear(s);
	res->checker_us = cpu_us(RUSAGE_SELF) - res->supervisor_us;
	trace_end(s, &applied);
	plan_clear(&applied);
	if (res->exec_ran) /* the trace would bury the command's output */
		buf_clear(&res->tail);
	if (!rc)
		files_collect(s);
	res->real_ms += real_ms();
	/* The process ends after its report: what belongs to the run goes with it. */
	return rc;
}
