#include "masking/placeholders.h"

#include "base/env.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/parse/line_template.h"
#include "base/text.h"
#include "masking/key_words.h"
#include "run/config/fault_value.h"

#include <stdlib.h>
#include <string.h>
#include <wordexp.h>

#define SHAPE_PLACEHOLDER "${SIMRUN_ENV_SHAPE:"
#define WORD_PLACEHOLDER "${SIMRUN_ENV_WORD_" /* followed by the word's number from 1, a colon and the name */

/* ---- the strings of a document ---- */

/* What to do with a string, and where it is. */
struct walk {
	void (*change)(const struct walk *w, const char *text, struct buf *out);
	struct secrets *secrets;
	char *const *values;
	const char *name; /* of the variable or option whose value it is, or NULL */
	bool in_environment, in_symptom, in_runner;
	enum secret_syntax syntax;
};

static bool is_one_of(const char *keys, const char *key)
{
	return word_index(keys, key, strlen(key)) >= 0;
}

/* An argument such as those of env(1) and of -env, and not a line for a shell. */
static bool is_assignment(const struct walk *w, const char *text)
{
	const char *end = text + strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");

	return w->syntax == SECRETS_IN_COMMAND && *end == '=' && end[1] != '$' &&
	       (!strpbrk(end, " \t\n") || (w->name && is_one_of("-env|-vary", w->name)));
}

static json_t *walk_text(struct walk w, const char *text)
{
	const bool is_option = *text == '-' && strcspn(text, "=") < strcspn(text, " ");
	struct buf out = {0};
	json_t *j;

	if (strchr(text, '=') && (w.in_environment ? !w.name : is_option || is_assignment(&w, text))) {
		const size_t n = strcspn(text, "=");
		char *name = xstrndup(text, n);

		if (w.in_environment || secret_variable(name, text + n + 1)) {
			w.name = name;
			buf_addf(&out, "%s=", name);
			text += n + 1;
		}
		w.change(&w, text, &out);
		free(name);
	} else {
		w.change(&w, text, &out);
	}
	j = json_exact(out.len ? out.data : "");
	buf_clear(&out);
	return j;
}

static json_t *walk(struct walk w, json_t *j)
{
	char *text = w.in_environment && json_object_size(j) > 1 ? NULL : json_exact_text(j);
	json_t *copy = text ? walk_text(w, text) : json_copy(j), *v;
	const char *key;
	size_t i;

	if (text) {
		free(text);
		return copy;
	}
	json_object_foreach(j, key, v)
	{
		struct walk inner = w;

		inner.name = w.in_environment ? key : NULL;
		inner.in_environment |= is_one_of("env|Env|environment|env_options|vary", key);
		inner.in_symptom = w.syntax == SECRETS_IN_TEXT && is_one_of("symptom|group", key);
		inner.in_runner = !strcmp(key, "runner");
		/* The name of a test, such as TestLogin/password=wrong, is no command. */
		if (is_one_of("failure|causes|faults", key) || (w.in_runner && strcmp(key, "command") != 0))
			inner.syntax = SECRETS_IN_TEXT;
		json_object_set_new(copy, key, walk(inner, v));
	}
	json_array_foreach(j, i, v)
	{
		const char *before = i ? json_string_value(json_array_get(j, i - 1)) : NULL;

		if (!w.in_environment)
			w.name = before && *before == '-' ? before : NULL;
		json_array_set_new(copy, i, walk(w, v));
	}
	return copy;
}

/* ---- replacing ---- */

static struct secret_scan scan_of(const struct walk *w, const char *text)
{
	return (struct secret_scan){.at = text, .end = text + strlen(text), .syntax = w->syntax};
}

/* The entry of a string that is a secret as a whole, or NULL. */
static struct secret *whole_secret(const struct walk *w, const char *text)
{
	struct secret_scan scan = scan_of(w, text);
	struct secret *passed = w->name && w->in_environment ? secrets_passed(w->secrets, w->name, text) : NULL;

	if (passed)
		return passed;
	if (w->name && w->in_environment &&
	    (secret_variable(w->name, text) || (secret_scan_next(&scan) && scan.length == strlen(text))))
		return secrets_add(w->secrets, w->name, text, strlen(text), SECRET_VALUE);
	if (!w->name || !secret_variable(w->name, text))
		return NULL;
	scan.value = text;
	scan.length = strlen(text);
	snprintf(scan.label, sizeof scan.label, "%s", w->name);
	return secrets_add_found(w->secrets, &scan, NULL);
}

