#include "run/secrets/rule.h"

#include "base/mem.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define UPPER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"
#define WORD LOWER UPPER DIGITS "-_"
#define BASE64 WORD "+/="
#define ENDS_VALUE " \t\r\n\"'`\\<>"

enum { SHORTEST_DISTINCTIVE = 6, LONGEST_WORD = 11, SHORTEST_TOKEN = 20, LONGEST_COUNT = 3, KEY_LINE = 40 };

/* ---- words ---- */

enum {
	WITHIN = 1,  /* a word that contains it is a label */
	AT_END = 2,  /* so is a word that ends with it */
	IN_NAME = 4, /* a variable whose name contains it is a secret */
	IN_QUERY = 8,
	HINT = 16,
};

static const struct sign {
	const char *text;
	unsigned uses;
} signs[] = {
	{"passw", WITHIN},
	{"passphrase", WITHIN},
	{"secret", WITHIN},
	{"credential", WITHIN},
	{"auth", AT_END | IN_NAME},
	{"token", AT_END | IN_NAME},
	{"apikey", AT_END | IN_NAME},
	{"authorization", AT_END},
	{"bearer", AT_END},
	{"cookie", AT_END},
	{"pass", AT_END},
	{"pwd", AT_END},
	{"accesskey", AT_END},
	{"privatekey", AT_END},
	{"identified", AT_END},
	{"setuser", AT_END},
	{"_key", IN_NAME},
	{"sig", IN_QUERY},
	{"signature", IN_QUERY},
	{"login", HINT},
	{"key", HINT},
	{"sasl", HINT},
	{"plain", HINT},
	{"cred", HINT},
	{"acl", HINT},
	{"session", HINT},
};

static bool ends_with_sign(const struct secret_word *w, unsigned uses)
{
	for (const struct sign *s = signs; s < signs + ARRAY_LEN(signs); s++)
		if (s->uses & uses && !memcmp(w->last + sizeof w->last - strlen(s->text), s->text, strlen(s->text)))
			return true;
	return false;
}

static bool contains_sign(const char *text, unsigned uses)
{
	for (const struct sign *s = signs; s < signs + ARRAY_LEN(signs); s++)
		if (s->uses & uses && strcasestr(text, s->text))
			return true;
	return false;
}

void secret_word_add(struct secret_word *w, char letter)
{
	memmove(w->last, w->last + 1, sizeof w->last - 1);
	w->last[sizeof w->last - 1] = (char)tolower((unsigned char)letter);
	w->has_label |= ends_with_sign(w, WITHIN);
}

bool secret_word_is_label(const struct secret_word *w, bool in_query)
{
	return w->has_label || ends_with_sign(w, in_query ? AT_END | IN_QUERY : AT_END);
}

bool secret_may_follow(const char *token)
{
	return contains_sign(token, WITHIN | AT_END | HINT) || !strncmp(token, JWT_START, strlen(JWT_START));
}

static bool is_label(const char *name, size_t n, bool in_query)
{
	struct secret_word w = {0};

	for (size_t i = 0; i < n; i++)
		if (isalpha((unsigned char)name[i]))
			secret_word_add(&w, name[i]);
	return secret_word_is_label(&w, in_query);
}

/* ---- variables and files ---- */

static bool matches(const char *pattern, const char *text)
{
	return !fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD);
}

/* A bare word may be both a password and the name of a directory. */
static bool is_existing_path(const char *text)
{
	return strpbrk(text, "/.") && !access(text, F_OK);
}

/* As in PASSWORD_FILE=/run/key and ALLOW_EMPTY_PASSWORD=yes. */
static bool is_setting(const char *name, const char *value, size_t n)
{
	char text[256];

	snprintf(text, sizeof text, "%.*s", (int)MIN(n, sizeof text - 1), value);
	return matches("*[-_]@(file|path|dir|sock|stdin|method|user|username|name|host|port|ttl|timeout)", name) ||
	       matches("*[-_]@(authors|email|date|mode|type|algorithm|provider|plugin|mechanism|converter|length)",
		       name) ||
	       (matches("*auth?(_*)_@(url|uri|endpoint)", name) && !contains_sign(name, WITHIN)) ||
	       matches("@(--no-*|*public_key|gpg_key)", name) || !strcmp(name, "PWD") || !strcmp(name, "OLDPWD") ||
	       matches("@(yes|no|true|false|on|off|none|trust)", text) ||
	       (n <= LONGEST_COUNT && strspn(text, DIGITS) == n) || is_existing_path(text);
}

