#include "checker/history/scan.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct reader {
	struct scan *s;
	struct values *v;
	val *stack;
	size_t len, cap;
};

/* What ends a token; commas are white space. */
static const uint8_t ends_token[256] = {
	[0] = 1, [' '] = 1, ['\t'] = 1, ['\r'] = 1, ['\n'] = 1, [','] = 1, ['\f'] = 1, [';'] = 1, ['"'] = 1,
	['('] = 1, [')'] = 1, ['['] = 1, [']'] = 1, ['{'] = 1, ['}'] = 1};

static bool is_space(char c)
{
	return c == ' ' || c == ',' || c == '\n' || c == '\t' || c == '\r' || c == '\f';
}

void edn_space(struct scan *s)
{
	while (s->p < s->end) {
		if (is_space(*s->p)) {
			s->p++;
		} else if (*s->p == ';') {
			const char *nl = memchr(s->p, '\n', (size_t)(s->end - s->p));
			s->p = nl ? nl : s->end;
		} else {
			break;
		}
	}
}

static bool token_char(char c)
{
	return !ends_token[(unsigned char)c];
}

bool edn_small_int(struct scan *s, int64_t *out)
{
	const char *p = s->p;
	bool neg = p < s->end && *p == '-';
	const char *digits = p += neg;
	int64_t i = 0;

	for (; p < s->end && *p >= '0' && *p <= '9' && p - digits < 18; p++)
		i = i * 10 + (*p - '0');
	if (p == digits || (p < s->end && token_char(*p)))
		return false;
	s->p = p;
	*out = neg ? -i : i;
	return true;
}

static int read_form(struct reader *r, val *out, int depth);

static void push(struct reader *r, val x)
{
	ARRAY_RESERVE(r->stack, r->cap, r->len + 1);
	r->stack[r->len++] = x;
}

int edn_unclosed(struct scan *s, const char *open, char close)
{
	char what[64];

	snprintf(what, sizeof what, "'%c' for the '%c' on line %u", close, *open, scan_line(s, open));
	return scan_fail(s, s->end, what);
}

static int read_list(struct reader *r, char close, enum val_kind kind, val *out, int depth)
{
	struct scan *s = r->s;
	size_t mark = r->len;
	const char *open = s->p - 1;
	val x;

	if (depth >= SCAN_DEPTH)
		return scan_fail(s, open, "a less deeply nested form");
	for (;;) {
		edn_space(s);
		if (s->p == s->end)
			return edn_unclosed(s, open, close);
		if (*s->p == close)
			break;
		if (s->end - s->p > 1 && s->p[0] == '#' && s->p[1] == '_') {
			s->p += 2;
			if (read_form(r, &x, depth + 1))
				return -1;
			continue;
		}
		if (read_form(r, &x, depth + 1))
			return -1;
		push(r, x);
	}
	if (kind == V_MAP && (r->len - mark) % 2)
		return scan_fail(s, s->p, "a value for the map's last key");
	s->p++;
	*out = val_list(r->v, kind, r->stack ? r->stack + mark : NULL, r->len - mark);
	if (val_len(r->v, *out) != r->len - mark)
		return scan_fail(s, open, kind == V_MAP ? "a map without duplicate keys" :
		                                          "a set without duplicate elements");
	r->len = mark;
	return 0;
}

/* A character of an escape, from behind its backslash on. Its length there; 0: it is none. */
static size_t unescape(struct buf *b, const char *p, const char *end)
{
	static const char from[] = "ntrbf\"\\", to[] = "\n\t\r\b\f\"\\";
	const char *known = *p ? strchr(from, *p) : NULL;
	size_t n = 0;
	unsigned c = 0;

	if (known) {
		buf_addc(b, to[known - from]);
		return 1;
	}
	if (*p == 'u')
		return json_unescape(b, p, end);
	while (n < 3 && p + n < end && p[n] >= '0' && p[n] <= '7')
		c = c * 8 + (unsigned)(p[n++] - '0');
	if (!n || c > 0377)
		return 0;
	utf8_add(b, c);
	return n;
}

static int read_string(struct reader *r, val *out)
{
	struct scan *s = r->s;
	struct buf b = {0};
	const char *p = s->p + 1;
	size_t n;

	for (;; p++) {
		if (p >= s->end) {
			buf_clear(&b);
			return edn_unclosed(s, s->p, '"');
		}
		if (*p == '"')
			break;
		if (*p != '\\' || p + 1 >= s->end) {
			buf_addc(&b, *p);
			continue;
		}
		if (!(n = unescape(&b, p + 1, s->end))) {
			buf_clear(&b);
			return scan_fail(s, p, "an escape (one of \\\" \\\\ \\n \\t \\r \\b \\f, \\u and four hexadecimal digits, "
			                       "\\ and octal ones)");
		}
		p += n;
	}
	*out = val_text(r->v, V_STRING, b.data ? b.data : "", b.len);
	buf_clear(&b);
	s->p = p + 1;
	return 0;
}