static void collect_variable(const struct walk *w, const char *text, struct buf *out)
{
	struct secret_scan scan = scan_of(w, text);

	if (w->name && w->in_environment && !whole_secret(w, text) && secret_scan_next(&scan))
		secrets_add(w->secrets, w->name, text, strlen(text), SECRET_CONTAINER);
}

static void collect_parts(const struct walk *w, const char *text, struct buf *out)
{
	whole_secret(w, text);
	for (struct secret_scan scan = scan_of(w, text); !w->in_symptom && secret_scan_next(&scan);)
		secrets_add_found(w->secrets, &scan, w->in_environment ? w->name : NULL);
}

/* A value gets the first name that is found for it, so the names that the user knows come first. */
void secrets_collect(struct secrets *s, json_t *j, const char *directory)
{
	json_decref(walk((struct walk){.change = collect_variable, .secrets = s, .syntax = SECRETS_IN_COMMAND}, j));
	secrets_add_surroundings(s, directory);
	json_decref(walk((struct walk){.change = collect_parts, .secrets = s, .syntax = SECRETS_IN_COMMAND}, j));
}

static void add_placeholder(const struct walk *w, const struct secret *x, struct buf *out)
{
	secrets_named(w->secrets, x->name)->replaced = true;
	buf_addf(out, "%s%s}", x->kind == SECRET_SHAPE ? SHAPE_PLACEHOLDER : SECRET_PLACEHOLDER, x->name);
}

/* Returns the index of the longest word from `from` on with which the text begins, or words->n if there is none. */
static size_t word_at(const struct strvec *words, size_t from, const char *text)
{
	size_t best = words->n;

	for (size_t i = from; i < words->n; i++)
		if (!strncmp(text, words->v[i], strlen(words->v[i])) &&
		    (best == words->n || strlen(words->v[i]) > strlen(words->v[best])))
			best = i;
	return best;
}

/*
 * If the text begins with words of a secret as a symptom's key has them, and they are at least `shortest` bytes long,
 * adds a placeholder for each word and returns their length. Otherwise returns 0. Each word has its own placeholder,
 * because the rest of the message decides which words the key drops.
 */
static size_t replace_words(const struct walk *w, const char *text, size_t shortest, struct buf *out)
{
	const struct secret *x = w->syntax == SECRETS_IN_TEXT ? secrets_words_at(w->secrets, text) : NULL;
	struct buf placeholders = {0};
	struct strvec words = {0};
	size_t n = 0;

	if (!x)
		return 0;
	key_words_split(x->value, &words);
	for (size_t i = 0; (!n || text[n] == ' ') && (i = word_at(&words, i, text + n + (n > 0))) < words.n; i++) {
		buf_addf(&placeholders, "%s" WORD_PLACEHOLDER "%zu:%s}", n ? " " : "", i + 1, x->name);
		n += (n > 0) + strlen(words.v[i]);
	}
	if (n && n >= shortest) {
		secrets_named(w->secrets, x->name)->replaced = true;
		buf_adds(out, placeholders.data);
	}
	buf_clear(&placeholders);
	strvec_clear(&words);
	return n >= shortest ? n : 0;
}

static void replace(const struct walk *w, const char *text, struct buf *out)
{
	const struct secret *x = whole_secret(w, text);
	struct secret_scan scan = scan_of(w, text);
	bool more = secret_scan_next(&scan);

	if (x && !x->kept) {
		add_placeholder(w, x, out);
		return;
	}
	for (size_t n, words; *text; text += words ?: x ? n : 1) {
		while (more && (scan.value < text || (w->in_symptom && !secret_shape_reveals(scan.value, scan.length))))
			more = secret_scan_next(&scan);
		x = secrets_at(w->secrets, text, w->syntax != SECRETS_IN_TEXT, &n);
		if (more && scan.value == text && scan.length > n && !secrets_is_kept(w->secrets, text, scan.length)) {
			x = secrets_add_found(w->secrets, &scan, NULL);
			n = scan.length;
		}
		/* Of two matches with one length, a whole value is preferred, and otherwise the words. */
		words = replace_words(w, text, x && n == x->length ? n + 1 : n, out);
		if (!words && x)
			add_placeholder(w, x, out);
		else if (!words)
			buf_addc(out, *text);
	}
}

