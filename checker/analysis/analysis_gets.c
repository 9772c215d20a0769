/*
 * The gets of model watch. Each key is a register, so a copy of the history is checked as one of registers, with edges for what the
 * revisions say: changes happen in their order, and before the end of a watch that shows them.
 */
#include "checker/analysis/analysis_log.h"
#include "checker/linear/explain.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

/* What is absent is null, or "" as in model kv. */
static val stored(val x)
{
	return x == VAL_EMPTY_STRING || x == VAL_NONE ? VAL_NULL : x;
}

/* any_key: for watches and compactions, which need have none. They stay as reads that failed, so that edges lead over them. */
static void as_registers(struct history *copy, val any_key)
{
	struct values *v = copy->v;
	val read = val_string(v, "read"), write = val_string(v, "write");

	for (struct op *o = copy->ops; o < copy->ops + copy->n; o++) {
		bool get = val_named(v, o->f, "get"), watch = val_named(v, o->f, "watch") || val_named(v, o->f, "compact");
		o->in = val_named(v, o->f, "put") ? stored(o->in) : VAL_NULL;
		o->out = get && o->status == OP_OK ? stored(o->out) : VAL_NULL;
		o->f = get || watch ? read : write;
		if (watch) {
			o->key = any_key;
			o->status = OP_FAILED;
		}
	}
}

/*
 * The operation that stands for the revision that e to end tell of. If several of unknown outcome may have made it, that is a new read:
 * the value was there. origin: by operation of the copy, that of the history.
 */
static uint32_t change_of(struct history *copy, const struct entry *e, const struct entry *end, const struct writers *writers,
                          uint32_t *origin)
{
	uintptr_t unknown = (uintptr_t)map_get(&writers->unknown, pair(e->key, e->value));
	struct op *o = &copy->ops[copy->n];

	for (const struct entry *p = e; p < end; p++)
		if (p->batch == NIL)
			return p->op;
	if (unknown >> 32 == 1) {
		copy->ops[(uint32_t)unknown - 1].status = OP_OK;
		return (uint32_t)unknown - 1;
	}
	*o = copy->ops[e->op];
	o->key = e->key;
	o->out = stored(e->value);
	o->status = OP_OK;
	o->call = 0; /* a watch also shows what was before it began */
	origin[copy->n] = e->op;
	return copy->n++;
}

static void add_revisions(struct history *copy, const struct table *t, const struct writers *writers, uint32_t *origin)
{
	uint32_t n = copy->n, before = NIL, *shown = xnewn(uint32_t, n + 1); /* by watch: its last change + 1 */

	for (size_t i = 0, j; i < t->n; i = j) {
		uint32_t change;
		for (j = i; j < t->n && t->e[j].offset == t->e[i].offset;)
			j++;
		change = change_of(copy, t->e + i, t->e + j, writers, origin);
		if (before != NIL)
			copy->edges[copy->nedges++] = (struct edge){before, change};
		before = change;
		for (size_t k = i; k < j; k++)
			if (t->e[k].batch != NIL)
				shown[t->e[k].op] = change + 1;
	}
	for (uint32_t i = 0; i < n; i++)
		if (shown[i])
			copy->edges[copy->nedges++] = (struct edge){shown[i] - 1, i};
	free(shown);
}

/* A write of unknown outcome whose value nobody read need not have happened, and would double the search of all keys. */
static void drop_unseen(struct history *copy)
{
	struct map seen = {0};

	for (struct op *o = copy->ops; o < copy->ops + copy->n; o++)
		if (o->status == OP_OK && val_named(copy->v, o->f, "read"))
			map_put(&seen, pair(o->key, o->out), o);
	for (struct op *o = copy->ops; o < copy->ops + copy->n; o++)
		if (o->status != OP_OK && !map_get(&seen, pair(o->key, o->in)))
			o->status = OP_FAILED;
	map_clear(&seen);
}

static void set_initial(struct parts *ps, val initial)
{
	struct values *v = ps->h->v;
	struct map of = {0}; /* by key: its value */
	struct buf name = {0};

	for (uint32_t i = 0; i < val_len(v, initial); i += 2)
		map_put(&of, val_items(v, initial)[i], (void *)(uintptr_t)stored(val_items(v, initial)[i + 1]));
	for (struct part *p = ps->part; p < ps->part + ps->n; p++) {
		val key = p->key;
		if (ps->h->format == FMT_JSON && val_kind(v, key) != V_STRING) { /* names of members are strings */
			buf_reset(&name);
			val_json(v, key, &name);
			key = val_string(v, name.data);
		}
		p->initial = (val)(uintptr_t)map_get(&of, key); /* not there: VAL_NULL */
	}
	buf_clear(&name);
	map_clear(&of);
}

