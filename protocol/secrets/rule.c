#include "protocol/secrets/rule.h"

#include "base/mem.h"
#include "protocol/secrets/tokens.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define UPPER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"
#define HEX DIGITS "abcdefABCDEF"
#define WORD LOWER UPPER DIGITS "-_"
#define BASE64 WORD "+/="
#define ENDS_VALUE " \t\r\n\"'`\\<>"

enum { SHORTEST_DISTINCTIVE = 6, LONGEST_WORD = 11, SHORTEST_TOKEN = 20, LONGEST_COUNT = 3, KEY_LINE = 40 };
/* A labelled constant in source code is a secret only if it has letters, digits and SHORTEST_GENERATED characters. */
enum { SHORTEST_GENERATED = 8, SHORTEST_KEY = 16, LONGEST_LOGIN = 256, LONGEST_PORT = 5 };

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
	{"accountkey", AT_END},
	{"accesssignature", AT_END},
	{"privatekey", AT_END},
	{"identified", AT_END},
	{"setuser", AT_END},
	{"_key", IN_NAME},
	{"sig", IN_QUERY},
	{"signature", IN_QUERY},
	{"login", HINT},
	{"logon", HINT},
	{"signin", HINT},
	{"signup", HINT},
	{"key", HINT},
	{"sasl", HINT},
	{"plain", HINT},
	{"cred", HINT},
	{"acl", HINT},
	{"session", HINT},
};

/* Masks ask at each letter of a message. The last three letters reject nearly all of them. */
static bool may_end_sign(const char *end)
{
	static uint32_t endings[32][32];
	static bool is_filled;

	for (size_t i = 0; !is_filled && i < ARRAY_LEN(signs); i++) {
		const char *last = strchr(signs[i].text, 0);

		endings[last[-3] & 31][last[-2] & 31] |= 1U << (last[-1] & 31);
	}
	is_filled = true;
	return endings[end[-3] & 31][end[-2] & 31] >> (end[-1] & 31) & 1;
}

