#include "fsfaults/selector.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/prefix.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

static const struct {
	const char *word;
	enum disk_action action;
	enum disk_portion portion;
} words[] = {
	{"create", DISK_CREATES, PORTION_ALL},         {"rename", DISK_RENAMES, PORTION_ALL},
	{"remove", DISK_REMOVES, PORTION_ALL},         {"write", DISK_WRITES, PORTION_ALL},
	{"resize", DISK_RESIZES, PORTION_ALL},         {"data", DISK_WRITES, PORTION_DATA},
	{"head", DISK_WRITES, PORTION_HEAD},           {"tail", DISK_WRITES, PORTION_TAIL},
	{"tail-data", DISK_WRITES, PORTION_TAIL_DATA}, {"old-name", DISK_RENAMES, PORTION_REMOVAL},
	{"new-name", DISK_RENAMES, PORTION_NEW_NAME},
};

const char *disk_selector_word(enum disk_action action, enum disk_portion portion)
{
	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (words[i].action == action && words[i].portion == portion)
			return words[i].word;
	BUG("no such selector");
}

enum disk_action disk_action_of(const struct disk_op *op)
{
	if (op->kind != DISK_NAMES)
		return op->kind == DISK_WRITE || op->kind == DISK_PUNCH ? DISK_WRITES : DISK_RESIZES;
	if (op->nchanges == 2)
		return DISK_RENAMES;
	return op->change[0].after ? DISK_CREATES : DISK_REMOVES;
}

/* ---- parsing ---- */

/* Sets the action and the portion. Returns what follows the colon, or NULL. */
static const char *take_word(const char *text, struct disk_selector *selector)
{
	const size_t len = strcspn(text, ":");

	for (size_t i = 0; text[len] && i < ARRAY_LEN(words); i++)
		if (strlen(words[i].word) == len && !strncmp(words[i].word, text, len)) {
			*selector = (struct disk_selector){
				.action = words[i].action, .portion = words[i].portion, .first = 1, .last = UINT64_MAX};
			return text + len + 1;
		}
	return NULL;
}

static int add(struct disk_selectors *list, struct disk_selector selector, const char *pattern, size_t len,
	       struct err *e)
{
	if (!len)
		return err_set(e, 0, "the pattern is empty; expected for example write:data/*.log");
	if (pattern[len - 1] == '/')
		return err_set(e, 0, "the pattern '%.*s' ends in a slash; use '%.*s*' for the names in that directory",
			       (int)len, pattern, (int)len, pattern);
	selector.pattern = xstrndup(pattern, len);
	ARRAY_APPEND(list->v, list->n, selector);
	return 0;
}

int disk_selectors_add_rule(struct disk_selectors *list, const char *text, struct err *e)
{
	struct disk_selector selector;
	const char *delayed = text_after(text, DURABLE_AT_RESTART), *pattern = take_word(delayed ?: text, &selector);

	if (!pattern || selector.portion != PORTION_ALL)
		return err_set(e, 0,
			       "invalid rule '%s'; expected " DURABLE_SETUP
			       ", or create:, rename:, remove:, write: or resize: and a pattern",
			       text);
	selector.at_restart = delayed != NULL;
	return add(list, selector, pattern, strlen(pattern), e);
}

/* "3" or "3-7", and perhaps "#2". */
static bool take_range(const char *text, struct disk_selector *selector)
{
	char *end;

	if (!isdigit((unsigned char)*text))
		return false;
	selector->first = selector->last = strtoull(text, &end, 10);
	if (*end == '-' && isdigit((unsigned char)end[1]))
		selector->last = strtoull(end + 1, &end, 10);
	if (*end == '#' && end[1] >= '1' && end[1] <= '9')
		selector->round = strtoull(end + 1, &end, 10);
	return !*end && selector->first && selector->first <= selector->last;
}

static int add_loss(struct disk_selectors *list, const char *text, struct err *e)
{
	struct disk_selector selector;
	const char *pattern = take_word(text, &selector), *range = pattern ? strrchr(pattern, '@') : NULL;

	if (!pattern)
		return err_set(e, 0,
			       "invalid selector '%s'; expected create:, rename:, remove:, write:, resize:, data:, "
			       "head:, tail:, tail-data:, old-name: or new-name: and a pattern",
			       text);
	if (range && !take_range(range + 1, &selector))
		return err_set(e, 0, "invalid range '%s'; expected for example @1 for the newest operation, or @2-5",
			       range);
	return add(list, selector, pattern, range ? (size_t)(range - pattern) : strlen(pattern), e);
}

int disk_selectors_add_losses(struct disk_selectors *list, const char *text, struct err *e)
{
	for (;; text++) {
		const size_t len = strcspn(text, "+");
		char *one = xstrndup(text, len);
		const int rc = add_loss(list, one, e);

		free(one);
		text += len;
		if (rc < 0 || !*text)
			return rc;
	}
}

void disk_selectors_keep_round(struct disk_selectors *list, uint64_t round)
{
	size_t kept = 0;

	for (size_t i = 0; i < list->n; i++)
		if (!list->v[i].round || list->v[i].round == round)
			list->v[kept++] = list->v[i];
		else
			free(list->v[i].pattern);
	list->n = kept;
}

