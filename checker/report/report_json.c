/* The result as one JSON object. */
#include "checker/report/report.h"

#include "base/mem.h"

#include <inttypes.h>
#include <string.h>

static void string(struct buf *b, const char *s)
{
	text_json(b, s ? s : "", s ? strlen(s) : 0);
}

static const char *verdict(enum verdict v, const struct check *c)
{
	if (v == UNDECIDED)
		return "unknown";
	if (!(c->model->flags & (M_TXN | M_ANALYSIS)))
		return word_of_verdict(c, v); /* with -order process nobody has said that it is linearizable */
	return v == LINEARIZABLE ? "valid" : "not valid";
}

static void note(const struct buf *text, struct buf *b)
{
	if (!text->len)
		return;
	buf_adds(b, ",\"note\":");
	string(b, text->data);
}

static void ids(const struct part *p, const char *name, const uint32_t *l, uint32_t n, struct buf *b)
{
	buf_addf(b, ",\"%s\":[", name);
	for (uint32_t i = 0; i < n; i++)
		buf_addf(b, "%s%" PRId64, i ? "," : "", op_of_lop(p, l[i])->id);
	buf_addc(b, ']');
}

static void part(const struct check *c, const struct part_result *r, bool first, struct buf *b)
{
	buf_addf(b, "%s{\"key\":", first ? "" : ",");
	val_json(c->h->v, r->part->subs ? VAL_NULL : r->part->key, b);
	buf_addf(b, ",\"operations\":%u,\"verdict\":\"%s\",\"decided_by\":\"%s\",\"visited\":%" PRIu64, r->part->n,
	         verdict(r->verdict, c), r->by_monitor ? "monitor" : "search", r->visited);
	if (r->verdict == LINEARIZABLE)
		ids(r->part, "witness", r->order, r->norder, b);
	if (r->verdict == NOT_LINEARIZABLE) {
		buf_adds(b, ",\"reason\":");
		string(b, r->words.data);
		ids(r->part, "minimal", r->core, r->ncore, b);
		buf_addf(b, ",\"minimal_complete\":%s", r->ncore && !r->core_unsure ? "true" : "false");
		ids(r->part, "partial", r->partial, r->npartial, b);
		if (r->prefix_line)
			buf_addf(b, ",\"prefix_line\":%u,\"prefix_operations\":%u", r->prefix_line, r->prefix);
		else
			buf_addf(b, ",\"prefix_operations\":%u,\"prefix_complete\":%s", r->npartial, r->partial_longest ? "true" : "false");
	}
	if (r->verdict == UNDECIDED) {
		buf_addf(b, ",\"left\":%u,\"because\":\"%s\"", r->left, r->out_of_memory ? "memory" : r->out_of_time ?
			"timeout" : "budget");
		if (r->npartial)
			ids(r->part, "partial", r->partial, r->npartial, b);
	}
	buf_addc(b, '}');
}

static const char *kind_name(uint8_t k)
{
	return k == EDGE_WW ? "ww" : k == EDGE_WR ? "wr" : k == EDGE_RW ? "rw" : k == EDGE_PROCESS ? "process" : "realtime";
}

static void levels(uint32_t set, struct buf *b)
{
	bool first = true;

	buf_addc(b, '[');
	for (int l = 0; l < LEVELS; l++)
		if (set >> l & 1) {
			buf_addf(b, "%s\"%s\"", first ? "" : ",", level_name((enum level)l));
			first = false;
		}
	buf_addc(b, ']');
}

static void forced_orders(const struct check *c, const struct anomaly *a, struct buf *b)
{
	const struct op *ops = c->h->ops;

	if (!a->nforced)
		return;
	buf_addf(b, ",\"forced_complete\":%s,\"forced\":[", a->more_forced ? "false" : "true");
	for (uint32_t i = 0; i < a->nforced; i++) {
		const struct forced_order *f = &a->forced[i];
		buf_addf(b, "%s{\"first\":%" PRId64 ",\"second\":%" PRId64 ",\"key\":", i ? "," : "", ops[f->first].id,
		         ops[f->second].id);
		val_json(c->h->v, f->key, b);
		buf_adds(b, ",\"cycle\":[");
		for (uint32_t k = 0; k < f->nop; k++)
			buf_addf(b, "%s%" PRId64, k ? "," : "", ops[f->op[k]].id);
		buf_adds(b, "],\"text\":");
		string(b, f->text);
		buf_addc(b, '}');
	}
	buf_addc(b, ']');
}