static bool ends_with_sign(const struct secret_word *w, unsigned uses)
{
	const char *end = w->last + sizeof w->last;

	if (!may_end_sign(end))
		return false;
	for (const struct sign *s = signs; s < signs + ARRAY_LEN(signs); s++)
		if (s->uses & uses && !memcmp(end - strlen(s->text), s->text, strlen(s->text)))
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
	char *letters = xmalloc(n + 1), *end = letters;
	bool found = false, may_have_sign = false;

	for (size_t i = 0; i < n; i++) {
		if (isalpha((unsigned char)name[i]))
			*end++ = (char)tolower((unsigned char)name[i]);
		may_have_sign |= end - letters >= 3 && may_end_sign(end);
	}
	*end = 0;
	for (const struct sign *s = signs; may_have_sign && !found && s < signs + ARRAY_LEN(signs); s++) {
		if (s->uses & WITHIN)
			found = strstr(letters, s->text);
		else if (s->uses & (in_query ? AT_END | IN_QUERY : AT_END))
			found = (size_t)(end - letters) >= strlen(s->text) && !strcmp(end - strlen(s->text), s->text);
	}
	free(letters);
	return found;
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

/* Returns whether this is the setting pass= of -switch: a range, or a short count before another setting. */
static bool is_switch_pass(const char *name, const char *value)
{
	return matches("?(*,)pass", name) && (matches("+([0-9])..+([0-9])?(,+([-a-z])=*)", value) ||
					      matches("[0-9]?([0-9])?([0-9]),+([-a-z])=*", value));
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
	       matches("@(yes|no|true|false|on|off|none|trust|scram-sha-@(1|256|512))", text) ||
	       (n <= LONGEST_COUNT && strspn(text, DIGITS) == n) || is_switch_pass(name, text) ||
	       is_existing_path(text);
}

/* simrun adds its own options to GOFLAGS and those of sanitizers, so a replay could not restore them. */
bool secret_is_passed_setting(const char *name, const char *value)
{
	char *as_last_part = xasprintf("_%s", name);
	const bool is_harmless = is_setting(as_last_part, value, strlen(value)) ||
				 matches("@(*path|goflags|?san_options|gpg_key)", name) ||
				 matches("*_@(sha?(1)|commit|revision|version)", as_last_part);

	free(as_last_part);
	return is_harmless;
}

static bool names_secret(const char *name)
{
	const char *last = strrchr(name, '_');

	if (last && !strcmp(last, "_PAT")) /* a personal access token */
		return true;
	for (const char *at = name; (at = strchr(at, '_')); at++)
		if (is_label(name, (size_t)(at - name), false))
			return true;
	return is_label(name, strlen(name), false) || contains_sign(name, IN_NAME);
}

/* Drivers have many forms. Where the password is not found within it, the whole DSN is the secret. */
static bool is_unknown_dsn(const char *name, const char *value)
{
	struct secret_scan scan = {.at = value, .end = value + strlen(value), .syntax = SECRETS_IN_COMMAND};

	return matches("?(*[-_])dsn", name) && matches("*[:/][!$]*@*", value) && !strstr(value, "://") &&
	       !secret_scan_next(&scan);
}

bool secret_variable(const char *name, const char *value)
{
	const bool named = *name == '-'
				   ? !name[strspn(name, WORD)] && *value != '-' && is_label(name, strlen(name), false)
				   : names_secret(name);

	return (named || is_unknown_dsn(name, value)) && !is_setting(name, value, strlen(value));
}

bool secret_is_distinctive(const char *value, size_t n)
{
	if (n < SHORTEST_DISTINCTIVE || strspn(value, (char[]){*value, 0}) >= n)
		return false;
	return n > LONGEST_WORD || (strspn(value, LOWER) < n && strspn(value, UPPER) < n && strspn(value, DIGITS) < n);
}

bool secret_looks_generated(const char *value, size_t n)
{
	bool has_digit = false, has_letter = false;

	for (size_t i = 0; i < n; i++) {
		if (isspace((unsigned char)value[i]))
			return false;
		has_digit |= isdigit((unsigned char)value[i]) != 0;
		has_letter |= isalpha((unsigned char)value[i]) != 0;
	}
	return n >= SHORTEST_GENERATED && has_digit && has_letter;
}

const char *secret_random_word(const char *text, size_t *n)
{
	for (; *text; text += MAX(*n, (size_t)1)) {
		*n = strspn(text, LOWER UPPER DIGITS);
		if (*n > LONGEST_WORD && secret_looks_generated(text, *n))
			return text;
	}
	return NULL;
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

/* As in PASSWORD = "x7Kd93mP" and export TOKEN=x7Kd93mP, but not in token = next2(). */
bool secret_scan_is_literal(const struct secret_scan *s)
{
	const char *sign = s->value - 1;

	if (!secret_looks_generated(s->value, s->length) || memmem(s->value, s->length, "${", 2))
		return false;
	if (!*s->label || (*sign == '=' && !strpbrk(s->label, LOWER)))
		return true;
	if (!strchr("\"'", *sign))
		return false;
	while (strchr(" \t\"'\\", *sign)) /* the label ends this */
		sign--;
	return *sign == '=' || *sign == ':';
}

/* Like strcspn(), but at most `most`. */
static size_t span_until(const char *text, const char *ends, size_t most)
{
	size_t n = 0;

	while (n < most && (isalnum((unsigned char)text[n]) || !strchr(ends, text[n])))
		n++;
	return n;
}

static bool begins_with_port(const char *text)
{
	const size_t n = strspn(text, DIGITS);

	return n && n <= LONGEST_PORT && !isalpha((unsigned char)text[n]) && text[n] != '+';
}

/*
 * The @ that ends a URL's login, or NULL. People also paste passwords with a bare '/', as base64 has them. So an @
 * after the first '/' counts if HOST:PORT follows it, or if what precedes that '/' is no HOST:PORT.
 */
static const char *login_end(const char *start)
{
	const size_t authority = strcspn(start, ENDS_VALUE "/"), word = span_until(start, ENDS_VALUE, LONGEST_LOGIN);
	const char *next_url = memmem(start, word, "://", strlen("://"));
	const char *usual = memrchr(start, '@', authority), *colon = memrchr(start, ':', authority);
	const char *last = memrchr(start, '@', next_url ? (size_t)(next_url - start) : word), *host_end;

	if (!last || last < start + authority || !colon || *start == '[')
		return usual;
	host_end = last + 1 + strspn(last + 1, WORD ".");
	if (*host_end == ':' && begins_with_port(host_end + 1))
		return last;
	if (usual || (*start != ':' && begins_with_port(colon + 1)))
		return usual;
	return last;
}

/* A long user name without a password is a token. */
static bool in_authority(struct secret_scan *s, const char *start)
{
	const char *end = login_end(start), *colon;

	if (!end || !strncmp(start, "USER:PASSWORD@", strlen("USER:PASSWORD@"))) /* as in simrun's own advice */
		return false;
	colon = memchr(start, ':', (size_t)(end - start));
	if (colon)
		return found(s, colon + 1, (size_t)(end - colon - 1));
	return end - start >= SHORTEST_TOKEN && found(s, start, (size_t)(end - start));
}

static bool is_jwt(struct secret_scan *s, const char *word, size_t n)
{
	const char *end = word + n;
	const char *start = *end == '.' && n > LONGEST_WORD ? memmem(word, n, JWT_START, strlen(JWT_START)) : NULL;

	if (!start || end - start <= LONGEST_WORD)
		return false;
	while (*end == '.' && strspn(end + 1, WORD))
		end += 1 + strspn(end + 1, WORD);
	return end > word + n && found(s, start, (size_t)(end - start));
}

/*
 * Returns where the word begins if the end of an escape sequence is left out, as in \n, \u003c, \x1b, %20 and a
 * terminal's [31m. A secret can follow those without a gap.
 */
static const char *skip_escape(const struct secret_scan *s, const char *word)
{
	size_t n;

	switch (s->previous) {
	case '\\':
		n = *word == 'u' ? strlen("0000") : *word == 'x' ? strlen("00") : 0;
		return word + (n ? strspn(word + 1, HEX) >= n ? n + 1 : 0 : strchr("nrt", *word) != NULL);
	case '%':
		return word + (strspn(word, HEX) >= strlen("00") ? strlen("00") : 0);
	case '[':
	case ';':
		n = strspn(word, DIGITS);
		return word + (word[n] == 'm' || word[n] == 'K' ? n + 1 : 0);
	default:
		return word;
	}
}

static bool is_token(struct secret_scan *s, const char *word)
{
	const char *start = skip_escape(s, word);
	const size_t n = secret_token_length(start);

	return n && found(s, start, n);
}

/* What follows the @ of a DSN: tcp(db:3306), unix(/run/db), (db), /shop or db:3306/shop. */
static bool is_dsn_address(const char *text)
{
	const char *end = text + strspn(text, WORD ".");
	const size_t port = *end == ':' ? strspn(end + 1, DIGITS) : 0;

	if (*end == '(')
		return end == text || !strncmp(text, "tcp", 3) || !strncmp(text, "unix", 4) ||
		       !strncmp(text, "cloudsql", 8);
	return end == text ? *end == '/' : port && end[1 + port] == '/';
}

/* USER:PASSWORD@ADDRESS without a scheme, as in Go's drivers, and Oracle's thin:USER/PASSWORD@. s->at follows the word.
 */
static bool in_dsn(struct secret_scan *s, const char *word)
{
	const char *value = s->at + 1;
	const size_t n = *s->at == ':' && *value != '/' ? span_until(value, ENDS_VALUE, LONGEST_LOGIN) : 0;
	const char *end = n ? memrchr(value, '@', n) : NULL,
		   *slash = end ? memchr(value, '/', (size_t)(end - value)) : NULL;

	if (slash && !strncmp(word, "thin:", strlen("thin:")))
		return found(s, slash + 1, (size_t)(end - slash - 1));
	if (!end || !strncmp(word, "jdbc:", strlen("jdbc:")) ||
	    !strncmp(word, "oracle:thin:", strlen("oracle:thin:")) || memmem(value, n, "://", strlen("://")))
		return false;
	while (end && !is_dsn_address(end + 1))
		end = memrchr(value, '@', (size_t)(end - value));
	return end && found(s, value, (size_t)(end - value));
}

/*
 * Server=db;Password=VALUE;... of ADO.NET, ODBC, JDBC and Azure. The value may be quoted, or in braces. A shell also
 * has ;PASSWORD=VALUE, where a blank ends the value.
 */
static bool in_connection_string(struct secret_scan *s, const char *word, size_t n)
{
	const char *value = s->at + 1, *ends = ENDS_VALUE ";";
	size_t length;

	if (s->previous != ';' || *s->at != '=' || n >= sizeof s->label)
		return false;
	snprintf(s->label, sizeof s->label, "%.*s", (int)n, word);
	if (!matches("@(password|pwd|accountkey|sharedaccesskey|sharedaccesssignature)", s->label))
		return false;
	if (*value == '{' || *value == '\'')
		ends = *value++ == '{' ? "}\n" : "'\n";
	else if (!strcmp(s->label, "Password") && value[span_until(value, ";\"'\\\n", LONGEST_LOGIN)] == ';')
		ends = ";";
	length = span_until(value, ends, s->longest ? s->longest : SIZE_MAX);
	return !is_setting("password", value, length) && found(s, value, length);
}

/* ?key=VALUE may also name an entry of a store, so the value decides. */
static bool is_query_key(struct secret_scan *s, const char *word, size_t n)
{
	const char *value = s->at + 1;
	size_t length;

	if (!s->in_query || *s->at != '=' || n >= sizeof s->label)
		return false;
	snprintf(s->label, sizeof s->label, "%.*s", (int)n, word);
	if (!matches("@(*key|appid)", s->label) || matches("idempotency*", s->label))
		return false;
	length = span_until(value, ENDS_VALUE "&;,)", s->longest ? s->longest : SIZE_MAX);
	if (s->is_eager)
		return length >= SHORTEST_GENERATED && found(s, value, length);
	return length >= SHORTEST_KEY && secret_looks_generated(value, length) && found(s, value, length);
}

static bool after_http_scheme(struct secret_scan *s, const char *word)
{
	static const char *const schemes[] = {"bearer ", "authorization: basic ", "authorization: token ",
					      "authorization: bearer "};

	word = skip_escape(s, word);
	for (size_t i = 0; i < ARRAY_LEN(schemes); i++) {
		if (tolower((unsigned char)*word) == *schemes[i] &&
		    !strncasecmp(word, schemes[i], strlen(schemes[i]))) {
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
	const size_t most = s->longest ? s->longest : SIZE_MAX;
	size_t length;

	if (!value || strspn(word, DIGITS) == n)
		return false;
	memcpy(s->label, word, n);
	s->label[n] = 0;
	if (strpbrk(s->label, LOWER) || s->in_query ? !is_label(word, n, s->in_query) : !names_secret(s->label))
		return false;
	length = span_until(value,
			    value[-1] == '"'    ? "\"\n"
			    : value[-1] == '\'' ? "'\n"
			    : s->in_query       ? ENDS_VALUE "&;,)"
						: ENDS_VALUE "&;|",
			    most);
	/* In .env, a password needs no quotes for the operators of a shell. */
	if (s->syntax == SECRETS_IN_SETTINGS && value[-1] == '=' && !s->in_query && !strpbrk(s->label, LOWER)) {
		length = span_until(value, ENDS_VALUE, most);
		length -= length && value[length - 1] == ';';
	}
	return !is_setting(s->label, value, length) && found(s, value, length);
}

/* Returns whether `before` precedes `at` in the text, apart from case. */
static bool follows(const char *text, const char *at, const char *before)
{
	const size_t n = strlen(before);

	return (size_t)(at - text) >= n && !strncasecmp(at - n, before, n);
}

bool secret_may_continue(const char *text, size_t n)
{
	const char *word = text + n, *login, *colon;

	while (word > text && word[-1] && strchr(BASE64 ".~:%", word[-1]))
		word--;
	if (!*word)
		return false;
	for (const char *at = word; *at; at++)
		if ((at == word || !isalnum((unsigned char)at[-1])) &&
		    (secret_token_begins(at) || !strncmp(at, JWT_START, strlen(JWT_START))))
			return true;
	if (follows(text, word, "bearer ") || follows(text, word, ": basic "))
		return true;
	login = strstr(word, "://");
	colon = login ? strchr(login + 1, ':') : NULL;
	return colon && colon[1] && !begins_with_port(colon + 1);
}

bool secret_scan_next(struct secret_scan *s)
{
	while (s->at < s->end) {
		const char *word = s->at;
		size_t n = 0;
		bool is_secret;

		while (isalnum((unsigned char)word[n]) || word[n] == '-' || word[n] == '_')
			n++;
		*s->label = 0;
		s->at += MAX(n, 1);
		is_secret = n &&
			    (is_jwt(s, word, n) || is_token(s, word) || after_http_scheme(s, word) || in_dsn(s, word) ||
			     in_connection_string(s, word, n) || after_label(s, word, n) || is_query_key(s, word, n));
		s->previous = s->at[-1];
		if (is_secret)
			return true;
		s->in_path = *word == '/' || (s->in_path && (unsigned char)*word > ' ' && *word != '"');
		s->in_query = s->in_path && (s->in_query || *word == '?');
		if (*word == ':' && !strncmp(word, "://", 3) && in_authority(s, word + 3))
			return true;
	}
	return false;
}
