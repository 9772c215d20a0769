#include "run/judge.h"

#include "base/mem.h"
#include "checker/check.h"
#include "checker/report/report.h"
#include "checker/model/user.h"
#include "config/scenario.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { DETAILS_MAX = 64 << 10 };

static const struct judging none;

/* "realtime", "process", "explicit", "none"; several with commas. 0: no such word. */
static unsigned order_bits(const char *text)
{
	static const struct {
		const char *name;
		unsigned bits;
	} words[] = {{"realtime", ORDER_REALTIME | ORDER_EXPLICIT}, {"process", ORDER_PROCESS | ORDER_EXPLICIT},
		     {"explicit", ORDER_EXPLICIT}, {"none", 8}};
	unsigned bits = 0;

	while (*text) {
		size_t n = strcspn(text, ","), i = 0;
		while (i < ARRAY_LEN(words) && (strlen(words[i].name) != n || memcmp(words[i].name, text, n)))
			i++;
		if (i == ARRAY_LEN(words))
			return 0;
		bits |= words[i].bits;
		text += n + (text[n] == ',');
	}
	return bits;
}

static const char *model_name(const struct judging *j)
{
	return j->model ? j->model : "kv";
}

static bool is_own(const struct judging *j)
{
	return j->model && strchr(j->model, '/');
}

int judging_check(const struct judging *j, struct err *e)
{
	enum keys_are keys;
	struct buf all = {0};
	int rc = 0;

	if (!is_own(j) && !model_find(model_name(j))) {
		for (const struct model *const *m = models; *m; m++)
			buf_addf(&all, "%s%s", m == models ? "" : ", ", (*m)->name);
		rc = err_set(e, 0, "unknown model '%s'; expected one of %s, or ./MODEL.so for your own", j->model, all.data);
	} else if (j->order && !order_bits(j->order)) {
		rc = err_set(e, 0, "invalid order '%s'; expected realtime, process, explicit, none, or several with commas", j->order);
	} else if (j->consistency && level_find(j->consistency) < 0) {
		rc = err_set(e, 0, "unknown consistency level '%s'; simrun check -h lists them", j->consistency);
	} else if (j->keys && !keys_find(j->keys, &keys)) {
		rc = err_set(e, 0, "keys are any, sequential or linearizable, not '%s'", j->keys);
	}
	buf_clear(&all);
	return rc;
}

static int set_options(const struct judging *j, struct check_options *opt, struct err *e)
{
	*opt = CHECK_DEFAULTS;
	if (judging_check(j, e) < 0)
		return -1;
	opt->model = model_name(j);
	if (is_own(j) && !(opt->own = model_load(j->model, e)))
		return -1;
	opt->initial = j->initial;
	if (j->order)
		opt->order = order_bits(j->order);
	if (j->consistency)
		opt->consistency = (enum level)level_find(j->consistency);
	if (j->keys)
		keys_find(j->keys, &opt->keys);
	if (j->budget)
		opt->limits.configs = j->budget;
	return 0;
}

static void set_verdict(struct run_result *res, enum verdict_class cls, const char *group, const char *message)
{
	res->cls = cls;
	res->judged = true;
	snprintf(res->message, sizeof res->message, "%.*s", (int)sizeof res->message - 1, message);
	snprintf(res->group, sizeof res->group, "%.*s", (int)sizeof res->group - 1, group);
}

static bool about_isolation(const struct model *m)
{
	return (m->flags & M_TXN) || !strcmp(m->name, "bank") || !strcmp(m->name, "long-fork");
}

/* When the last of the operations had ended, those without an end begun. */
static void last_of(const struct op *o, int64_t *at)
{
	const int64_t t = o->ret == NEVER ? o->call_time : o->ret_time;

	*at = MAX(*at, t);
}

