#include "run/sandbox.h"

#include "base/mem.h"
#include "run/config/fault_value.h"

#include <stdlib.h>
#include <string.h>

enum { UNKNOWN = -1, WISH_AUTO, WISH_NAMESPACES, WISH_PLAIN };

static const struct sandbox_probes *host;
static int given = UNKNOWN;

void sandbox_use_probes(const struct sandbox_probes *probes)
{
	host = probes;
}

int sandbox_option(void *unused, const char *value, struct err *e)
{
	given = word_index(SANDBOX_WORDS, value, strlen(value));
	return given == UNKNOWN ? err_set(e, 0, "unknown sandbox '%.50s'; use auto, namespaces or plain", value) : 0;
}

static int wish(void)
{
	const char *value = getenv(SANDBOX_VARIABLE);

	if (given != UNKNOWN)
		return given;
	return value && *value ? word_index(SANDBOX_WORDS, value, strlen(value)) : WISH_AUTO;
}

int sandbox_check_variable(struct err *e)
{
	return wish() == UNKNOWN ? err_set(e, 0, SANDBOX_VARIABLE " must be auto, namespaces or plain") : 0;
}

bool sandbox_is_fallback(void)
{
	static int refused = UNKNOWN;

	if (wish() > WISH_AUTO || !host)
		return false;
	if (refused == UNKNOWN)
		refused = host->refuses_namespaces();
	return refused;
}

enum sandbox_kind sandbox_in_use(void)
{
	return wish() == WISH_PLAIN || sandbox_is_fallback() ? SANDBOX_PLAIN : SANDBOX_NAMESPACES;
}

enum address_layout sandbox_layout_for(enum address_layout recorded)
{
	static int best = UNKNOWN;

	if (!host || sandbox_in_use() != SANDBOX_PLAIN)
		return recorded;
	if (best == UNKNOWN)
		best = host->best_layout();
	return MAX(recorded, (enum address_layout)best);
}

void sandbox_adapt(struct run_config *cfg)
{
	cfg->sandbox = sandbox_in_use();
	cfg->layout = sandbox_layout_for(cfg->layout);
}

bool is_scratch_name(const char *name)
{
	return !strncmp(name, SCRATCH_PREFIX, strlen(SCRATCH_PREFIX));
}
