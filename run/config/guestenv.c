#include "run/config/guestenv.h"

#include "kernel/abi/guest_paths.h"
#include "base/buf.h"
#include "base/mem.h"

#include <errno.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *const fixed[] = {"TERM=dumb", "LANG=C.UTF-8", "TZ=UTC"};
/* Where programs write messages to the simulation, whatever is set outside. */
static const char *const ours[] = {"SIMRUN_OUTPUT=" OUTPUT_PATH, "ANTITHESIS_OUTPUT_DIR=" SIMRUN_DEV,
				   "ANTITHESIS_STOP_FAULTS=" STOP_FAULTS_PATH};
static const char *const passed[] = {"PATH", "HOME", "USER", "SHELL"};
/* These describe the caller's shell. They differ between two invocations of one command, and PWD is wrong with -at. */
static const char *const of_shell[] = {"_", "PWD", "OLDPWD", "SHLVL"};

static char *stored_goflags(char *const *env);

/* Settings that runtimes need under simrun. tests/real/runners/run.sh compares docs/reference/test-runners.md with this table. */
static const struct runtime_default {
	const char *name, *option, *value;
	char separator;                    /* between the options in the variable */
	char *(*stored)(char *const *env); /* the user's value from a file that the variable would override */
} runtime_defaults[] = {
	/* go test would print a cached result and run nothing. */
	{"GOFLAGS", "-count=", "1", ' ', stored_goflags},
	/* LeakSanitizer needs ptrace. AddressSanitizer reads both variables, so a script may overwrite one. */
	{"ASAN_OPTIONS", "detect_leaks=", "0", ':', NULL},
	{"LSAN_OPTIONS", "detect_leaks=", "0", ':', NULL},
};

static void put_value(struct strvec *l, const char *name, const char *value)
{
	char *kv = xasprintf("%s=%s", name, value);

	env_put(l, kv);
	free(kv);
}

int guestenv_add(struct strvec *env, const char *arg, struct err *e)
{
	const char *value;

	if (!*arg || *arg == '=')
		return err_set(e, 0, "missing variable name; expected -env NAME or -env NAME=VALUE");
	if (strchr(arg, '=')) {
		env_put(env, arg);
		return 0;
	}
	value = getenv(arg);
	if (!value)
		return err_set(e, 0, "%s is not set here; use -env %s=VALUE", arg, arg);
	put_value(env, arg, value);
	return 0;
}

bool guestenv_is_fixed(const char *kv)
{
	for (size_t i = 0; i < ARRAY_LEN(fixed); i++)
		if (!strcmp(kv, fixed[i]))
			return true;
	return false;
}

/* Whether K=V `kv` has the name of `other`, which is K or K=V. */
static bool same_name(const char *kv, const char *other)
{
	size_t n = strcspn(other, "=");

	return !strncmp(kv, other, n) && kv[n] == '=';
}

static bool is_inherited(const char *kv)
{
	const char *eq = strchr(kv, '=');

	if (!eq || eq == kv)
		return false;
	for (size_t i = 0; i < ARRAY_LEN(of_shell); i++)
		if (same_name(kv, of_shell[i]))
			return false;
	for (size_t i = 0; i < ARRAY_LEN(ours); i++)
		if (same_name(kv, ours[i]))
			return false;
	/* Only -env turns a default off with an empty value. */
	for (size_t i = 0; i < ARRAY_LEN(runtime_defaults); i++)
		if (same_name(kv, runtime_defaults[i].name) && !eq[1])
			return false;
	return true;
}

void guestenv_inherit(struct strvec *added, char *const *outside)
{
	struct strvec all = {0};

	for (; outside && *outside; outside++)
		if (is_inherited(*outside))
			env_put(&all, *outside);
	for (size_t i = 0; i < added->n; i++)
		env_put(&all, added->v[i]);
	strvec_clear(added);
	*added = all;
}

/* What a login would have set, for a caller (cron, a container) who has it not. */
static const char *fallback(const char *name)
{
	const struct passwd *pw;

	if (!strcmp(name, "PATH"))
		return "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
	if (!strcmp(name, "SHELL"))
		return "/bin/sh";
	pw = getpwuid(getuid());
	if (!strcmp(name, "HOME"))
		return pw ? pw->pw_dir : "/";
	return pw ? pw->pw_name : "nobody";
}

