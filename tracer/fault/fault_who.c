/* Which nodes a fault is about. */
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

#include "base/mem.h"
#include "run/config/plan/fault_selector.h"
#include "run/config/guestenv.h"
#include "tracer/process/auto_node.h"
#include "run/config/plan/fault_harm.h"

#include <string.h>

struct node *fault_find_node(const struct faults *fs, const char *name)
{
	struct sim *s = fs->s;

	for (unsigned i = 0; i < s->nnodes; i++)
		if (!strcmp(s->nodes[i]->name, name))
			return s->nodes[i];
	return NULL;
}

/* Of kinds that its program names, it is the other way round than of all others. */
static bool is_exempt(const struct node *n, const struct fault_kind *k)
{
	const struct nodehost *h = node_host(n);

	if (h->is_dependency && !(k && fault_kind_suits_dependency(k)))
		return true;
	if (k && h->unlike && strvec_has(h->unlike, k->name))
		return !h->exempt;
	return h->exempt;
}

/* Kills its node and starts it again: crash, stop and power. */
static bool restarts(const struct fault_kind *k)
{
	return k && (k->flags & (KIND_DOWN | KIND_NODES_ONLY | KIND_WINDOW)) == (KIND_DOWN | KIND_NODES_ONLY);
}

static bool is_in_scope(const struct faults *fs, const struct node *n)
{
	return n->index ? !plan_exempts(&fs->cfg->plan, n->name) : fs->cfg->plan.driver;
}

bool fault_takes_part(const struct faults *fs, const struct node *n, const struct fault_kind *k)
{
	return !is_exempt(n, k) && !auto_node_is_spared(fs->s, n, restarts(k)) && is_in_scope(fs, n);
}

enum fault_match fault_match_target(const struct faults *fs, const struct fault *f, const struct fault_origin *o)
{
	if (!o->is_past)
		return fault_takes_part(fs, o->node, f->spec.kind) ? FAULT_MATCHES : FAULT_MISSES;
	if (is_exempt(o->node, f->spec.kind) || !is_in_scope(fs, o->node))
		return FAULT_MISSES;
	return o->maybe_spared ? FAULT_UNKNOWN : FAULT_MATCHES;
}

enum fault_match fault_match_name(const struct faults *fs, const struct fault *f, const char *list, const struct fault_origin *o)
{
	if (o->is_past && selector_used(list))
		return FAULT_UNKNOWN; /* it stands for other nodes at other times */
	return fault_names_node(fs, f, list, o->node) ? FAULT_MATCHES : FAULT_MISSES;
}

unsigned fault_nodes_up(const struct faults *fs, const struct fault_kind *k, struct node **out, unsigned max, bool driver)
{
	struct sim *s = fs->s;
	unsigned n = 0;

	for (unsigned i = driver ? 0 : 1; i < s->nnodes && n < max; i++)
		if (s->nodes[i]->up && !dependency_is_starting(s->nodes[i]) && fault_takes_part(fs, s->nodes[i], k) &&
		    (!k || k->need != NEED_NAME || fault_is_movable(fs, s->nodes[i])))
			out[n++] = s->nodes[i];
	return n;
}

bool fault_choose_node(struct faults *fs, struct fault *f, struct rng *r)
{
	struct node **v;
	unsigned n;

	if (fault_spec_text(&f->spec, "node"))
		return true;
	v = xnewn(struct node *, fs->s->nnodes);
	n = fault_nodes_up(fs, f->spec.kind, v, fs->s->nnodes, !(f->spec.kind->flags & KIND_NODES_ONLY));
	if (n)
		fault_set_nodes(f, "node", &v[rng_below(r, n)], 1);
	free(v);
	return n;
}

static bool has(const struct fault *f, const char *setting)
{
	return fault_param_index(f->spec.kind, setting, strlen(setting)) >= 0;
}

const char *fault_whom(const struct fault *f)
{
	if (has(f, "groups") && fault_spec_number(&f->spec, "spec") != PARTITION_ISOLATE)
		return NULL;
	return fault_kind_whom(f->spec.kind);
}

void fault_about_caller(struct fault *f)
{
	static const char *const links[] = {"from", "to", "nodes", "groups"};
	const char *whom = fault_whom(f);
	bool said = whom && fault_spec_text(&f->spec, whom);

	for (size_t i = 0; i < ARRAY_LEN(links) && !has(f, "node"); i++)
		said |= has(f, links[i]) && fault_spec_text(&f->spec, links[i]);
	if (!whom || (said && !f->of_caller))
		return;
	fault_set_nodes(f, whom, &f->node, 1);
	f->of_caller = true;
}

void fault_shuffle(struct rng *r, struct node **v, unsigned n)
{
	for (unsigned i = n; i > 1; i--) {
		unsigned j = (unsigned)rng_below(r, i);
		struct node *t = v[i - 1];
		v[i - 1] = v[j];
		v[j] = t;
	}
}

void fault_set_nodes(struct fault *f, const char *param, struct node *const *v, unsigned n)
{
	struct fault_value *val = fault_spec_value(&f->spec, param);
	struct buf b = {0};

	for (unsigned i = 0; i < n; i++)
		buf_addf(&b, "%s%s", i ? "+" : "", v[i]->name);
	fault_value_clear(val);
	val->set = n > 0;
	val->text = b.data;
}

unsigned fault_parse_nodes(const struct faults *fs, const char *text, struct node **out, unsigned max)
{
	unsigned n = 0;

	while (*text && n < max) {
		size_t len = strcspn(text, "+|");
		for (unsigned i = 0; i < fs->s->nnodes; i++) {
			struct node *nd = fs->s->nodes[i];
			if (strlen(nd->name) == len && !strncmp(nd->name, text, len))
				out[n++] = nd;
		}
		if (text[len] != '+')
			break;
		text += len + 1;
	}
	return n;
}
