#include "tracer/hooks/hooks.h"

#include "base/mem.h"
#include "tracer/hooks/jvm.h"
#include "tracer/debug/cpython.h"
#include "tracer/hooks/state.h"

#include <errno.h>
#include <stdlib.h>

struct hooks_state *hooks_state_of(struct sim *s)
{
	if (!s->preempt->hooks)
		s->preempt->hooks = xnew(struct hooks_state);
	return s->preempt->hooks;
}

void hooks_end(struct sim *s)
{
	struct hooks_state *h = s->preempt->hooks;

	if (!h)
		return;
	hook_code_end(s);
	hooked_sites_clear(h);
	python_sources_clear(&h->sources);
	free(h);
	s->preempt->hooks = NULL;
}

/* ---- processes ---- */

struct hooks_proc *hooks_proc_of(const struct task *t)
{
	const struct hostproc *h = proc_host(t->thread->proc);
	struct hooks_proc *p = h->preempt->hooks;

	return p && p->execs == h->execs ? p : NULL;
}

const struct cpython *hooked_python(const struct task *t)
{
	const struct hooks_proc *p = hooks_proc_of(t);

	return p && p->python.file ? &p->python : NULL;
}

void hooks_expect(const struct task *t)
{
	const struct hostproc *h = proc_host(t->thread->proc);

	hooks_state_of(t->sim);
	hooks_proc_free(h->preempt->hooks);
	h->preempt->hooks = xnew(struct hooks_proc);
	h->preempt->hooks->execs = h->execs;
}

struct hooks_proc *hooks_proc_copy(const struct hooks_proc *parent)
{
	struct hooks_proc *p = parent ? xmemdup(parent, sizeof *parent) : NULL;

	if (!p)
		return NULL;
	p->sites = (struct map){0};
	map_each(&parent->sites, i)
		map_put(&p->sites, parent->sites.keys[i], parent->sites.vals[i]);
	return p;
}

void hooks_proc_free(struct hooks_proc *p)
{
	if (p)
		map_clear(&p->sites);
	free(p);
}

bool hooks_replace_watchpoints(struct sim *s, const struct task *t)
{
	struct cpython py;

	return jvm_is_launcher(t) || cpython_find(s, t, &py);
}

/* ---- requests ---- */

static struct verdict due(struct call *c, const struct hooks_proc *p)
{
	struct runtime_site *site = map_get(&p->sites, c->arg[1]);
	const struct switch_state *by;

	if (!site || !site->counter)
		return REPLY(0);
	by = switch_hook_due(c->sim, c->task, site->counter - 1u);
	if (by)
		events_pending(c->sim, c->task, by, site, c->arg[2]);
	return REPLY(by != NULL);
}

static struct verdict warn(struct call *c)
{
	char text[HOOK_TEXT_MAX];

	if (copy_in_str(c, text, sizeof text, c->arg[1]) < 0)
		return FAIL(EFAULT);
	for (char *at = text; *at; at++)
		if (*at < ' ' || *at > '~')
			*at = '?';
	sim_warn(c->sim, "%s", text);
	return REPLY(0);
}

struct verdict hooks_request(struct call *c)
{
	const struct hostproc *h = proc_host(c->proc);
	struct hooks_proc *p = hooks_proc_of(c->task);

	if (!p || (!p->log && c->arg[0] != HOOK_BEGIN))
		return FAIL(ENOSYS);
	switch (c->arg[0]) {
	case HOOK_BEGIN:
		p->log = c->arg[1];
		return REPLY(h->vdso - c->sim->vvar_len);
	case HOOK_DEFINE:
		return site_define(c->sim, c->task, c->arg[1]) ? REPLY(0) : FAIL(EINVAL);
	case HOOK_DUE:
		return due(c, p);
	case HOOK_PARK: /* sync_holds_call() has done that */
		return REPLY(0);
	case HOOK_WARN:
		return warn(c);
	default:
		return FAIL(EINVAL);
	}
}
