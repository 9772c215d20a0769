#include "run/config/node/settings.h"

#include "base/buf.h"
#include "base/env.h"
#include "base/mem.h"
#include "run/config/fault_value.h"

#include <linux/capability.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* SIGRTMIN as glibc has it, which is also Docker's. */
enum { NAME_LENGTH_MAX = 63, FIRST_REALTIME_SIGNAL = 34, LAST_SIGNAL = 64 };

int plain_name_check(const char *name, const char *what, struct err *e)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";

	if (!*name || strlen(name) > NAME_LENGTH_MAX || name[strspn(name, plain)] || *name == '.')
		return err_set(e, 0, "invalid %s '%s'; use up to %d letters, digits, '-', '_', '.'", what, name,
			       NAME_LENGTH_MAX);
	return 0;
}

int node_name_check(const char *name, const char *what, struct err *e)
{
	if (!fault_is_node_name(name, strlen(name)) || strchr(name, '/') || *name == '.')
		return err_set(e, 0, "invalid %s '%s'; use " NODE_NAME_RULE, what, name);
	return 0;
}

/* Reads a number from 1 to `most` and advances *text. Returns 0 if there is none. */
static unsigned take_number(const char **text, unsigned most)
{
	const size_t digits = strspn(*text, "0123456789");
	const unsigned long n = digits ? strtoul(*text, NULL, 10) : 0;

	*text += digits;
	return n <= most ? (unsigned)n : 0;
}

int published_port_parse(const char *text, struct published_port *out, struct err *e)
{
	const char *at = text;

	out->outer = out->inner = (uint16_t)take_number(&at, UINT16_MAX);
	if (*at == ':') {
		at++;
		out->inner = (uint16_t)take_number(&at, UINT16_MAX);
	}
	if (!strcmp(at, "/udp"))
		return err_set(e, 0, "'%s': only TCP ports can be published; send to the node's name instead", text);
	if (!out->outer || !out->inner || (*at && strcmp(at, "/tcp") != 0))
		return err_set(e, 0, "invalid port '%s'; expected PORT or SCRIPT_PORT:NODE_PORT, from 1 to 65535",
			       text);
	return 0;
}

/* Returns whether `option` is `prefix` and a number of at most `most`, which is then stored in *out. */
static bool is_number_option(const char *option, const char *prefix, int base, uint32_t most, uint32_t *out)
{
	const size_t length = strlen(prefix);
	unsigned long n;
	char *end;

	if (strncmp(option, prefix, length) != 0 || option[length] < '0' || option[length] > '9')
		return false;
	n = strtoul(option + length, &end, base);
	*out = (uint32_t)n;
	return !*end && n <= most;
}

/* Parses the options after "tmpfs", and returns whether all are valid. `options` may be NULL. */
static bool parse_tmpfs_options(char *options, struct volume_spec *out)
{
	for (const char *option; (option = strsep(&options, ","));) {
		if (!strcmp(option, "ro"))
			out->read_only = true;
		else if (is_number_option(option, "mode=", 8, 07777, &out->mode))
			out->has_mode = true;
		else if (!is_number_option(option, "uid=", 10, UINT32_MAX - 1, &out->uid) &&
			 !is_number_option(option, "gid=", 10, UINT32_MAX - 1, &out->gid))
			return false;
	}
	return true;
}

int volume_spec_parse(const char *text, struct volume_spec *out, struct err *e)
{
	char *rest = xstrdup(text);
	const char *mode;
	int rc = 0;

	*out = (struct volume_spec){.source = strsep(&rest, ":"), .of_host = *text == '/' || *text == '.'};
	out->target = strsep(&rest, ":");
	mode = rest ? strsep(&rest, ",") : "rw";
	out->read_only = !strcmp(mode, "ro");
	out->tmpfs = !strcmp(mode, "tmpfs");
	if (!out->target || *out->target != '/' ||
	    (!out->tmpfs && (rest || (!out->read_only && strcmp(mode, "rw") != 0))))
		rc = err_set(e, 0, "invalid volume '%s'; expected NAME:/TARGET or ./PATH:/TARGET, and optionally :ro",
			     text);
	else if (out->tmpfs && (out->of_host || !parse_tmpfs_options(rest, out)))
		rc = err_set(e, 0, "invalid tmpfs '%s'; expected NAME:/TARGET:tmpfs[,ro][,mode=OCTAL][,uid=N][,gid=N]",
			     text);
	else if (!out->of_host && plain_name_check(out->source, "volume name", e) < 0)
		rc = err_set(e, 0, "invalid volume '%s'; a host path begins with / or ., and a name is one word", text);
	if (rc < 0)
		free(out->source);
	return rc;
}

static int signal_named(const char *text)
{
	static const char realtime[] = "RTMIN+";
	const char *name = strncasecmp(text, "SIG", 3) ? text : text + 3;
	unsigned n;

	for (int sig = 1; sig < FIRST_REALTIME_SIGNAL; sig++)
		if (sigabbrev_np(sig) && !strcasecmp(name, sigabbrev_np(sig)))
			return sig;
	if (strncasecmp(name, realtime, strlen(realtime)) != 0) {
		n = take_number(&text, LAST_SIGNAL);
		return *text ? 0 : (int)n;
	}
	name += strlen(realtime);
	n = take_number(&name, LAST_SIGNAL - FIRST_REALTIME_SIGNAL);
	return *name || !n ? 0 : FIRST_REALTIME_SIGNAL + (int)n;
}

