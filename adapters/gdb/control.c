/* The packets that move the process, the breakpoints and watchpoints that stop it, and the stop replies. */
#include "base/mem.h"
#include "base/printable.h"
#include "adapters/gdb/server.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

enum { LINUX_SIGNALS = 64, GDB_SIGNAL_UNKNOWN = 143 };

/* gdb has its own signal numbers (include/gdb/signals.def in its source). */
static int gdb_signal_number(int sig)
{
	static const unsigned char numbers[] = {
		[SIGBUS] = 10,  [SIGUSR1] = 30, [SIGUSR2] = 31, [SIGSTKFLT] = GDB_SIGNAL_UNKNOWN,
		[SIGCHLD] = 20, [SIGCONT] = 19, [SIGSTOP] = 17, [SIGTSTP] = 18,
		[SIGURG] = 16,  [SIGIO] = 23,   [SIGPWR] = 32,  [SIGSYS] = 12,
		[32] = 77,      [64] = 78,
	};

	if (numbers[sig])
		return numbers[sig];
	return sig > 32 ? sig + 12 : sig;
}

void control_pass_signals(struct server *sv, const char *args)
{
	sv->passed_signals = 0;
	while (*args) {
		uint64_t number = hex_number(&args);

		for (int sig = 1; sig <= LINUX_SIGNALS; sig++)
			if ((uint64_t)gdb_signal_number(sig) == number)
				sv->passed_signals |= 1ULL << (sig - 1);
	}
	buf_adds(&sv->reply, "OK");
}

/* ---- breakpoints and watchpoints ---- */

/* TYPE,ADDRESS,LENGTH. False: unsupported. x86 cannot watch only reads; gdb then uses an access watchpoint. */
static bool parse_point(const char **args, struct debug_point *p)
{
	enum { SOFTWARE, HARDWARE, WRITE, READ, ACCESS };
	uint64_t type = hex_number(args);

	*p = (struct debug_point){.kind = type == WRITE ? DEBUG_CHANGE : type == ACCESS ? DEBUG_ACCESS : DEBUG_BREAK};
	p->address = hex_number(args);
	p->length = (uint32_t)hex_number(args);
	if (p->kind == DEBUG_BREAK)
		p->length = 0;
	return type <= ACCESS && type != READ;
}

static void forget_point(struct timeline *t, const struct debug_point *p)
{
	struct debug_point *all = (void *)t->points.data;
	size_t n = t->points.len / sizeof *all;

	for (size_t i = 0; i < n; i++)
		if (all[i].kind == p->kind && all[i].address == p->address && all[i].length == p->length) {
			all[i] = all[n - 1];
			t->points.len -= sizeof *all;
			return;
		}
}

/* A list of XLENGTH,BYTECODE. If it does not fit, gdb alone evaluates the conditions. */
static void parse_conditions(const char *args, struct debug_point *p)
{
	struct buf code = {0};
	bool fits = true;

	while (*args == 'X') {
		size_t length, before = code.len;

		args++;
		length = hex_number(&args);
		buf_addc(&code, (char)length);
		hex_decode(&code, &args, length);
		fits &= length <= UINT8_MAX && code.len == before + 1 + length;
		args += *args == ';';
	}
	if (fits && code.len && code.len <= sizeof p->condition) {
		memcpy(p->condition, code.data, code.len);
		p->condition_length = (uint32_t)code.len;
	}
	buf_clear(&code);
}

void control_insert_point(struct server *sv, const char *args)
{
	struct buf code = {0};
	struct debug_point p;

	if (!parse_point(&args, &p))
		return;
	if (p.kind != DEBUG_BREAK && (!p.length || p.length > DEBUG_TRANSFER_MAX)) {
		printable_error("a watchpoint covers at most 65536 bytes");
		buf_adds(&sv->reply, "E01");
		return;
	}
	if (p.kind == DEBUG_BREAK) {
		struct debug_message m = {.op = DEBUG_CODE, .address = p.address};

		parse_conditions(args, &p);
		if (!timeline_request(sv->timeline, m, NULL, &code, NULL))
			memcpy(&p.code, code.data, sizeof p.code);
	}
	forget_point(sv->timeline, &p); /* gdb sends it again when a condition changes */
	buf_add(&sv->timeline->points, &p, sizeof p);
	buf_adds(&sv->reply, "OK");
	buf_clear(&code);
}

