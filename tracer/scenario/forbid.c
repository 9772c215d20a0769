#include "tracer/scenario/forbid.h"

#include "base/mem.h"
#include "run/config/scenario.h"
#include "tracer/core/sim.h"

#include <regex.h>
#include <string.h>

/* The stack trace after a forbidden line is complete when its node has been silent so long, or has so many lines. */
enum { SILENCE_NS = 20 * NS_PER_MS, TRACE_LINES = 200, LINE_BYTES = 1000 };

struct forbid {
	struct sim *sim;
	regex_t *patterns;
	size_t npatterns;
	const struct node *node; /* that has printed a forbidden line; NULL: none has */
	struct buf text;
	unsigned lines;
	struct timer silence;
};

void forbid_init(struct sim *s)
{
	const struct scenario *sc = s->cfg->scenario;
	struct forbid *f;

	if (!sc || !sc->forbid_output.n)
		return;
	f = s->forbid = xnew(struct forbid);
	f->sim = s;
	f->npatterns = sc->forbid_output.n;
	f->patterns = xnewn(regex_t, f->npatterns);
	for (size_t i = 0; i < f->npatterns; i++) /* the parser of simrun.json has checked them */
		ENSURE(!regcomp(&f->patterns[i], sc->forbid_output.v[i], REG_EXTENDED | REG_NOSUB));
}

static void on_silence(struct timer *t)
{
	sim_end_decided(container_of(t, struct forbid, silence)->sim);
}

static bool is_forbidden(struct forbid *f, const struct node *n, const char *line)
{
	for (size_t i = 0; i < f->npatterns; i++) {
		const char *pattern = f->sim->cfg->scenario->forbid_output.v[i];

		if (regexec(&f->patterns[i], line, 0, NULL, 0))
			continue;
		sim_blame(f->sim, n, pattern);
		sim_decide(f->sim, CLASS_OUTPUT, "%s printed a forbidden line (it matches \"%s\"): %s", n->name,
			   pattern, line);
		return true;
	}
	return false;
}

void forbid_line(struct sim *s, struct node *n, const char *line)
{
	struct forbid *f = s->forbid;

	if (!f || s->finished || (f->node ? f->node != n : !is_forbidden(f, n, line)))
		return;
	f->node = n;
	buf_addf(&f->text, "%.*s\n", LINE_BYTES, line);
	if (!run_has(s->cfg, BEHAVIOUR_AWAITS_STACK_TRACE) || ++f->lines > TRACE_LINES) {
		sim_end_decided(s);
		return;
	}
	timer_cancel(&s->kern.clock, &f->silence);
	timer_arm(&s->kern.clock, &f->silence, vclock_add(s->kern.clock.now_ns, SILENCE_NS), on_silence);
}

const struct buf *forbid_text(const struct sim *s)
{
	return s->forbid && s->forbid->node ? &s->forbid->text : NULL;
}