/* When the first violation that is told of was complete, in the run's time; 0: its operations are not known. */
static int64_t complete_at(const struct check *c)
{
	int64_t first = INT64_MAX;

	for (uint32_t i = 0; i <= c->lin.n; i++) {
		const struct part_result *p = i < c->lin.n ? &c->lin.part[i] : &c->lin.whole;
		int64_t at = -1;
		for (uint32_t k = 0; k < p->ncore; k++)
			last_of(op_of_lop(p->part, p->core[k]), &at);
		first = p->ncore ? MIN(first, at) : first;
	}
	for (uint32_t i = 0; i < c->txn.n; i++) {
		const struct anomaly *a = &c->txn.anomaly[i];
		int64_t at = -1;
		for (uint32_t k = 0; k < a->nop; k++)
			last_of(&c->h->ops[a->op[k]], &at);
		first = a->nop && a->levels >> c->opt->consistency & 1 ? MIN(first, at) : first;
	}
	for (uint32_t i = 0; i < c->an.n; i++) {
		const struct finding *f = &c->an.finding[i];
		int64_t at = -1;
		for (uint32_t k = 0; k < f->nop; k++)
			last_of(&c->h->ops[f->op[k]], &at);
		first = f->nop ? MIN(first, at) : first;
	}
	return first == INT64_MAX ? 0 : first;
}

static void failed(struct check *c, struct run_result *res)
{
	const char *kinds = strstr(c->summary, ": ");
	char *group = about_isolation(c->model) && kinds ? xstrdup(kinds + 2) : xasprintf("model %s", c->model->name);
	struct buf text = {0};

	set_verdict(res, about_isolation(c->model) ? CLASS_ISOLATION : CLASS_LINEARIZABILITY, group, c->summary);
	report_text(c, &text);
	buf_add(&res->details, text.data ? text.data : "", MIN(text.len, (size_t)DETAILS_MAX));
	buf_clear(&text);
	report_html(c, &res->timeline);
	res->history_fails_ns = complete_at(c);
	free(group);
}

static void judge(const struct judging *j, struct history *h, struct run_result *res, struct buf *note)
{
	struct check_options opt;
	struct check c = {0};
	struct err e = {0};
	uint32_t line = 0;
	int rc;

	if (set_options(j, &opt, &e) < 0) { /* not known sooner: the script may have built the model */
		set_verdict(res, CLASS_HARNESS, e.msg, e.msg);
		return;
	}
	rc = check_prepare(&c, h, &opt, &e, &line);
	if (!rc)
		rc = check_run(&c, &e, &line);
	if (rc < 0) {
		/* A history that is not one of its model: a typo must not weaken the check. */
		char *message = line ? xasprintf("%s (line %u of the history)", e.msg, line) : xstrdup(e.msg);
		set_verdict(res, CLASS_ASSERT, e.msg, message);
		free(message);
	} else if (c.verdict == NOT_LINEARIZABLE) {
		failed(&c, res);
		buf_adds(note, c.summary);
	} else if (c.verdict == UNDECIDED) {
		res->inconclusive = true;
		buf_addf(note, "gave up checking %u operations for %s", h->n,
			 about_isolation(c.model) ? "isolation" : "linearizability");
	}
	if (c.h)
		check_clear(&c);
}

void judge_history(const struct scenario *sc, struct run_result *res, struct buf *note)
{
	struct history h = {0};
	struct err e = {0};

	if (!res->history.len)
		return;
	if (hist_parse(&h, "history", xmemdup(res->history.data, res->history.len), res->history.len, FMT_JSON, &e) < 0)
		set_verdict(res, CLASS_ASSERT, e.msg, e.msg);
	else
		judge(sc ? &sc->judging : &none, &h, res, note);
	hist_clear(&h);
}

void judge_page(const struct scenario *sc, struct run_result *res)
{
	enum { PAGE_CONFIGS = 1000000 }; /* a second: the page need not know the verdict */
	struct history h = {0};
	struct check_options opt;
	struct check c = {0};
	struct err e = {0};
	uint32_t line = 0;

	if (!res->history.len || res->timeline.len)
		return;
	if (hist_parse(&h, "history", xmemdup(res->history.data, res->history.len), res->history.len, FMT_JSON, &e) == 0 &&
	    set_options(sc ? &sc->judging : &none, &opt, &e) == 0) {
		opt.limits.configs = PAGE_CONFIGS;
		if (check_prepare(&c, &h, &opt, &e, &line) == 0 && check_run(&c, &e, &line) == 0)
			report_html(&c, &res->timeline);
		if (c.h)
			check_clear(&c);
	}
	hist_clear(&h);
}