static void anomaly(const struct check *c, const struct anomaly *a, bool first, struct buf *b)
{
	buf_addf(b, "%s{\"name\":\"%s\"", first ? "" : ",", a->name);
	if (a->also)
		buf_addf(b, ",\"also\":\"%s\"", a->also);
	buf_addf(b, ",\"count\":%" PRIu64 ",\"rules_out\":", a->count);
	levels(a->levels, b);
	buf_adds(b, ",\"text\":");
	string(b, a->text);
	buf_adds(b, ",\"transactions\":[");
	for (uint32_t i = 0; i < a->nop; i++)
		buf_addf(b, "%s%" PRId64, i ? "," : "", c->h->ops[a->op[i]].id);
	buf_adds(b, "]");
	if (a->cycle) {
		buf_adds(b, ",\"edges\":[");
		for (uint32_t i = 0; i < a->nop; i++) {
			buf_addf(b, "%s{\"kind\":\"%s\"", i ? "," : "", kind_name(a->edge[i]));
			if (a->key[i] != VAL_NONE) {
				buf_adds(b, ",\"key\":");
				val_json(c->h->v, a->key[i], b);
			}
			buf_addc(b, '}');
		}
		buf_adds(b, "]");
	}
	forced_orders(c, a, b);
	buf_addc(b, '}');
}

static void transactions(const struct check *c, struct buf *b)
{
	struct buf s = {0};

	buf_addf(b, ",\"level\":\"%s\",\"ruled_out\":", level_name(c->opt->consistency));
	levels(c->txn.ruled_out, b);
	buf_adds(b, ",\"undecided\":");
	levels(c->txn.undecided, b);
	if (c->txn.verdict == UNDECIDED)
		buf_addf(b, ",\"because\":\"%s\"", c->txn.exhausted);
	txn_strongest(&c->txn, &s);
	buf_adds(b, ",\"strongest\":");
	string(b, s.data);
	note(&c->txn.note, b);
	buf_clear(&s);
	buf_adds(b, ",\"anomalies\":[");
	for (uint32_t i = 0; i < c->txn.n; i++)
		anomaly(c, &c->txn.anomaly[i], i == 0, b);
	buf_addc(b, ']');
}

static void findings(const struct check *c, struct buf *b)
{
	note(&c->an.note, b);
	if (c->verdict == UNDECIDED && c->an.undecided.len) {
		buf_adds(b, ",\"reason\":");
		string(b, c->an.undecided.data);
	}
	for (uint32_t i = 0; i < c->an.nstatistics; i++)
		buf_addf(b, "%s\"%s\":%" PRId64 "%s", i ? "," : ",\"statistics\":{", c->an.statistic[i].name, c->an.statistic[i].value,
		         i + 1 == c->an.nstatistics ? "}" : "");
	buf_adds(b, ",\"findings\":[");
	for (uint32_t i = 0; i < c->an.n; i++) {
		const struct finding *f = &c->an.finding[i];
		buf_addf(b, "%s{\"kind\":\"%s\",\"count\":%" PRIu64 ",\"text\":", i ? "," : "", f->kind, f->count);
		string(b, f->text);
		buf_adds(b, f->allowed ? ",\"allowed\":true,\"operations\":[" : ",\"operations\":[");
		for (uint32_t k = 0; k < f->nop; k++)
			buf_addf(b, "%s%" PRId64, k ? "," : "", c->h->ops[f->op[k]].id);
		buf_adds(b, "]}");
	}
	buf_addc(b, ']');
}

void report_json(const struct check *c, struct buf *b)
{
	const struct history *h = c->h;

	buf_adds(b, "{\"history\":");
	string(b, h->name);
	buf_addf(b, ",\"format\":\"%s\",\"model\":", hist_format_name(h));
	string(b, c->model->name);
	buf_addf(b, ",\"guessed\":%s,\"verdict\":\"%s\",\"summary\":", c->guessed ? "true" : "false", verdict(c->verdict, c));
	string(b, c->summary);
	if (c->verdict == NOT_LINEARIZABLE) { /* it needs no escapes */
		buf_adds(b, ",\"headline\":\"");
		report_headline(c, b);
		buf_addc(b, '"');
	}
	buf_addf(b, ",\"operations\":%u,\"ok\":%u,\"unknown\":%u,\"pending\":%u,\"failed\":%u,\"processes\":%u,\"keys\":%u,"
	         "\"max_concurrency\":%u,\"visited\":%" PRIu64, h->n, h->nok, h->nunknown, h->npending, h->nfailed,
		h->nprocesses, check_keys(c),
	         h->max_concurrency, c->lin.visited);
	if (c->model->flags & M_TXN) {
		transactions(c, b);
	} else if (c->model->flags & M_ANALYSIS) {
		findings(c, b);
	} else {
		buf_adds(b, ",\"parts\":[");
		for (uint32_t i = 0; i < c->lin.n; i++)
			part(c, &c->lin.part[i], i == 0, b);
		buf_addc(b, ']');
		if (c->lin.global) {
			buf_adds(b, ",\"all_keys\":");
			part(c, &c->lin.whole, true, b);
		}
	}
	buf_adds(b, "}\n");
}
