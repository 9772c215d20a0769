#include "adapters/mcp/progress.h"

#include "base/mem.h"
#include "trial/seeds.h"
#include "trial/worker.h"

#include <string.h>

enum { FIRST_MS = 500, INTERVAL_MS = 1000, STALL_SCALE = 1000 };

static bool changes_number_of_runs(const json_t *options)
{
	static const char *const prefixes[] = {"seed", "runs", "shard", "explore", "R"};

	for (size_t i = 0; i < json_array_size(options); i++) {
		const char *word = json_string_value(json_array_get(options, i));
		if (!word || *word != '-')
			continue;
		word += strspn(word, "-");
		for (size_t k = 0; k < ARRAY_LEN(prefixes); k++)
			if (!strncmp(word, prefixes[k], strlen(prefixes[k])))
				return true;
	}
	return false;
}

static uint64_t expected_runs(const json_t *args)
{
	const char *seeds_text = json_string_value(json_object_get(args, "seeds"));
	const json_int_t runs = json_integer_value(json_object_get(args, "runs"));
	const json_t *targets = json_object_get(args, "targets");
	struct seeds seeds = {0};
	struct err e = {0};
	uint64_t n = 0;

	if (changes_number_of_runs(json_object_get(args, "options")))
		return 0;
	if (runs > 0)
		return (uint64_t)runs * (targets ? json_array_size(targets) : 1);
	if (seeds_text && seeds_parse(&seeds, seeds_text, &e) == 0)
		n = seeds_count(&seeds);
	seeds_clear(&seeds);
	return n;
}

void mcp_progress_init(struct mcp_progress *p, const struct mcp_request *request)
{
	json_t *token = mcp_meta(request, "progressToken");

	*p = (struct mcp_progress){.start_ms = sweep_now_ms()};
	if (!json_is_string(token) && !json_is_number(token))
		return;
	p->token = token;
	p->total = expected_runs(mcp_param(request, "arguments"));
	p->next_ms = p->start_ms + FIRST_MS;
}

static json_t *describe(const struct mcp_tally *tally, long long seconds)
{
	if (!tally)
		return json_sprintf("%lld s: waiting for an earlier call", seconds);
	if (!tally->objects)
		return json_sprintf("%lld s: running", seconds);
	return json_sprintf("%lld s: %lld run%s, %lld failed", seconds, (long long)tally->objects,
			    tally->objects == 1 ? "" : "s", (long long)tally_bad(&tally->runs));
}

void mcp_progress_report(struct mcp_progress *p, const struct mcp_tally *tally)
{
	const json_int_t runs = tally ? tally->objects : 0;
	const int64_t now_ms = sweep_now_ms();
	json_t *params;
	double value;

	if (!p->token || now_ms < p->next_ms)
		return;
	p->next_ms = now_ms + INTERVAL_MS;
	/*
	 * Clients time out without notifications, and the protocol requires each value to exceed the last. So while no
	 * run ends, a fraction grows towards 1.
	 */
	p->stalls = runs > p->runs ? 0 : p->stalls + 1;
	p->runs = runs;
	value = (double)runs + (double)p->stalls / (double)(p->stalls + STALL_SCALE);
	params = json_pack("{s:O, s:f, s:o}", "progressToken", p->token, "progress", value, "message",
			   describe(tally, (now_ms - p->start_ms) / 1000));
	if (value <= (double)p->total)
		json_object_set_new(params, "total", json_real((double)p->total));
	mcp_notify("notifications/progress", params);
}
