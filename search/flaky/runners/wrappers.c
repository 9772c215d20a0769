#include "search/flaky/runners/wrappers.h"

#include "base/env.h"
#include "base/mem.h"
#include "run/host_files/program_search.h"
#include "search/flaky/runners/runner.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <wordexp.h>

enum { NESTING_MAX = 16 }; /* a package's script may call itself */

static bool wrapper_is(const struct unwrapped *u, const char *names)
{
	return word_in(basename(u->command.v[0]), names);
}

static char **past(char **words, const char *skipped)
{
	while (word_in(*words, skipped))
		words++;
	return words;
}

/* Replaces u->command by `words`, which may point into it. Returns false if they are empty or begin with an option. */
static bool continue_with(struct unwrapped *u, char *const *words)
{
	struct strvec inner = {0};

	if (!*words || **words == '-')
		return false;
	words_add(&inner, words);
	strvec_clear(&u->command);
	u->command = inner;
	return true;
}

static bool unwrap_env(struct unwrapped *u)
{
	char **word = past(u->command.v + 1, "--");

	for (; *word && !strchr("-=", **word) && strchr(*word, '='); word++) {
		env_put(&u->assigned, *word);
		env_put(&u->env, *word);
	}
	return continue_with(u, word);
}

/* ---- Node.js ---- */

static void add_package_programs(struct unwrapped *u)
{
	const char *old = env_get(u->env.v, "PATH") ?: getenv("PATH");
	char *dir = getcwd(NULL, 0);
	struct buf path = {0};

	buf_adds(&path, "PATH=");
	for (char *slash; dir && (slash = strrchr(dir, '/')); *slash = 0) {
		char *bin = xasprintf("%s/node_modules/.bin", dir);

		if (!access(bin, X_OK))
			buf_addf(&path, "%s:", bin);
		free(bin);
	}
	buf_adds(&path, old ? old : "/usr/bin:/bin");
	env_put(&u->env, path.data);
	buf_clear(&path);
	free(dir);
}

/* Unwraps the arguments of npx. Returns false if the program is not installed, because npx would download it. */
static bool unwrap_npx(struct unwrapped *u, char **words)
{
	char *program;
	bool installed;

	words = past(words, "-- -y --yes --no --no-install --offline");
	add_package_programs(u);
	program = *words ? find_program(*words, u->env.v) : NULL;
	installed = program;
	free(program);
	return installed && continue_with(u, words);
}

static void note_hook(struct unwrapped *u, const json_t *scripts, const char *when, const char *name)
{
	char *hook = xasprintf("%s%s", when, name);

	if (json_object_get(scripts, hook))
		words_addf(&u->left_out, "the script '%s' of package.json", hook);
	free(hook);
}

/*
 * Replaces the command by the script `name` of package.json. Returns false unless that is one simple command. Scripts
 * with variables are rejected too, because wordexp(3) would not know the wrappers' variables.
 */
static bool unwrap_script(struct unwrapped *u, const json_t *scripts, const char *name, char **arguments)
{
	const char *script = json_string_value(json_object_get(scripts, name));
	struct strvec words = {0};
	wordexp_t split;

	if (!script || strpbrk(script, "$#") || wordexp(script, &split, WRDE_NOCMD))
		return false;
	note_hook(u, scripts, "pre", name);
	note_hook(u, scripts, "post", name);
	add_package_programs(u);
	strvec_add(&words, "env");
	words_add(&words, split.we_wordv);
	words_add(&words, arguments);
	wordfree(&split);
	strvec_clear(&u->command);
	u->command = words;
	return true;
}

static bool unwrap_package_manager(struct unwrapped *u)
{
	const bool is_npm = wrapper_is(u, "npm");
	char **word = past(u->command.v + 1, "-s --silent"), **arguments;
	const char *name = "test";
	json_t *package;
	bool done;

	if (word_in(*word, "exec"))
		return unwrap_npx(u, word + 1);
	if (word_in(*word, "run run-script"))
		name = *(word = past(word + 1, "-s --silent"));
	else if (!word_in(*word, "test t"))
		name = is_npm ? NULL : *word;
	if (!name)
		return false;
	arguments = past(word + 1, is_npm ? "-s --silent" : "");
	if (word_in(*arguments, "--"))
		arguments++;
	else if (is_npm)
		for (char **rest = arguments; *rest; rest++)
			if (**rest == '-') /* an option of npm, such as --workspaces */
				return false;
	package = json_load_file("package.json", 0, NULL);
	if (is_npm || json_object_get(json_object_get(package, "scripts"), name))
		done = unwrap_script(u, json_object_get(package, "scripts"), name, arguments);
	else
		done = unwrap_npx(u, word);
	json_decref(package);
	return done;
}

/* ---- Python ---- */

/*
 * Unwraps "uv run" or "poetry run", and returns whether it did. It accepts only known options, because others, such as
 * --with, make the environment temporary or change the directory.
 */
static bool unwrap_manager(struct unwrapped *u)
{
	static const char flags[] = "-- -q --quiet --frozen --locked --offline --no-sync --active --dev --no-dev "
				    "--all-extras --all-groups --all-packages --no-default-groups --no-project";
	char **word = u->command.v + 1;

	if (u->manager.n || !word_in(*word++, "run"))
		return false;
	for (size_t n = 1; n; word += n) {
		word = past(word, flags);
		n = option_length(word, "--extra --group --only-group --package --python -p --env-file");
	}
	for (char **own = u->command.v; own < word; own++)
		strvec_add(&u->manager, *own);
	return continue_with(u, word);
}

bool unwrapped_ask_manager(struct unwrapped *u, struct listing *l)
{
	struct buf text = {0};
	bool ran;

	if (!u->manager.n)
		return true;
	strvec_add(&u->manager, "env");
	strvec_add(&u->manager, "-0");
	ran = listing_run(l, (struct native_command){.argv = &u->manager, .env = &u->env, .out = &text});
	for (size_t at = 0; ran && at < text.len;) {
		char *variable = xstrndup(text.data + at, strnlen(text.data + at, text.len - at));
		char *name = xstrndup(variable, strcspn(variable, "="));
		const char *value = strchr(variable, '='), *old = getenv(name);

		if (value && !word_in(name, "SIMRUN_LISTING _ PWD SHLVL") && (!old || strcmp(old, value + 1) != 0))
			env_put(&u->env, variable);
		at += strlen(variable) + 1;
		free(name);
		free(variable);
	}
	buf_clear(&text);
	return ran;
}

/* ---- all of them ---- */

static bool unwrap_one(struct unwrapped *u)
{
	if (wrapper_is(u, "env cross-env"))
		return unwrap_env(u);
	if (wrapper_is(u, "npx"))
		return unwrap_npx(u, u->command.v + 1);
	if (wrapper_is(u, "npm pnpm yarn"))
		return unwrap_package_manager(u);
	if (wrapper_is(u, "nyc c8")) /* they measure coverage */
		return continue_with(u, u->command.v + 1);
	return wrapper_is(u, "uv poetry") && unwrap_manager(u);
}

struct unwrapped unwrap(char *const *command)
{
	struct unwrapped u = {0};

	words_add(&u.command, command);
	for (int depth = 0; depth < NESTING_MAX && unwrap_one(&u);)
		depth++;
	return u;
}

void unwrapped_clear(struct unwrapped *u)
{
	strvec_clear(&u->command);
	strvec_clear(&u->assigned);
	strvec_clear(&u->env);
	strvec_clear(&u->manager);
	strvec_clear(&u->left_out);
}