uint64_t added_capability(const char *name)
{
	/* Root has these outside images, but not in Docker. The simulated kernel grants nothing for the others. */
	static const struct {
		const char *name;
		int number;
	} known[] = {{"LINUX_IMMUTABLE", CAP_LINUX_IMMUTABLE},
		     {"IPC_LOCK", CAP_IPC_LOCK},
		     {"IPC_OWNER", CAP_IPC_OWNER},
		     {"SYS_NICE", CAP_SYS_NICE},
		     {"SYS_RESOURCE", CAP_SYS_RESOURCE},
		     {"WAKE_ALARM", CAP_WAKE_ALARM}};
	uint64_t bits = 0;

	name += strncasecmp(name, "CAP_", strlen("CAP_")) ? 0 : strlen("CAP_");
	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		if (!strcasecmp(name, known[i].name) || !strcasecmp(name, "ALL"))
			bits |= UINT64_C(1) << known[i].number;
	return bits;
}

int stop_signal_parse(const char *text, int *out, struct err *e)
{
	*out = signal_named(text);
	if (*out || !strcmp(text, STOP_SIGNAL_OF_IMAGE))
		return 0;
	return err_set(e, 0, "invalid signal '%.100s'; expected a name such as SIGINT, a number, or image", text);
}

static int check_volumes(const struct strvec *volumes, struct err *e)
{
	struct strvec targets = {0};
	struct volume_spec v;
	int rc = 0;

	for (size_t i = 0; !rc && i < volumes->n; i++) {
		rc = volume_spec_parse(volumes->v[i], &v, e);
		if (rc < 0)
			break;
		if (strvec_has(&targets, v.target))
			rc = err_set(e, 0, "two volumes have the target %s; remove one", v.target);
		strvec_add(&targets, v.target);
		free(v.source);
	}
	strvec_clear(&targets);
	return rc;
}

int node_settings_check(const struct node_settings *n, const char **member, struct err *e)
{
	*member = "hostname";
	if (n->hostname && plain_name_check(n->hostname, "host name", e) < 0)
		return -1;
	*member = "stop_signal";
	if (n->stop_signal && stop_signal_parse(n->stop_signal, &(int){0}, e) < 0)
		return -1;
	*member = "aliases";
	for (size_t i = 0; i < n->aliases.n; i++)
		if (plain_name_check(n->aliases.v[i], "alias", e) < 0)
			return -1;
	*member = "ports";
	for (size_t i = 0; i < n->ports.n; i++)
		if (published_port_parse(n->ports.v[i], &(struct published_port){0}, e) < 0)
			return -1;
	*member = "volumes";
	return check_volumes(&n->volumes, e);
}

/* ---- variables ---- */

static void put_words(struct strvec *env, const char *name, char *const *words, size_t n)
{
	struct buf text = {0};

	if (!n)
		return;
	buf_adds(&text, name);
	for (size_t i = 0; i < n; i++)
		buf_addf(&text, "%c%s", i ? ',' : '=', words[i]);
	env_put(env, text.data);
	buf_clear(&text);
}

void node_settings_to_env(const struct node_settings *n, struct strvec *env)
{
	put_words(env, "SIMRUN_HOSTNAME", &n->hostname, n->hostname != NULL);
	put_words(env, "SIMRUN_STOP_SIGNAL", &n->stop_signal, n->stop_signal != NULL);
	put_words(env, "SIMRUN_ALIASES", n->aliases.v, n->aliases.n);
	put_words(env, "SIMRUN_PORTS", n->ports.v, n->ports.n);
	if (n->dependency)
		env_put(env, "SIMRUN_DEPENDENCY=1");
}

static char *get_text(char *const *env, const char *name)
{
	const char *value = env_get(env, name);

	return value && *value ? xstrdup(value) : NULL;
}

static void get_words(struct strvec *out, char *const *env, const char *name)
{
	char *text = get_text(env, name);

	for (char *rest = text; rest;)
		strvec_add(out, strsep(&rest, ","));
	free(text);
}

void node_settings_from_env(struct node_settings *out, char *const *env)
{
	const char *dependency = env_get(env, "SIMRUN_DEPENDENCY");

	*out = (struct node_settings){.hostname = get_text(env, "SIMRUN_HOSTNAME"),
				      .stop_signal = get_text(env, "SIMRUN_STOP_SIGNAL")};
	get_words(&out->aliases, env, "SIMRUN_ALIASES");
	get_words(&out->ports, env, "SIMRUN_PORTS");
	out->dependency = dependency && *dependency && strcmp(dependency, "0") != 0;
}

void node_settings_clear(struct node_settings *n)
{
	free(n->hostname);
	free(n->stop_signal);
	strvec_clear(&n->aliases);
	strvec_clear(&n->ports);
	strvec_clear(&n->volumes);
	*n = (struct node_settings){0};
}
