#include "tracer/core/sim.h"

#include "kernel/abi/timespec.h"
#include "base/array.h"
#include "base/mem.h"
#include "run/behaviour.h"
#include "run/result/trace/events.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/output.h"
#include "tracer/core/trace.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

int64_t real_ms(void)
{
	struct timespec ts;

	syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &ts);
	return ts.tv_sec * 1000 + ts.tv_nsec / 1000000;
}

unsigned sim_cpus(const struct sim *s)
{
	return s->cfg->cpus ? s->cfg->cpus : 2;
}

int64_t sim_elapsed_ns(const struct sim *s)
{
	return s->kern.clock.now_ns - s->boot_ns;
}

struct decided {
	enum verdict_class cls;
	char message[sizeof((struct run_result *)0)->message];
};

void sim_decide(struct sim *s, enum verdict_class cls, const char *fmt, ...)
{
	va_list ap;

	ENSURE(!s->decided);
	s->decided = xnew(struct decided);
	s->decided->cls = cls;
	va_start(ap, fmt);
	vsnprintf(s->decided->message, sizeof s->decided->message, fmt, ap);
	va_end(ap);
}

void sim_end_decided(struct sim *s)
{
	sim_verdict(s, s->decided->cls, "%s", s->decided->message);
}

void sim_verdict(struct sim *s, enum verdict_class cls, const char *fmt, ...)
{
	va_list ap;

	if ((cls == CLASS_PASS || cls == CLASS_INCONCLUSIVE) && !s->finished)
		output_finish(s); /* a last line without its end may be a forbidden one */
	if (s->finished)
		return;
	s->finished = true;
	s->res->cls = cls;
	va_start(ap, fmt);
	vsnprintf(s->res->message, sizeof s->res->message, fmt, ap);
	va_end(ap);
	if (s->decided && cls != CLASS_HARNESS && cls != CLASS_TIMEOUT) {
		s->res->cls = s->decided->cls;
		memcpy(s->res->message, s->decided->message, sizeof s->res->message);
	}
	if (*s->res->message)
		sim_event(s, NULL, TRACED_VERDICT "%s", s->res->message);
	else
		sim_event(s, NULL, "every program has ended well");
}

void sim_blame(struct sim *s, const struct node *n, const char *group)
{
	if (s->finished || s->decided)
		return;
	snprintf(s->res->node, sizeof s->res->node, "%s", n->name);
	snprintf(s->res->group, sizeof s->res->group, "%s", group);
}

const struct proc *node_pid1_in_procfs(const struct sim *s, const struct node *n)
{
	const struct nodehost *h = node_host(n);

	return h->pid1 == PID1_PROGRAM && run_has(s->cfg, BEHAVIOUR_PROC_1_IS_FIRST_PROCESS) ? h->root : NULL;
}

void sim_hint(struct sim *s, const char *fmt, ...)
{
	enum { HINTS_BYTES_MAX = 8192 };
	struct buf *hints = &s->res->hints, text = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	for (char *nl = text.data; (nl = strchr(nl, '\n'));) /* a file's name may hold one */
		*nl = ' ';
	if (!hints->len || (hints->len < HINTS_BYTES_MAX && !memmem(hints->data, hints->len, text.data, text.len)))
		buf_addf(hints, "%s\n", text.data);
	buf_clear(&text);
}

void sim_warn(struct sim *s, const char *fmt, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	for (char *nl = text; (nl = strchr(nl, '\n'));) /* a file's name may hold one */
		*nl = ' ';
	for (size_t i = 0; i < s->nrefusals; i++)
		if (!strcmp(s->refusals[i].text, text)) {
			s->refusals[i].count++;
			return;
		}
	ARRAY_APPEND(s->refusals, s->nrefusals, (struct refusal){.text = xstrdup(text), .count = 1});
	sim_event(s, s->kern.current ? s->kern.current->proc : NULL, "%s", text);
}

void sim_await_file_clock(struct sim *s)
{
	const struct timespec a_bit = {.tv_nsec = 100000};
	struct timespec now;

	while (!s->file_clock_passed) {
		syscall(SYS_clock_gettime, CLOCK_REALTIME_COARSE, &now);
		s->file_clock_passed = timespec_before(s->host_start, now);
		if (!s->file_clock_passed)
			syscall(SYS_nanosleep, &a_bit, NULL);
	}
}

struct node *sim_node_of(struct sim *s, const struct proc *p)
{
	return p && p->node ? p->node : s->nodes[0];
}