/* Decimal digits with sign, fraction, exponent and Clojure's suffixes N and M. */
static bool is_number(const char *p, size_t n)
{
	size_t i = 0, digits = 0;

	if (n && (p[0] == '-' || p[0] == '+'))
		i++;
	for (; i < n && p[i] >= '0' && p[i] <= '9'; i++)
		digits++;
	if (!digits)
		return false;
	if (i < n && p[i] == '.')
		for (i++; i < n && p[i] >= '0' && p[i] <= '9';)
			i++;
	if (i < n && (p[i] == 'e' || p[i] == 'E')) {
		i++;
		if (i < n && (p[i] == '-' || p[i] == '+'))
			i++;
		for (digits = 0; i < n && p[i] >= '0' && p[i] <= '9'; i++)
			digits++;
		if (!digits)
			return false;
	}
	if (i < n && (p[i] == 'N' || p[i] == 'M'))
		i++;
	return i == n;
}

static int read_token(struct reader *r, val *out)
{
	struct scan *s = r->s;
	const char *start = s->p;
	int64_t i;
	size_t n;

	if (edn_small_int(s, &i)) {
		*out = val_int(r->v, i);
		return 0;
	}
	if (*s->p == '\\' && s->p + 1 < s->end) /* a character: the one after the backslash may be anything */
		s->p += 2;
	while (s->p < s->end && token_char(*s->p))
		s->p++;
	n = (size_t)(s->p - start);
	if (!n)
		return scan_fail(s, start, "a form");
	if (*start == ':') {
		if (n == 1)
			return scan_fail(s, s->p, "a keyword's name");
		*out = val_text(r->v, V_KEYWORD, start + 1, n - 1);
	} else if (n == 3 && !memcmp(start, "nil", 3)) {
		*out = VAL_NULL;
	} else if (n == 4 && !memcmp(start, "true", 4)) {
		*out = VAL_TRUE;
	} else if (n == 5 && !memcmp(start, "false", 5)) {
		*out = VAL_FALSE;
	} else if (is_number(start, n)) {
		if (start[n - 1] == 'N' || start[n - 1] == 'M')
			n--;
		if (val_number(r->v, start, n, out))
			return scan_fail(s, start, "a number with an exponent below 1e9");
	} else {
		*out = val_text(r->v, V_SYMBOL, start, n);
	}
	return 0;
}

/* Clojure's #"regex", whose backslashes stay as they are, and #'var. Both become tagged values. */
static int read_clojure(struct reader *r, val *out)
{
	struct scan *s = r->s;
	const char *open = s->p++;
	val pair[2] = {val_text(r->v, V_SYMBOL, *open == '"' ? "regex" : "var", *open == '"' ? 5 : 3)};

	if (*open == '"') {
		while (s->p < s->end && *s->p != '"')
			s->p += *s->p == '\\' && s->p + 1 < s->end ? 2 : 1;
		if (s->p == s->end)
			return edn_unclosed(s, open, '"');
		pair[1] = val_text(r->v, V_STRING, open + 1, (size_t)(s->p++ - open - 1));
	} else if (s->p == s->end || !token_char(*s->p)) {
		return scan_fail(s, s->p, "the name of a var");
	} else if (read_token(r, &pair[1])) {
		return -1;
	}
	*out = val_list(r->v, V_TAGGED, pair, 2);
	return 0;
}

static int read_dispatch(struct reader *r, val *out, int depth)
{
	struct scan *s = r->s;
	val pair[2];

	s->p++;
	if (s->p < s->end && *s->p == '{') {
		s->p++;
		return read_list(r, '}', V_SET, out, depth);
	}
	if (s->p < s->end && (*s->p == '"' || *s->p == '\''))
		return read_clojure(r, out);
	if (s->end - s->p > 3 && *s->p == '#') { /* ##NaN, ##Inf, ##-Inf */
		const char *at = s->p - 1;
		if (read_token(r, out))
			return -1;
		return val_named(r->v, *out, "#NaN") || val_named(r->v, *out, "#Inf") || val_named(r->v, *out, "#-Inf") ? 0 :
		       scan_fail(s, at, "##NaN, ##Inf or ##-Inf");
	}
	if (s->p == s->end || !token_char(*s->p))
		return scan_fail(s, s->p, "a set or a tag");
	if (depth >= SCAN_DEPTH)
		return scan_fail(s, s->p, "a less deeply nested form");
	if (read_token(r, &pair[0]) || read_form(r, &pair[1], depth + 1))
		return -1;
	*out = val_list(r->v, V_TAGGED, pair, 2);
	return 0;
}

static int read_form(struct reader *r, val *out, int depth)
{
	struct scan *s = r->s;

	edn_space(s);
	if (s->p == s->end)
		return scan_fail(s, s->p, "a form");
	switch (*s->p) {
	case '[':
	case '(':
		s->p++;
		return read_list(r, s->p[-1] == '[' ? ']' : ')', V_ARRAY, out, depth);
	case '{':
		s->p++;
		return read_list(r, '}', V_MAP, out, depth);
	case '"':
		return read_string(r, out);
	case '#':
		return read_dispatch(r, out, depth);
	default:
		return read_token(r, out);
	}
}

int edn_read(struct scan *s, struct values *v, val *out)
{
	struct reader r = {.s = s, .v = v};
	int ret = read_form(&r, out, 0);

	free(r.stack);
	return ret;
}