json_t *secrets_replace(struct secrets *s, json_t *j)
{
	return walk((struct walk){.change = replace, .secrets = s, .syntax = SECRETS_IN_COMMAND}, j);
}

/* Overwrites `word`. A placeholder that the user wrote stays text. */
static void add_shell_word(const struct secrets *s, char *word, struct buf *out)
{
	char *rest = word;

	for (char *at = word, *end; (at = strstr(at, SECRET_PLACEHOLDER)) && (end = strchr(at, '}')); at = end + 1) {
		const char *name = at + strlen(SECRET_PLACEHOLDER);

		*end = 0;
		if (!secrets_named(s, name)) {
			*end = '}';
			continue;
		}
		*at = 0;
		if (*rest)
			shell_quote(out, rest);
		buf_addf(out, "\"${%s?}\"", name);
		rest = end + 1;
	}
	if (*rest || rest == word)
		shell_quote(out, rest);
}

bool secrets_replace_known_in_command(struct secrets *s, struct buf *command)
{
	json_t *words = json_array(), *replaced;
	wordexp_t split;
	bool has_secret;

	ENSURE(!wordexp(command->data, &split, WRDE_NOCMD));
	for (size_t i = 0; i < split.we_wordc; i++)
		json_array_append_new(words, json_exact(split.we_wordv[i]));
	secrets_collect(s, words, ".");
	replaced = secrets_replace(s, words);
	has_secret = !json_equal(words, replaced);
	if (has_secret)
		buf_reset(command);
	for (size_t i = 0; has_secret && i < split.we_wordc; i++) {
		char *word = json_exact_text(json_array_get(replaced, i));

		buf_adds(command, i ? " " : "");
		add_shell_word(s, word, command);
		free(word);
	}
	wordfree(&split);
	json_decref(replaced);
	json_decref(words);
	return has_secret;
}

bool secrets_replace_in_command(struct buf *command)
{
	struct secrets s = {0};
	const bool has_secret = secrets_replace_known_in_command(&s, command);

	secrets_clear(&s);
	return has_secret;
}

/* ---- expanding ---- */

/* The value of the placeholder at *text, which is then skipped; or NULL. */
static const char *take_placeholder(const char **text, const char *start, char *const *values)
{
	const char *end = strncmp(*text, start, strlen(start)) ? NULL : strchr(*text, '}'), *value;
	char *name;

	if (!end)
		return NULL;
	name = xstrndup(*text + strlen(start), (size_t)(end - *text) - strlen(start));
	value = env_get(values, name);
	if (value)
		*text = end + 1;
	free(name);
	return value;
}

/* If *text begins with the placeholder of a word whose variable is set, skips it, adds the word and returns true. */
static bool expand_word(const char **text, char *const *values, struct buf *out)
{
	struct strvec words = {0};
	const char *rest, *value;
	unsigned long number;
	char *end;

	if (strncmp(*text, WORD_PLACEHOLDER, strlen(WORD_PLACEHOLDER)) != 0)
		return false;
	number = strtoul(*text + strlen(WORD_PLACEHOLDER), &end, 10);
	rest = end;
	if (!(value = take_placeholder(&rest, ":", values)))
		return false;
	key_words_split(value, &words);
	if (number && number <= words.n) /* a new value may have fewer words */
		buf_adds(out, words.v[number - 1]);
	strvec_clear(&words);
	*text = rest;
	return true;
}

static void expand(const struct walk *w, const char *text, struct buf *out)
{
	while (*text) {
		const char *value = take_placeholder(&text, SHAPE_PLACEHOLDER, w->values);
		char shape[SHAPE_BYTES];

		if (value)
			line_template(shape, sizeof shape, value);
		value = value ? shape : take_placeholder(&text, SECRET_PLACEHOLDER, w->values);
		if (value)
			buf_adds(out, value);
		else if (!expand_word(&text, w->values, out))
			buf_addc(out, *text++);
	}
}

json_t *secrets_expand(json_t *j, char *const *values)
{
	return values ? walk((struct walk){.change = expand, .values = values}, j) : json_incref(j);
}