/* The file that `go env -w` writes: see `go help environment`. */
static char *go_env_file(char *const *env)
{
	const char *file = env_get(env, "GOENV"), *config = env_get(env, "XDG_CONFIG_HOME");

	if (file && *file)
		return strcmp(file, "off") ? xstrdup(file) : NULL;
	return config && *config ? xasprintf("%s/go/env", config) : xasprintf("%s/.config/go/env", env_get(env, "HOME"));
}

static char *stored_goflags(char *const *env)
{
	char *path = go_env_file(env), *line = NULL, *flags = NULL;
	struct stat st;
	FILE *f = path && !stat(path, &st) && S_ISREG(st.st_mode) ? fopen(path, "re") : NULL;
	size_t cap = 0;

	free(path);
	if (!f)
		return NULL;
	while (getline(&line, &cap, f) > 0)
		if (same_name(line, "GOFLAGS")) {
			const char *value = strchr(line, '=') + 1;
			free(flags);
			flags = xstrndup(value, strcspn(value, "\n"));
		}
	free(line);
	fclose(f);
	return flags;
}

/* The user has set the option, in any of the variables that take it. */
static bool is_overridden(char *const *env, const struct runtime_default *d)
{
	for (size_t i = 0; i < ARRAY_LEN(runtime_defaults); i++) {
		const char *value = env_get(env, runtime_defaults[i].name);
		if (value && !strcmp(runtime_defaults[i].option, d->option) && strstr(value, d->option))
			return true;
	}
	return false;
}

/* A default goes before the user's own options, because the runtimes let the last one win. */
static void put_runtime_defaults(struct strvec *env)
{
	bool overridden[ARRAY_LEN(runtime_defaults)];

	for (size_t i = 0; i < ARRAY_LEN(runtime_defaults); i++)
		overridden[i] = is_overridden(env->v, &runtime_defaults[i]);
	for (size_t i = 0; i < ARRAY_LEN(runtime_defaults); i++) {
		const struct runtime_default *d = &runtime_defaults[i];
		const char *own = env_get(env->v, d->name);
		char *stored = NULL, *kv;

		if (overridden[i] || (own && !*own))
			continue;
		if (!own && d->stored)
			own = stored = d->stored(env->v);
		kv = own && *own ? xasprintf("%s=%s%s%c%s", d->name, d->option, d->value, d->separator, own)
				 : xasprintf("%s=%s%s", d->name, d->option, d->value);
		env_put(env, kv);
		free(kv);
		free(stored);
	}
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

struct strvec guestenv_make(const struct strvec *added, char *const *outside)
{
	struct strvec env = {0};

	for (size_t i = 0; i < ARRAY_LEN(fixed); i++)
		env_put(&env, fixed[i]);
	for (size_t i = 0; i < ARRAY_LEN(passed); i++) {
		const char *value = env_get(outside, passed[i]);
		put_value(&env, passed[i], value ? value : fallback(passed[i]));
	}
	for (; outside && *outside; outside++)
		if (!strncmp(*outside, "SIMRUN_", 7) && strchr(*outside, '='))
			env_put(&env, *outside);
	for (size_t i = 0; i < ARRAY_LEN(ours); i++)
		env_put(&env, ours[i]);
	for (size_t i = 0; i < added->n; i++)
		env_put(&env, added->v[i]);
	put_runtime_defaults(&env);
	qsort(env.v, env.n, sizeof *env.v, by_text);
	return env;
}

/* A variable that holds only simrun's default has lost the caller's value too. */
bool guestenv_was_dropped(const char *name, char *const *guest_env, char *const *outside)
{
	const char *theirs = env_get(outside, name), *value = env_get(guest_env, name);

	if (!theirs || !*theirs)
		return false;
	for (size_t i = 0; value && i < ARRAY_LEN(runtime_defaults); i++) {
		const struct runtime_default *d = &runtime_defaults[i];
		size_t n = strlen(d->option);
		if (!strcmp(name, d->name) && !strncmp(value, d->option, n) && !strcmp(value + n, d->value))
			return strcmp(value, theirs) != 0;
	}
	return !value;
}
