#include "run/secrets/values.h"

#include "base/array.h"
#include "base/line_template.h"
#include "base/mem.h"
#include "base/whole_file.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PART_SUFFIX "_SECRET"
#define ELLIPSIS "\xe2\x80\xa6"

enum { SHORTEST_SHAPE = 5, SHORTEST_PIECE = 12, SHORTEST_KEY_LINE = 20, SETTINGS_BYTES_MAX = 64 << 10 };

/* ---- collecting ---- */

struct secret *secrets_named(const struct secrets *s, const char *name)
{
	for (size_t i = 0; i < s->n; i++)
		if (!strcmp(s->v[i]->name, name))
			return s->v[i];
	return NULL;
}

static bool has_value(const struct secret *x, const char *value, size_t n)
{
	return x->length == n && !memcmp(x->value, value, n);
}

static struct secret *with_value(const struct secrets *s, const char *value, size_t n)
{
	for (size_t i = 0; i < s->n; i++)
		if (s->v[i]->kind != SECRET_CONTAINER && has_value(s->v[i], value, n))
			return s->v[i];
	return NULL;
}

static struct secret *append(struct secrets *s, const char *name, const char *value, size_t n, enum secret_kind kind)
{
	struct secret *x = xnew(struct secret);

	*x = (struct secret){.name = xstrdup(name), .value = xstrndup(value, n), .length = n, .kind = kind};
	x->distinctive = secret_is_distinctive(x->value, n);
	ARRAY_APPEND(s->v, s->n, x);
	return x;
}

bool secret_shape_reveals(const char *shape, size_t n)
{
	size_t letters = 0;

	for (size_t i = 0; i < n; i++)
		letters += isalpha((unsigned char)shape[i]) && shape[i] != 'N';
	return letters >= SHORTEST_SHAPE || !memchr(shape, 'N', n);
}

static void add_shape(struct secrets *s, const struct secret *x)
{
	char shape[SHAPE_BYTES];

	line_template(shape, sizeof shape, x->value);
	if (x->distinctive && strcmp(shape, x->value) != 0 && secret_shape_reveals(shape, strlen(shape)))
		append(s, x->name, shape, strlen(shape), SECRET_SHAPE);
}

/* Output has a key line by line. */
static void add_key_lines(struct secrets *s, const char *name, const char *text)
{
	for (const char *line = text; *line; line += strspn(line, "\r\n \t")) {
		const size_t n = strcspn(line, "\r\n");
		size_t coded = 0;

		while (isalnum((unsigned char)line[coded]) || line[coded] == '+' || line[coded] == '/')
			coded++;
		if (coded >= SHORTEST_KEY_LINE && coded + strspn(line + coded, "=") == n && !with_value(s, line, n))
			append(s, name, line, n, SECRET_LINE);
		line += n;
	}
}

/* A name that a shell can export. Heap. */
static char *variable_name(const char *label)
{
	const char *start = label + strspn(label, "-.0123456789");
	char *name = xstrdup(*start ? start : "SECRET");

	for (char *c = name; *c; c++)
		*c = !isalnum((unsigned char)*c) ? '_' : start == label ? *c : (char)toupper((unsigned char)*c);
	return name;
}

struct secret *secrets_add(struct secrets *s, const char *name, const char *value, size_t n, enum secret_kind kind)
{
	char *base = variable_name(name), *unique = xstrdup(base);
	struct secret *x;

	for (unsigned number = 2; (x = secrets_named(s, unique)) && !has_value(x, value, n); number++) {
		free(unique);
		unique = xasprintf("%s_%u", base, number);
	}
	if (!x) {
		x = append(s, unique, value, n, kind);
		if (kind == SECRET_VALUE) {
			add_shape(s, x);
			add_key_lines(s, unique, x->value);
		}
	}
	free(unique);
	free(base);
	return x;
}

struct secret *secrets_add_found(struct secrets *s, const struct secret_scan *scan, const char *within)
{
	struct secret *x = with_value(s, scan->value, scan->length);
	char *name;

	if (x && x->kind != SECRET_LINE)
		return x;
	name = within ? xasprintf("%s" PART_SUFFIX, within) : xasprintf("-%s", scan->label);
	x = secrets_add(s, name, scan->value, scan->length, SECRET_VALUE);
	free(name);
	return x;
}

char *secret_from_environment(const char *name)
{
	const char *value = getenv(name), *suffix = strrchr(name, '_');
	struct secret_scan scan = {.syntax = SECRETS_IN_COMMAND};
	char *container;

	if (value || !suffix || strcmp(suffix, PART_SUFFIX) != 0)
		return value ? xstrdup(value) : NULL;
	container = xstrndup(name, (size_t)(suffix - name));
	scan.at = getenv(container);
	free(container);
	if (!scan.at)
		return NULL;
	scan.end = scan.at + strlen(scan.at);
	if (!secret_scan_next(&scan))
		return NULL;
	return secret_scan_next(&scan) ? NULL : xstrndup(scan.value, scan.length);
}