void disk_selectors_clear(struct disk_selectors *list)
{
	for (size_t i = 0; i < list->n; i++)
		free(list->v[i].pattern);
	free(list->v);
	*list = (struct disk_selectors){0};
}

int disk_rule_check(const char *text, struct err *e)
{
	struct disk_selectors list = {0};
	const int rc = strcmp(text, DURABLE_SETUP) != 0 ? disk_selectors_add_rule(&list, text, e) : 0;

	disk_selectors_clear(&list);
	return rc;
}

int disk_losses_check(const char *text, struct err *e)
{
	struct disk_selectors list = {0};
	const int rc = disk_selectors_add_losses(&list, text, e);

	disk_selectors_clear(&list);
	return rc;
}

/* ---- matching ---- */

const char *disk_path_from(const char *base, const char *path)
{
	const size_t len = strcmp(base, "/") != 0 ? strlen(base) : 0;

	return !strncmp(path, base, len) && path[len] == '/' ? path + len + 1 : path;
}

bool disk_pattern_fits(const char *pattern, const char *base, const char *path)
{
	const char *last = strrchr(path, '/');

	if (!strchr(pattern, '/'))
		return !fnmatch(pattern, last ? last + 1 : path, 0);
	if (*pattern != '/') {
		pattern += strncmp(pattern, "./", 2) != 0 ? 0 : 2;
		path = disk_path_from(base, path);
		if (*path == '/')
			return false;
	}
	return !fnmatch(pattern, path, FNM_PATHNAME);
}

/* ---- classes ---- */

#define DIGITS "0123456789"
#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define UPPER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

static size_t span(const char *s, size_t len, const char *set)
{
	return MIN(strspn(s, set), len);
}

/* Letters as a person would write them: "log", "MANIFEST", "raftLog", "TestOpen". */
static bool is_written(const char *s, size_t len)
{
	size_t at = span(s, len, LOWER);

	if (span(s, len, UPPER) == len)
		return true;
	if (at == 1 && len > 1)
		return false;
	while (at < len) {
		const size_t lower = span(s + at + 1, len - at - 1, LOWER);

		if (lower < 2)
			return false;
		at += 1 + lower;
	}
	return true;
}

static bool ends_with(const struct buf *b, const char *end)
{
	return b->len >= strlen(end) && !strcmp(b->data + b->len - strlen(end), end);
}

static void add_wildcard(struct buf *out)
{
	if (!ends_with(out, "*"))
		buf_addc(out, '*');
}

/* `word` has `len` letters and digits. `is_suffix`: it ends a name, after other characters. */
static void add_word(const char *word, size_t len, bool is_suffix, struct buf *out)
{
	const size_t letters = span(word, len, LOWER UPPER);
	const bool is_hex = len >= 4 && span(word, len, DIGITS "abcdefABCDEF") == len;
	const bool is_mixed = span(word, len, LOWER DIGITS) < len && span(word, len, UPPER) < len;

	if ((is_hex && (letters < len || ends_with(out, "*-") || len >= 8)) || /* a hash, or a piece of a UUID */
	    (is_suffix && len == 6 && is_mixed) ||                             /* from mkstemp(3) */
	    letters + span(word + letters, len - letters, DIGITS) < len || !is_written(word, letters)) {
		add_wildcard(out);
		return;
	}
	buf_add(out, word, letters);
	if (letters < len)
		add_wildcard(out);
}

static bool starts_with_word(const char *s, const char *word)
{
	return word && !strncmp(s, word, strlen(word)) && !isalnum((unsigned char)s[strlen(word)]);
}

static void add_component(const char *name, size_t len, const char *node, struct buf *out)
{
	enum { SHORT_NUMBER = 8 }; /* a longer one may be hexadecimal, and so start with a letter in another run */

	if (len < SHORT_NUMBER && span(name, len, DIGITS) == len) {
		buf_adds(out, "[0-9]*");
		return;
	}
	for (size_t at = 0; at < len;) {
		const size_t word = span(name + at, len - at, LOWER UPPER DIGITS);

		if (!word) {
			/* Other characters mean something to fnmatch(), to a shell or in a fault, or are no UTF-8. */
			buf_addc(out, strchr("._-", name[at]) ? name[at] : '?');
			at++;
		} else if (!strncmp(name + at, "tmp", 3) && len - at >= 3 + 6) {
			buf_adds(out, "tmp*"); /* as mktemp, Python and Rust name their files */
			return;
		} else if (starts_with_word(name + at, node)) {
			add_wildcard(out);
			at += strlen(node);
		} else {
			add_word(name + at, word, at && at + word == len, out);
			at += word;
		}
	}
}

void disk_class_pattern(enum disk_action action, const char *base, const char *path, const char *node, struct buf *out)
{
	const char *rest = disk_path_from(base, path);

	if (!strchr(rest, '/'))
		buf_adds(out, "./");
	for (const char *slash; (slash = strchr(rest, '/')); rest = slash + 1) {
		if (slash > rest)
			add_component(rest, (size_t)(slash - rest), node, out);
		buf_adds(out, "/");
	}
	if (action == DISK_WRITES || action == DISK_RESIZES)
		add_component(rest, strlen(rest), node, out);
	else
		buf_adds(out, "*");
}
