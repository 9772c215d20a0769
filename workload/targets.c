/* What reports call the targets, and which of them a workload has not tested. */
#include "workload/state.h"

#include "base/mem.h"
#include "protocol/secrets/mask.h"

#include <stdlib.h>
#include <string.h>

enum { SEVERAL_SERVERS = -1 };

static char *masked(const char *text)
{
	char *copy = xstrdup(text);

	secret_mask_line(copy);
	return copy;
}

static void note_dropped(struct workload *w, const char *list)
{
	struct strvec earlier = {0};

	workload_split_targets(&w->spec, list, &earlier);
	for (size_t i = 0; i < earlier.n; i++) {
		char *name = masked(earlier.v[i]);

		if (*name && !strvec_has(&w->targets, earlier.v[i]) && !strvec_has(&w->dropped, name))
			strvec_add(&w->dropped, name);
		free(name);
	}
	strvec_clear(&earlier);
}

void targets_init(struct workload *w)
{
	workload_split_targets(&w->spec, w->spec.targets ? w->spec.targets : "", &w->targets);
	for (size_t i = 0; i < w->spec.nreplaced; i++)
		note_dropped(w, w->spec.replaced_targets[i]);
}

char *target_shown(const char *target)
{
	return masked(*target ? target : "the target");
}

/*
 * Every target answers in set-up, so that decides which server a client has. A client that fell back on another server
 * then may reach its own later. That counts only until a fault or a restart, which makes one server look like two.
 */
void workload_connected(struct workload *w, int pid, int fd, int64_t server)
{
	for (size_t i = 0; i < w->targets.n; i++) {
		struct client *client = &w->client[i];

		if (client->session ? session_own_fd(client->session) != fd : client->child->pid != pid)
			continue;
		if (w->phase < PHASE_LOAD)
			client->server = !client->server || client->server == server ? server : SEVERAL_SERVERS;
		else if (client->server > 0 && client->server != server && !w->host->had_faults(w->host))
			client->server = SEVERAL_SERVERS;
	}
}

static bool had_load(const struct workload *w, const char *target)
{
	for (size_t i = 0; i < w->nclients; i++)
		if (w->client[i].had_load && !strcmp(w->client[i].target, target))
			return true;
	return false;
}

/* A user who repeats a server, perhaps with another login or path, knows that it is one. */
static bool is_repeated(const char *a, const char *b)
{
	struct err e = {0};
	struct url x, y;

	return !strcmp(a, b) || (!url_parse(&x, a, &e) && !url_parse(&y, b, &e) && url_same_server(&x, &y));
}

static const struct client *earlier_alias(const struct workload *w, const struct client *client)
{
	for (const struct client *other = w->client; other < client && client->server > 0; other++)
		if (other->server == client->server)
			return is_repeated(other->target, client->target) ? NULL : other;
	return NULL;
}

void workload_untested(const struct workload *w, bool is_shrunk, struct strvec *phrases)
{
	const bool had_whole_load = w->phase > PHASE_LOAD && !is_shrunk && !w->is_shortened;

	for (size_t i = 0; i < w->dropped.n; i++)
		strvec_addf(phrases, "%s was dropped by a later -targets; give one list, with commas", w->dropped.v[i]);
	for (size_t i = 0; i < w->targets.n; i++) {
		const struct client *client = &w->client[i], *alias = earlier_alias(w, client);

		if (alias)
			strvec_addf(phrases, "%s reached the same server as %s; give each its own address or port",
				    client->shown, alias->shown);
		if (had_whole_load && !had_load(w, client->target))
			strvec_addf(phrases, "%s had no client during the load; raise %s", client->shown,
				    (int64_t)i < w->spec.clients ? "-rate or -for" : "-clients");
	}
}