static void add_distinctive(struct secrets *s, const char *name, const char *value, size_t n)
{
	if (secret_is_distinctive(value, n) && !with_value(s, value, n))
		secrets_add(s, name, value, n, SECRET_VALUE);
}

/* As in "# secret configuration" and [credential "URL"]. An assignment in a comment still counts. */
static bool is_heading(const char *text, const struct secret_scan *scan)
{
	const char *line = scan->value, *gap = scan->value;

	while (line > text && line[-1] != '\n')
		line--;
	while (gap > line && strchr(" \t\"',", gap[-1]))
		gap--;
	return *scan->label && strchr("#;[", line[strspn(line, " \t")]) && isalnum((unsigned char)gap[-1]);
}

static void add_text(struct secrets *s, const char *text, enum secret_syntax syntax, const char *within)
{
	for (struct secret_scan scan = {.at = text, .end = text + strlen(text), .syntax = syntax};
	     secret_scan_next(&scan);)
		if (syntax != SECRETS_IN_SETTINGS || !is_heading(text, &scan))
			secrets_add_found(s, &scan, *scan.label ? NULL : within);
}

void secrets_add_file(struct secrets *s, const char *path, const struct buf *text)
{
	const char *data = text->data;
	size_t word;
	char *name;

	if (!text->len || text->len > SETTINGS_BYTES_MAX || memchr(data, 0, text->len))
		return;
	name = variable_name(basename(path));
	word = strcspn(data, " \t\r\n");
	add_text(s, data, SECRETS_IN_SETTINGS, name);
	/* One word that is no assignment is a token. */
	if (!data[word + strspn(data + word, " \t\r\n")] && strcspn(data, "=") + 2 >= word)
		add_distinctive(s, name, data, word);
	add_key_lines(s, name, data);
	free(name);
}

void secrets_add_surroundings(struct secrets *s, const char *directory)
{
	char *path = xasprintf("%s/.env", directory);
	struct buf text = {0};
	struct stat st;

	for (char **v = environ; *v; v++) {
		char *value = xstrdup(*v), *name = strsep(&value, "=");

		if (value && secret_variable(name, value))
			add_distinctive(s, name, value, strlen(value));
		else if (value)
			add_text(s, value, SECRETS_IN_COMMAND, name);
		free(name);
	}
	if (!stat(path, &st) && S_ISREG(st.st_mode) && !whole_file_read(AT_FDCWD, path, &text, SETTINGS_BYTES_MAX))
		secrets_add_file(s, path, &text);
	buf_clear(&text);
	free(path);
}

bool secrets_keep(struct secrets *s, const char *name)
{
	const struct secret *harmless = secrets_named(s, name);

	for (size_t i = 0; harmless && i < s->n; i++) {
		struct secret *x = s->v[i];

		x->kept |= secrets_named(s, x->name)->kept || strstr(harmless->value, x->value);
	}
	return harmless != NULL;
}

void secrets_withhold_whole(struct secrets *s, const char *name)
{
	struct secret *x = secrets_named(s, name);

	if (x->kind == SECRET_CONTAINER) {
		x->kind = SECRET_VALUE;
		add_shape(s, x);
	}
}

void secrets_clear(struct secrets *s)
{
	for (size_t i = 0; i < s->n; i++) {
		free(s->v[i]->name);
		free(s->v[i]->value);
		free(s->v[i]);
	}
	free(s->v);
	*s = (struct secrets){0};
}

/* ---- searching ---- */

static bool is_sought(const struct secret *x)
{
	return x->distinctive && !x->kept && x->kind != SECRET_CONTAINER;
}

static bool is_hex_of(const char *text, char c)
{
	return isxdigit((unsigned char)text[0]) && isxdigit((unsigned char)text[1]) &&
	       strtol((char[]){text[0], text[1], 0}, NULL, 16) == (unsigned char)c;
}

/* The length of the character `c` at `text`, as JSON, C, HTML, a URL or a shell writes it; 0 if it is not there. */
static size_t escaped_length(const char *text, char c)
{
	static const char *const forms[] = {"&&amp;", "<&lt;", ">&gt;", "\"&quot;", "\n&#10;", "''\\''", "''\\\\''"};
	const size_t slashes = strspn(text, "\\");
	const char *rest = text + slashes;

	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		if (*forms[i] == c && !strncmp(text, forms[i] + 1, strlen(forms[i]) - 1))
			return strlen(forms[i]) - 1;
	if (c == '\\' && slashes)
		return slashes;
	if (*rest == (slashes ? 'x' : '%') && is_hex_of(rest + 1, c))
		return slashes + strlen("x00");
	if (slashes && !strncmp(rest, "u00", 3) && is_hex_of(rest + 3, c))
		return slashes + strlen("u0000");
	return *rest == c || (slashes && c == '\n' && *rest == 'n') ? slashes + 1 : 0;
}