static bool names_secret(const char *name)
{
	for (const char *at = name; (at = strchr(at, '_')); at++)
		if (is_label(name, (size_t)(at - name), false))
			return true;
	return is_label(name, strlen(name), false) || contains_sign(name, IN_NAME);
}

bool secret_variable(const char *name, const char *value)
{
	const bool named = *name == '-'
				   ? !name[strspn(name, WORD)] && *value != '-' && is_label(name, strlen(name), false)
				   : names_secret(name);

	return named && !is_setting(name, value, strlen(value));
}

bool secret_is_distinctive(const char *value, size_t n)
{
	if (n < SHORTEST_DISTINCTIVE || strspn(value, (char[]){*value, 0}) >= n)
		return false;
	return n > LONGEST_WORD || (strspn(value, LOWER) < n && strspn(value, UPPER) < n && strspn(value, DIGITS) < n);
}

bool secret_file_name(const char *path)
{
	static const char *const names =
		"@(*.env|.env.!(example|sample|template)|.envrc|.netrc|.pgpass|.my.cnf|.npmrc|.pypirc|.htpasswd|"
		".vault-token|*git-credentials*(-*.config)|credentials?(.json|.toml)|id_@(rsa|dsa|ecdsa|ed25519)|"
		"*.@(p12|pfx|jks|keytab|tfstate|tfvars))";
	static const char *const paths[] = {
		"*/.git/config",      "*/.git/*/config", "*/.ssh/*",           "*/.gnupg/*",
		"*/.aws/*",           "*/.azure/*",      "*/.kube/config",     "*/.docker/config.json",
		"*/.config/gcloud/*", "*/.config/gh/*",  "*/.m2/settings.xml", "*/.gradle/gradle.properties",
		"*/run/secrets/*",
	};

	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		if (!fnmatch(paths[i], path, 0))
			return true;
	/* Go's own defaults, which every build reads. */
	return matches(names, basename(path)) && strcmp(basename(path), "go.env") != 0;
}

/* Programs that parse keys have the first line too, but no data after it. */
bool secret_has_private_key(const char *text, size_t n)
{
	static const char mark[] = "PRIVATE KEY-----";

	for (const char *at = text; (at = memmem(at, n - (size_t)(at - text), mark, strlen(mark)));) {
		at += strlen(mark);
		at += strspn(at, " \t\r\n\\");
		if (strspn(at, BASE64) >= KEY_LINE || !strncmp(at, "Proc-Type", strlen("Proc-Type")))
			return true;
	}
	return false;
}

/* ---- text ---- */

/* $NAME, {name} and %s stand for a value, and stars have replaced one. */
static bool found(struct secret_scan *s, const char *value, size_t n)
{
	if (strspn(value, "*") >= n || strchr("${(=", *value) || (*value == '%' && !isxdigit((unsigned char)value[1])))
		return false;
	s->value = value;
	s->length = n;
	s->at = value + n;
	return true;
}

/* A long user name without a password is a token. */
static bool in_authority(struct secret_scan *s, const char *start)
{
	const char *end = memrchr(start, '@', strcspn(start, ENDS_VALUE "/")), *colon;

	if (!end)
		return false;
	colon = memchr(start, ':', (size_t)(end - start));
	if (colon)
		return found(s, colon + 1, (size_t)(end - colon - 1));
	return end - start >= SHORTEST_TOKEN && found(s, start, (size_t)(end - start));
}