void control_remove_point(struct server *sv, const char *args)
{
	struct debug_point p;

	if (!parse_point(&args, &p))
		return;
	forget_point(sv->timeline, &p);
	buf_adds(&sv->reply, "OK");
}

/* ---- stop replies ---- */

void control_describe_stop(const struct server *sv, struct buf *out)
{
	const struct timeline *t = sv->timeline;

	buf_addf(out, "%.*s:%d at %.6fs", (int)strcspn(t->cfg.gdb, ":"), t->cfg.gdb, t->stop.pid,
		 (double)t->stop.time_ns / 1e9);
}

static void notify(const struct server *sv, const char *what)
{
	struct buf line = {0};

	control_describe_stop(sv, &line);
	buf_addf(&line, ": %s", what);
	printable_error(line.data);
	buf_clear(&line);
}

static void reply_stopped(struct server *sv, int sig, const char *detail)
{
	sv->thread = sv->timeline->stop.tid;
	buf_addf(&sv->reply, "T%02x%sthread:p%x.%x;", gdb_signal_number(sig), detail, sv->pid, sv->thread);
}

static void reply_exited(struct server *sv, int status)
{
	if (WIFSIGNALED(status))
		buf_addf(&sv->reply, "X%02x;process:%x", gdb_signal_number(WTERMSIG(status)), sv->pid);
	else
		buf_addf(&sv->reply, "W%02x;process:%x", WEXITSTATUS(status), sv->pid);
	sv->over = true;
}

static void reply_hit(struct server *sv, const struct debug_leg *point)
{
	char detail[32] = "swbreak:;";

	if (point->kind != DEBUG_BREAK)
		snprintf(detail, sizeof detail, "%swatch:%" PRIx64 ";", point->kind == DEBUG_ACCESS ? "a" : "",
			 point->address);
	reply_stopped(sv, SIGTRAP, detail);
}

static void reply_executed(struct server *sv)
{
	const char *exe = sv->timeline->stop.exe;
	struct buf detail = {0};

	buf_reset(&sv->timeline->points); /* gdb takes them to be gone */
	sv->knows_module_id = false;
	if (sv->host_files && !files_same_on_host(sv))
		notify(sv,
		       "the new program is not the host's file; load it with 'set sysroot target:' and 'file target:PATH'");
	buf_adds(&detail, "exec:");
	hex_add(&detail, exe, strlen(exe));
	buf_addc(&detail, ';');
	reply_stopped(sv, SIGTRAP, detail.data);
	buf_clear(&detail);
}

static void reply_exiting(struct server *sv)
{
	const struct debug_stop *st = &sv->timeline->stop;
	char text[64] = "the process is about to be killed";

	if (!st->signal)
		snprintf(text, sizeof text, "the process is about to exit with status %d",
			 WEXITSTATUS(st->exit_status));
	notify(sv, text);
	reply_stopped(sv, st->signal, "");
}

static void reply_to_stop(struct server *sv)
{
	const struct debug_stop *st = &sv->timeline->stop;

	switch (st->reason) {
	case DEBUG_NO_PROCESS:
		reply_exited(sv, st->exit_status);
		break;
	case DEBUG_ARRIVED:
	case DEBUG_STEPPED:
		reply_stopped(sv, SIGTRAP, "");
		break;
	case DEBUG_HIT:
		reply_hit(sv, &st->point);
		break;
	case DEBUG_SIGNALLED:
		reply_stopped(sv, st->signal, "");
		break;
	case DEBUG_INTERRUPTED:
		reply_stopped(sv, SIGINT, "");
		break;
	case DEBUG_THREAD_GONE:
		notify(sv, "the thread that was being stepped has ended");
		reply_stopped(sv, 0, "");
		break;
	case DEBUG_EXECUTED:
		reply_executed(sv);
		break;
	case DEBUG_EXITING:
		reply_exiting(sv);
		break;
	case DEBUG_RUN_OVER:
		notify(sv, "the run is over");
		reply_stopped(sv, st->signal ? st->signal : SIGTRAP, st->signal ? "" : "replaylog:end;");
		break;
	}
}

