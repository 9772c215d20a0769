#include "checker/stream.h"

#include "checker/history/reader.h"

#include "base/mem.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PIECE = 4 << 20 }; /* bytes read at a time; a line must fit */

/* Lines of JSON: those of an array, or of EDN, are not cut into pieces. */
static bool is_lines(FILE *f)
{
	char text[4096];
	struct err e = {0};
	struct history h = {0};
	struct reader r = {.h = &h, .scan = {.p = text, .text = text, .name = "", .e = &e}};
	const char *p = text;

	r.scan.end = text + fread(text, 1, sizeof text, f);
	if (r.scan.end - p >= 3 && !memcmp(p, "\xef\xbb\xbf", 3))
		p += 3;
	while (p < r.scan.end && strchr(" \t\r\n", *p))
		p++;
	return p < r.scan.end && *p == '{' && !reader_detect(&r) && h.format == FMT_JSON;
}

bool stream_wanted(const char *path, const char *model, size_t memory)
{
	FILE *f;
	long size = 0;
	bool lines;

	if (!model || strcmp(model, "bank") || !strcmp(path, "-") || !(f = fopen(path, "rb")))
		return false;
	lines = is_lines(f);
	if (!fseek(f, 0, SEEK_END))
		size = ftell(f);
	fclose(f);
	return lines && size > 0 && (size_t)size > memory;
}

struct stream {
	struct history h; /* what is open, and the operations of the piece */
	struct reader r;
	struct bank bank;
	struct analysis_options opt;
	struct analysis a;
};

/* The total, by the same rules as for a history in memory. */
static int begin(struct stream *s, const struct check_options *opt, struct stream_result *r, struct err *e)
{
	struct check c;
	uint32_t line;
	int ret = check_prepare(&c, &s->h, opt, e, &line);

	r->bad_option = c.bad_option;
	s->opt = (struct analysis_options){.initial = c.initial, .negative_balances = opt->negative_balances};
	check_clear(&c);
	if (!ret)
		ret = bank_reads(&(struct analyst){.h = &s->h, .opt = &s->opt, .a = &s->a}, &s->bank);
	return ret;
}

/* Whole lines: a history of its own, together with what was open before. */
static int piece(struct stream *s, char *text, size_t len, struct err *e)
{
	struct reader *r = &s->r;
	uint32_t line = 0;
	struct analyst x = {.h = &s->h, .m = &model_bank, .opt = &s->opt, .a = &s->a, .e = e, .line = &line};
	bool native = s->h.native, first = !r->events;

	r->scan = (struct scan){.p = text, .end = text + len, .text = text, .name = s->h.name, .e = e, .line0 = s->h.line0};
	r->line_at = NULL;
	s->h.text = text;
	if (reader_json(r))
		return -1;
	if (!first && s->h.native != native)
		return err_set(e, 0, "%s: only later events have an \"id\" or a \"key\", which changes how the earlier ones are read; "
		               "raise -memory", s->h.name);
	if (analyst_read(&x) || bank_reads(&x, &s->bank)) {
		char *msg = line ? xstrdup(e->msg) : NULL;
		if (msg)
			err_set(e, 0, "%s:%u:%u: %s", s->h.name, line, s->h.bad_column, msg);
		free(msg);
		return -1;
	}
	reader_forget(r);
	for (size_t i = 0; i < len; i++)
		s->h.line0 += text[i] == '\n';
	return 0;
}

/* Where the last event begins that may not be there as a whole: at a '{' that begins a line. 0: nowhere. */
static size_t whole_events(const char *text, size_t len)
{
	const char *p = text + len;

	while ((p = memrchr(text, '\n', (size_t)(p - text))) != NULL)
		if (p + 1 < text + len && p[1] == '{')
			return (size_t)(p + 1 - text);
	return 0;
}

static int pieces(struct stream *s, FILE *f, struct err *e)
{
	char *text = xmalloc(PIECE);
	size_t len = 0, n;
	int ret = 0;

	while (!ret && (n = fread(text + len, 1, PIECE - len, f)) > 0) {
		len += n;
		n = whole_events(text, len);
		if (!n && len == PIECE)
			ret = err_set(e, 0, "%s:%u: a line of more than %d bytes cannot be read as a stream", s->h.name,
			              s->h.line0 + 1, PIECE);
		else if (n)
			ret = piece(s, text, n, e);
		memmove(text, text + n, len - n);
		len -= n;
	}
	if (!ret && ferror(f))
		ret = err_set(e, errno, "cannot read '%s'", s->h.name);
	if (!ret && len)
		ret = piece(s, text, len, e);
	free(text);
	return ret;
}

int stream_bank(const char *path, const struct check_options *opt, struct stream_result *r, struct err *e)
{
	FILE *f = fopen(path, "rb");
	struct stream s = {.h = {.name = xstrdup(path), .v = values_new(), .format = FMT_JSON}};
	int ret = f ? 0 : err_set(e, errno, "cannot open '%s'", path);

	*r = (struct stream_result){0};
	s.r = (struct reader){.h = &s.h, .stream = true};
	if (!ret)
		ret = begin(&s, opt, r, e);
	if (!ret)
		ret = pieces(&s, f, e);
	for (uint32_t i = 0; i < s.a.n; i++)
		buf_addf(&r->text, "%s: %s%s\n", s.a.finding[i].kind, s.a.finding[i].text,
		         s.a.finding[i].count > 1 ? " (and more of this kind)" : "");
	if (s.a.note.len)
		buf_addf(&r->text, "%s\n", s.a.note.data);
	r->events = s.r.events + s.h.nskipped;
	r->reads = s.bank.reads;
	r->bad = s.a.n > 0;
	if (f)
		fclose(f);
	analysis_clear(&s.a);
	reader_clear(&s.r);
	s.h.text = NULL; /* a piece */
	hist_clear(&s.h);
	return ret;
}