/* The length at `text` of the value from its byte `from` on, which may be escaped and cut short; or 0. */
static size_t loose_length(const struct secret *x, size_t from, const char *text)
{
	size_t done = from, length = 0;

	for (; done < x->length; done++) {
		const char c = x->value[done];
		const size_t n = isalnum((unsigned char)c) ? text[length] == c : escaped_length(text + length, c);

		if (!n)
			break;
		length += n;
	}
	if (done == x->length)
		return length;
	return done - from >= SHORTEST_PIECE && strchr("\"\\.\n<[" ELLIPSIS, text[length]) ? length : 0;
}

struct secret *secrets_at(const struct secrets *s, const char *text, bool exact, size_t *n)
{
	struct secret *best = NULL;

	*n = 0;
	for (size_t i = 0; i < s->n; i++) {
		struct secret *x = s->v[i];
		size_t length;

		if (!is_sought(x) || (exact && x->kind != SECRET_VALUE))
			continue;
		length = !strncmp(text, x->value, x->length) ? x->length : 0;
		if (!exact)
			length = MAX(length, loose_length(x, 0, text));
		if (length > *n) {
			*n = length;
			best = x;
		}
	}
	return best;
}

struct secret *secrets_within(const struct secrets *s, const char *data, size_t n)
{
	for (size_t i = 0; i < s->n; i++)
		if (is_sought(s->v[i]) && s->v[i]->kind == SECRET_VALUE &&
		    memmem(data, n, s->v[i]->value, s->v[i]->length))
			return s->v[i];
	return NULL;
}

bool secrets_is_kept(const struct secrets *s, const char *value, size_t n)
{
	const struct secret *x = with_value(s, value, n);

	return x && x->kept;
}

static void mask_values(struct secrets *s, const struct buf *text, char *masked)
{
	bool begins[UCHAR_MAX + 1] = {['\\'] = true, ['%'] = true, ['&'] = true};

	for (size_t i = 0; i < s->n; i++)
		begins[(unsigned char)*s->v[i]->value] = true;
	for (size_t at = 0, n; at < text->len; at++) {
		const struct secret *x =
			begins[(unsigned char)text->data[at]] ? secrets_at(s, text->data + at, false, &n) : NULL;

		if (x) {
			secrets_named(s, x->name)->masked = true;
			memset(masked + at, '*', n);
		}
	}
}

static void mask_tail_at(struct secrets *s, const char *text, char *masked)
{
	const bool may_be_escape = strchr("\\%&", *text);

	for (size_t i = 0; i < s->n; i++) {
		const struct secret *x = s->v[i];

		for (size_t from = 1; is_sought(x) && from + SHORTEST_PIECE <= x->length; from++) {
			const size_t n = may_be_escape || *text == x->value[from] ? loose_length(x, from, text) : 0;

			if (n) {
				secrets_named(s, x->name)->masked = true;
				memset(masked, '*', n);
			}
		}
	}
}

/* Test runners abbreviate a long value, as in "abc...xyz" and "abc[20 chars]xyz". */
static void mask_tails(struct secrets *s, const struct buf *text, char *masked)
{
	static const char *const marks[] = {"...", ELLIPSIS, "\\u2026", " chars]"};
	const char *end = text->data + text->len;

	for (size_t i = 0; i < ARRAY_LEN(marks); i++) {
		const size_t n = strlen(marks[i]);

		for (const char *at = text->data; (at = memmem(at, (size_t)(end - at), marks[i], n)); at++)
			if (strncmp(at + n, marks[i], n) != 0) /* a row of dots is common */
				mask_tail_at(s, at + n, masked + (at + n - text->data));
	}
}

void secrets_mask_values(struct secrets *s, struct buf *text)
{
	mask_values(s, text, text->data);
	mask_tails(s, text, text->data);
}

/* A label alone is not enough in JSON or in a page's script, so the value must be a known one. */
static void mask_labelled(struct secrets *s, const struct buf *text, char *masked)
{
	struct secret_scan scan = {.at = text->data, .end = text->data + text->len, .syntax = SECRETS_IN_SETTINGS};

	while (s->n && secret_scan_next(&scan)) {
		for (size_t i = 0; i < s->n; i++) {
			struct secret *x = s->v[i];
			const size_t n = x->kept || x->kind != SECRET_VALUE ? 0 : loose_length(x, 0, scan.value);

			if (n && !isalnum((unsigned char)scan.value[n])) {
				x->masked = true;
				memset(masked + (scan.value - text->data), '*', n);
			}
		}
		scan.at = scan.value + 1; /* what seemed a value may contain the next label */
	}
}

bool secrets_mask(struct secrets *s, struct buf *text)
{
	struct secret_scan scan = {.at = text->data, .end = text->data + text->len, .syntax = SECRETS_IN_TEXT};
	char *masked = xmemdup(text->data, text->len + 1);
	bool any;

	mask_values(s, text, masked);
	mask_tails(s, text, masked);
	mask_labelled(s, text, masked);
	while (secret_scan_next(&scan))
		if (!secrets_is_kept(s, scan.value, scan.length))
			memset(masked + (scan.value - text->data), '*', scan.length);
	any = memcmp(text->data, masked, text->len) != 0;
	memcpy(text->data, masked, text->len);
	free(masked);
	return any;
}
