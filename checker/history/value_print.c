#include "checker/history/value.h"

#include "base/printable.h"
#include "base/parse/utf8.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* What is no UTF-8 is printed as surrogates, so that two strings that differ look different: those that JSON's escapes made as
 * they were, other bytes as Python does, 0xff as U+DCFF. */
static size_t add_surrogate(struct buf *b, const unsigned char *s, size_t n)
{
	if (n > 2 && s[0] == 0xed && s[1] >= 0xa0 && s[1] < 0xc0 && (s[2] & 0xc0) == 0x80) {
		buf_addf(b, "\\u%04x", 0xd000u | (s[1] & 0x3fu) << 6 | (s[2] & 0x3fu));
		return 3;
	}
	buf_addf(b, "\\udc%02x", s[0]);
	return 1;
}

/* A character of several bytes that a terminal acts on, as \uXXXX. base/printable.h decides which those are. */
static void add_wide(struct buf *b, const unsigned char *s, size_t len)
{
	size_t at = b->len;
	uint32_t code = 0;

	printable_add(b, (const char *)s, len);
	if (b->data[at] != '\\')
		return;
	b->len = at;
	utf8_decode(s, len, &code);
	if (code > 0xffff)
		buf_addf(b, "\\u%04x\\u%04x", 0xd7c0 + (code >> 10), 0xdc00 + (code & 0x3ff));
	else
		buf_addf(b, "\\u%04x", code);
}

static void quote(struct buf *b, const char *p, size_t n, bool page)
{
	const unsigned char *s = (const unsigned char *)p;

	buf_addc(b, '"');
	for (size_t i = 0; i < n;) {
		size_t len = utf8_decode(s + i, n - i, NULL);
		if (!len) {
			len = add_surrogate(b, s + i, n - i);
		} else if (s[i] == '"' || s[i] == '\\') {
			buf_addf(b, "\\%c", s[i]);
		} else if (s[i] == '\n') {
			buf_adds(b, "\\n");
		} else if (s[i] == '\t') {
			buf_adds(b, "\\t");
		} else if (s[i] < 0x20 || s[i] == 0x7f || (page && s[i] == '<') || (s[i] == '#' && i && s[i - 1] == '#')) {
			buf_addf(b, "\\u%04x", s[i]); /* "##[" starts a command in CI logs */
		} else if (len > 1) {
			add_wide(b, s + i, len);
		} else {
			buf_add(b, s + i, len);
		}
		i += len;
	}
	buf_addc(b, '"');
}

void text_json(struct buf *b, const char *s, size_t n)
{
	quote(b, s, n, true);
}

void text_quote(struct buf *b, const char *s, size_t n)
{
	quote(b, s, n, false);
}

static void print_decimal(const struct values *v, val x, struct buf *b)
{
	const char *s = val_bytes(v, x), *e = strchr(s, 'e');
	int64_t exp = strtoll(e + 1, NULL, 10);
	bool neg = *s == '-';
	int64_t n = e - s - neg;

	if (exp == 0) {
		buf_add(b, s, (size_t)(e - s));
	} else if (exp < 0 && exp > -24) {
		buf_adds(b, neg ? "-" : "");
		s += neg;
		if (-exp >= n) {
			buf_adds(b, "0.");
			for (int64_t i = n; i < -exp; i++)
				buf_addc(b, '0');
			buf_add(b, s, (size_t)n);
		} else {
			buf_add(b, s, (size_t)(n + exp));
			buf_addc(b, '.');
			buf_add(b, s + n + exp, (size_t)-exp);
		}
	} else {
		buf_adds(b, s);
	}
}

struct printer {
	const struct values *v;
	struct buf *b;
	size_t limit; /* position at which to stop; 0: none */
	bool json;
};

/* A value may exceed its limit by so many bytes, because cutting it would save little. */
enum { SLACK_BYTES = 8 };

/* Returns whether the text is so long that val_print() will cut it, and end it with an ellipsis. */
static bool full(const struct printer *p)
{
	return p->limit && p->b->len > p->limit + SLACK_BYTES;
}

static void print(struct printer *p, val x);

/* Before item i; of a map, with its key. Those of keywords look as in EDN: {:from 1, :to 2} */
static const char *separator(const struct printer *p, enum val_kind kind, uint32_t i, val key)
{
	bool keyword = kind == V_MAP && !p->json && val_kind(p->v, key) == V_KEYWORD;

	if (kind == V_MAP && i % 2)
		return keyword ? " " : ":";
	return p->json ? "," : keyword ? ", " : " ";
}

static void print_items(struct printer *p, val x, const char *open, const char *close)
{
	enum val_kind kind = val_kind(p->v, x);
	uint32_t n = val_len(p->v, x);

	buf_adds(p->b, open);
	for (uint32_t i = 0; i < n && !full(p); i++) {
		val it = val_items(p->v, x)[i];
		if (i)
			buf_adds(p->b, separator(p, kind, i, val_items(p->v, x)[i - i % 2]));
		if (kind == V_MAP && i % 2 == 0 && p->json && !val_is_name(p->v, it)) {
			struct buf key = {0};
			val_print(p->v, it, &key, 0);
			text_json(p->b, key.data ? key.data : "", key.len);
			buf_clear(&key);
		} else {
			print(p, it);
		}
	}
	buf_adds(p->b, close);
}

static void print(struct printer *p, val x)
{
	const struct values *v = p->v;

	if (x == VAL_NONE) {
		buf_adds(p->b, p->json ? "null" : "?");
		return;
	}
	switch (val_kind(v, x)) {
	case V_NULL:
		buf_adds(p->b, p->json ? "null" : "nil");
		break;
	case V_BOOL:
		buf_adds(p->b, x == VAL_TRUE ? "true" : "false");
		break;
	case V_INT:
		buf_addf(p->b, "%" PRId64, v->nodes[x].i);
		break;
	case V_DECIMAL:
		print_decimal(v, x, p->b);
		break;
	case V_KEYWORD:
	case V_SYMBOL:
		if (!p->json) {
			buf_adds(p->b, val_kind(v, x) == V_KEYWORD ? ":" : "");
			val_print_name(v, x, p->b);
			break;
		}
		/* fall through */
	case V_STRING:
		quote(p->b, val_bytes(v, x), val_len(v, x), p->json);
		break;
	case V_ARRAY:
		print_items(p, x, "[", "]");
		break;
	case V_SET:
		print_items(p, x, p->json ? "[" : "#{", p->json ? "]" : "}");
		break;
	case V_MAP:
		print_items(p, x, "{", "}");
		break;
	case V_TAGGED:
		print_items(p, x, p->json ? "[" : "#", p->json ? "]" : "");
		break;
	}
}

void val_print(const struct values *v, val x, struct buf *b, size_t max)
{
	struct printer p = {.v = v, .b = b, .limit = max ? b->len + max : 0};

	print(&p, x);
	if (full(&p)) {
		size_t cut = p.limit;
		while (cut && ((unsigned char)b->data[cut] & 0xc0) == 0x80)
			cut--;
		b->len = cut;
		buf_adds(b, "…");
	}
}

void val_print_name(const struct values *v, val x, struct buf *b)
{
	buf_adds(b, "");
	printable_add(b, val_bytes(v, x), val_len(v, x));
}

void val_json(const struct values *v, val x, struct buf *b)
{
	struct printer p = {.v = v, .b = b, .json = true};

	print(&p, x);
}