static bool is_jwt(struct secret_scan *s, const char *word, size_t n)
{
	const char *start = memmem(word, n, JWT_START, strlen(JWT_START)), *end = word + n;

	if (!start || end - start <= LONGEST_WORD || *end != '.')
		return false;
	while (*end == '.' && strspn(end + 1, WORD))
		end += 1 + strspn(end + 1, WORD);
	return end > word + n && found(s, start, (size_t)(end - start));
}

static bool after_http_scheme(struct secret_scan *s, const char *word)
{
	static const char *const schemes[] = {"bearer ", "authorization: basic ", "authorization: token ",
					      "authorization: bearer "};

	for (size_t i = 0; i < ARRAY_LEN(schemes); i++) {
		if (!strncasecmp(word, schemes[i], strlen(schemes[i]))) {
			const char *value = word + strlen(schemes[i]);
			const size_t n = strspn(value, BASE64 ".~");

			return (i || (secret_is_distinctive(value, n) && strspn(value, LOWER ".") < n)) &&
			       found(s, value, n);
		}
	}
	return false;
}

/* As in "password": "VALUE" and X-Api-Key: VALUE. `end` is that of the word. */
static const char *value_after_colon(const char *word, const char *end)
{
	const char *value;

	if (!strncmp(end, "\":", 2)) {
		value = end + 2 + strspn(end + 2, " ");
		return *value == '"' ? value + 1 : NULL;
	}
	if (*end != ':' || *word == '-' || !memchr(word, '-', (size_t)(end - word)) || end[1] != ' ')
		return NULL;
	value = end + 2;
	if (!isupper((unsigned char)*word) && strncmp(word, "x-", 2) != 0)
		return NULL;
	return matches("@(basic|bearer|token) *", value) ? strchr(value, ' ') + 1 : value;
}

/* Where the value of the word before s->at begins, or NULL. */
static const char *value_start(const struct secret_scan *s, const char *word)
{
	const char *at = s->at;

	if (s->syntax == SECRETS_IN_SETTINGS)
		return strspn(at, " \t\"'\\:=,") ? at + strspn(at, " \t\"'\\:=,") : NULL;
	if (s->syntax == SECRETS_IN_TEXT)
		return s->in_query && *at == '=' ? at + 1 : NULL;
	if (*at != '=' && (*word != '-' || *at != ' ' || at[1] == '-'))
		return value_after_colon(word, at);
	return at + 1 + (at[1] == '"' || at[1] == '\'');
}

static bool after_label(struct secret_scan *s, const char *word, size_t n)
{
	const char *value = n < sizeof s->label ? value_start(s, word) : NULL;
	size_t length;

	if (!value)
		return false;
	memcpy(s->label, word, n);
	s->label[n] = 0;
	if (strpbrk(s->label, LOWER) || s->in_query ? !is_label(word, n, s->in_query) : !names_secret(s->label))
		return false;
	length = strcspn(value, value[-1] == '"'    ? "\"\n"
				: value[-1] == '\'' ? "'\n"
				: s->in_query       ? ENDS_VALUE "&;,)"
						    : ENDS_VALUE "&;|");
	/* In .env, a password needs no quotes for the operators of a shell. */
	if (s->syntax == SECRETS_IN_SETTINGS && value[-1] == '=' && !s->in_query && !strpbrk(s->label, LOWER)) {
		length = strcspn(value, ENDS_VALUE);
		length -= length && value[length - 1] == ';';
	}
	return !is_setting(s->label, value, length) && found(s, value, length);
}

bool secret_scan_next(struct secret_scan *s)
{
	while (s->at < s->end) {
		const char *word = s->at;
		size_t n = 0;

		while (isalnum((unsigned char)word[n]) || word[n] == '-' || word[n] == '_')
			n++;
		*s->label = 0;
		s->at += MAX(n, 1);
		if (n && (is_jwt(s, word, n) || after_http_scheme(s, word) || after_label(s, word, n)))
			return true;
		s->in_path = *word == '/' || (s->in_path && (unsigned char)*word > ' ' && *word != '"');
		s->in_query = s->in_path && (s->in_query || *word == '?');
		if (!strncmp(word, "://", 3) && in_authority(s, word + 3))
			return true;
	}
	return false;
}