static void reply_to_move(struct server *sv, enum move move)
{
	sv->call_announced = false;
	if (move == MOVE_FAILED || sv->timeline->stop.reason == DEBUG_NO_PROCESS)
		reply_exited(sv, move == MOVE_FAILED ? SIGKILL : sv->timeline->stop.exit_status);
	else if (move == MOVE_AT_START)
		reply_stopped(sv, SIGTRAP, "replaylog:begin;");
	else if (move == MOVE_INTERRUPTED)
		reply_stopped(sv, SIGINT, "");
	else
		reply_to_stop(sv);
}

void control_why_stopped(struct server *sv, const char *args)
{
	reply_stopped(sv, sv->timeline->stop.signal ? sv->timeline->stop.signal : SIGTRAP, "");
}

/* ---- moves ---- */

/* ACTION[:THREAD];... The run decides which signals are delivered, so the signal of C and S is ignored. */
static struct debug_plan parse_actions(const struct server *sv, const char *args)
{
	struct debug_plan plan = {.passed_signals = sv->passed_signals};
	unsigned actions = 0;
	int tid = 0;

	for (; *args; args += *args == ';', actions++) {
		bool step = *args == 's' || *args == 'S';

		args += strcspn(args, ":;");
		tid = 0;
		if (*args == ':') {
			args++;
			tid = server_parse_thread(&args);
		}
		if (step && !plan.step_tid)
			plan.step_tid = tid ? tid : sv->timeline->stop.tid;
		args += strcspn(args, ";");
	}
	plan.only_tid = actions == 1 ? tid : 0;
	return plan;
}

void control_continue(struct server *sv, const char *args)
{
	struct debug_plan plan = parse_actions(sv, args);
	struct timeline *t = sv->timeline;

	if (packet_interrupt_pending(&sv->connection))
		reply_to_move(sv, MOVE_INTERRUPTED);
	else if (sv->call_tid)
		reply_to_move(sv, timeline_call(t, plan, sv->call_tid));
	else if (t->stop.run_over)
		reply_exited(sv, t->stop.exit_status);
	else
		reply_to_move(sv, timeline_run(t, plan));
}

void control_reverse_continue(struct server *sv, const char *args)
{
	sv->call_tid = 0;
	reply_to_move(sv, packet_interrupt_pending(&sv->connection) ? MOVE_INTERRUPTED
								    : timeline_reverse_continue(sv->timeline));
}

/* Appends the bytes of a watchpoint; zeros if they are not mapped. */
static void add_watched_bytes(struct server *sv, const struct debug_point *p, struct buf *out)
{
	size_t length = p->kind == DEBUG_CHANGE ? p->length : 0;
	char *to = buf_reserve(out, length);

	if (length && !memory_fetch(sv, p->address, to, length))
		memset(to, 0, length);
	out->len += length;
}

void control_reverse_step(struct server *sv, const char *args)
{
	struct timeline *t = sv->timeline;
	const struct debug_point *points = (const void *)t->points.data;
	size_t n = t->points.len / sizeof *points;
	struct buf before = {0}, after = {0};
	enum move move = MOVE_INTERRUPTED;

	sv->call_tid = 0;
	for (size_t i = 0; i < n; i++)
		add_watched_bytes(sv, &points[i], &before);
	if (!packet_interrupt_pending(&sv->connection))
		move = timeline_reverse_step(t, sv->resumed ? sv->resumed : t->stop.tid);
	for (size_t i = 0; i < n && move == MOVE_STOPPED; i++) {
		size_t at = after.len;

		add_watched_bytes(sv, &points[i], &after);
		if (!memcmp(before.data + at, after.data + at, after.len - at))
			continue;
		t->stop.reason = DEBUG_HIT;
		t->stop.point = (struct debug_leg){.kind = DEBUG_CHANGE, .address = points[i].address};
	}
	reply_to_move(sv, move);
	buf_clear(&before);
	buf_clear(&after);
}