static void judge(struct analyst *x, const struct parts *ps, const uint32_t *origin)
{
	struct linear_result res;
	struct part_result *bad = &res.whole;
	uint32_t ops[4], n = 0;

	linear_check(ps, x->opt->limits, &res);
	if (res.verdict == NOT_LINEARIZABLE) {
		for (uint32_t k = res.n; k-- > 0;)
			if (res.part[k].verdict == NOT_LINEARIZABLE)
				bad = &res.part[k];
		explain(bad, x->opt->limits, &(uint64_t){0});
		for (uint32_t i = bad->ncore; i-- > 0 && n < ARRAY_LEN(ops);)
			ops[n++] = origin[bad->part->ops[bad->core[i]].op];
		found_wrong(x->a, "wrong-get", n, ops, "%s%s", bad->words.data, ps->h->nedges == x->h->nedges ? "" :
		            " (changes count in the order of their revisions, and as done once a watch has shown them)");
	} else if (res.verdict == UNDECIDED) {
		buf_addf(&x->a->note, "%sthe gets are undecided: the search reached -budget, -memory or -timeout",
		         x->a->note.len ? "; " : "");
		if (!x->a->n)
			x->a->verdict = UNDECIDED;
	}
	linear_clear(&res);
}

static int check_copy(struct analyst *x, const struct table *t, const struct writers *writers, val any_key)
{
	const struct history *h = x->h;
	struct history copy = *h;
	uint32_t *origin = xnewn(uint32_t, h->n + t->n);
	struct parts ps;
	int r;

	copy.native = true; /* a read of nil was observed */
	copy.ops = xnewn(struct op, h->n + t->n);
	copy.edges = xnewn(struct edge, h->nedges + t->n + h->n);
	memcpy(copy.ops, h->ops, h->n * sizeof *h->ops);
	memcpy(copy.edges, h->edges, h->nedges * sizeof *h->edges);
	for (uint32_t i = 0; i < h->n; i++)
		origin[i] = i;
	as_registers(&copy, any_key);
	if (!x->a->n) /* revisions that are wrong order nothing */
		add_revisions(&copy, t, writers, origin);
	drop_unseen(&copy);
	r = parts_build(&ps, &copy, &model_register, VAL_NONE, ORDER_EXPLICIT | (h->ordered ? ORDER_REALTIME : 0), x->e, x->line);
	for (uint32_t i = 0; i < copy.n; i++)
		copy.ops[i].f = h->ops[origin[i]].f; /* for the reason */
	if (!r) {
		if (x->opt->initial != VAL_NONE)
			set_initial(&ps, x->opt->initial);
		judge(x, &ps, origin);
	} else if (!*x->line) { /* a cycle, and the history's own order has none */
		found_wrong(x->a, "stale-revision", 0, NULL, "together with the revisions %s", x->e->msg);
		r = 0;
	}
	parts_clear(&ps);
	free(copy.ops);
	free(copy.edges);
	free(origin);
	return r;
}

int watch_gets(struct analyst *x, const struct table *t, const struct writers *writers)
{
	const struct history *h = x->h;
	const struct op *get = NULL, *keyless = NULL;
	bool keyed = false;

	for (const struct op *o = h->ops; o < h->ops + h->n; o++) {
		if (val_named(h->v, o->f, "watch") || val_named(h->v, o->f, "compact"))
			continue;
		keyed |= o->key != VAL_NULL;
		if (o->key == VAL_NULL && !keyless)
			keyless = o;
		if (!val_named(h->v, o->f, "get") || o->status != OP_OK)
			continue;
		if (!takes_nothing(h, o->in))
			return analyst_bad(x, o, o->in, "value", "null: a get returns the key's latest value");
		get = o;
	}
	if (get && keyed && keyless)
		return analyst_bad(x, keyless, VAL_NULL, "key", "a key, which others have");
	if (!get && x->opt->initial != VAL_NONE)
		buf_addf(&x->a->note, "%s-initial has no effect because no get completed", x->a->note.len ? "; " : "");
	return get ? check_copy(x, t, writers, get->key) : 0;
}
