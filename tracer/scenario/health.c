#include "tracer/scenario/health.h"

#include "base/duration.h"
#include "base/mem.h"
#include "kernel/chardev.h"
#include "run/result/trace/events.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/trace.h"
#include "tracer/process/exit.h"
#include "tracer/process/visit.h"
#include "tracer/roots/root_launch.h"

#include <stdlib.h>
#include <string.h>

/* Docker's defaults. */
enum { INTERVAL_S = 30, TIMEOUT_S = 30, START_INTERVAL_S = 5, RETRIES = 3 };
enum { OUTPUT_KEPT = 160, STARTS_MAX = 10 };

struct health {
	struct sim *s;
	struct node *node;
	health_report_fn *report;
	struct health_check check;
	struct timer timer; /* of the next check, or the limit of the running one */
	int pid;            /* of the running check; 0: none */
	bool timed_out;
	int64_t failures;     /* consecutive ones, */
	unsigned incarnation; /* of this incarnation */
	struct buf output;    /* the end of what the last check has printed */
};

/* ---- the settings ---- */

/* "Test" is ["CMD", WORD...], ["CMD-SHELL", TEXT] or ["NONE"]. */
static void take_image_test(struct strvec *out, const json_t *test)
{
	const char *kind = json_string_value(json_array_get(test, 0));

	if (!kind || json_array_size(test) < 2 || (strcmp(kind, "CMD") != 0 && strcmp(kind, "CMD-SHELL") != 0))
		return;
	if (!strcmp(kind, "CMD-SHELL")) {
		strvec_add(out, "/bin/sh");
		strvec_add(out, "-c");
	}
	for (size_t i = 1; i < json_array_size(test); i++)
		strvec_add(out,
			   json_is_string(json_array_get(test, i)) ? json_string_value(json_array_get(test, i)) : "");
}

static void fill_in(int64_t *value, const json_t *of_image, const char *name, int64_t otherwise)
{
	const int64_t inherited = json_integer_value(json_object_get(of_image, name));

	if (!*value)
		*value = inherited > 0 ? inherited : otherwise;
}

static struct health_check complete(struct health_check c, const json_t *of_image)
{
	if (!c.test.n)
		take_image_test(&c.test, json_object_get(of_image, "Test"));
	fill_in(&c.interval_ns, of_image, "Interval", INTERVAL_S * NS_PER_S);
	fill_in(&c.timeout_ns, of_image, "Timeout", TIMEOUT_S * NS_PER_S);
	fill_in(&c.start_period_ns, of_image, "StartPeriod", 0);
	fill_in(&c.start_interval_ns, of_image, "StartInterval", START_INTERVAL_S * NS_PER_S);
	fill_in(&c.retries, of_image, "Retries", RETRIES);
	return c;
}

/* ---- checks ---- */

static void on_due(struct timer *t);

static void arm(struct health *h, int64_t ns, void (*fn)(struct timer *t))
{
	timer_arm(&h->s->kern.clock, &h->timer, vclock_add(h->s->kern.clock.now_ns, ns), fn);
}

static bool is_starting(const struct health *h)
{
	return h->s->kern.clock.now_ns - node_host(h->node)->up_since_ns < h->check.start_period_ns;
}

static void schedule(struct health *h)
{
	arm(h, is_starting(h) ? h->check.start_interval_ns : h->check.interval_ns, on_due);
}

/* It becomes a part of one line of the verdict. */
static void keep_output(void *health, const void *data, size_t n)
{
	struct buf *output = &((struct health *)health)->output;

	for (size_t i = n - MIN(n, (size_t)OUTPUT_KEPT); i < n; i++) {
		const unsigned char c = ((const unsigned char *)data)[i];

		buf_addc(output, (char)(c < ' ' || c > '~' ? ' ' : c));
	}
	if (output->len > OUTPUT_KEPT)
		buf_drop(output, output->len - OUTPUT_KEPT);
}

static void failed(struct health *h, const char *how)
{
	int printed = (int)h->output.len;
	char *why;

	sim_event(h->s, NULL, "the health check of %s %s", h->node->name, how);
	schedule(h);
	if (h->incarnation != h->node->incarnation)
		h->failures = 0;
	h->incarnation = h->node->incarnation;
	if (!h->node->up || is_starting(h) || ++h->failures != h->check.retries)
		return;
	while (printed && h->output.data[printed - 1] == ' ')
		printed--;
	why = xasprintf("its health check %s%s%.*s", how, printed ? ": " : "", printed, printed ? h->output.data : "");
	h->report(h->s, h->node, why);
	free(why);
}

static void on_timeout(struct timer *t)
{
	struct health *h = container_of(t, struct health, timer);

	h->timed_out = true;
	visitors_kill(h->s, h->node, h->pid);
}

static void on_due(struct timer *t)
{
	struct health *h = container_of(t, struct health, timer);
	struct err e = {0};

	if (h->node->incarnation > STARTS_MAX) /* each start resets the count of failures */
		h->report(h->s, h->node, "it keeps ending, and is restarted before any health check succeeds");
	if (h->s->finished)
		return;
	if (!h->node->up || node_host(h->node)->terminated) {
		if (!node_host(h->node)->over)
			schedule(h);
		return;
	}
	h->output.len = 0;
	h->timed_out = false;
	h->pid = visit_start(h->s, h->node, (struct root_request){.node = h->node->name, .argv = h->check.test.v},
			     sink_new(&h->s->kern, keep_output, h), &e);
	if (h->pid > 0) {
		arm(h, h->check.timeout_ns, on_timeout);
		return;
	}
	h->pid = 0;
	keep_output(h, e.msg, strlen(e.msg));
	failed(h, "could not start");
}

void health_proc_ended(struct health *h, const struct proc *p)
{
	if (p->pid != h->pid || h->s->finished)
		return;
	h->pid = 0;
	timer_cancel(&h->s->kern.clock, &h->timer);
	if (p->exit_status) {
		failed(h, h->timed_out ? "exceeded its timeout" : ending_of(p->exit_status).text);
		return;
	}
	sim_event(h->s, NULL, TRACED_NODE " is healthy", h->node->name);
	h->report(h->s, h->node, NULL);
}

struct health *health_begin(struct sim *s, struct node *n, const struct health_check *given, health_report_fn *report)
{
	const json_t *of_image = json_object_get(root_launch_config(node_host(n)->launch), "Healthcheck");
	const struct health_check check = complete(*given, of_image);
	struct health *h;

	if (!check.test.n)
		return NULL;
	h = xnew(struct health);
	*h = (struct health){.s = s, .node = n, .report = report, .check = check};
	schedule(h);
	return h;
}
