/* Compares what the targets of a workload have returned to its final reads. */
#include "workload/state.h"

#include <inttypes.h>

enum { DIFFERENCE_MAX = 80 };

void add_shortened_result(struct buf *out, const json_t *result)
{
	struct buf text = {0};

	buf_add_json(&text, result);
	buf_addf(out, "%.*s%s", DIFFERENCE_MAX, text.data, text.len > DIFFERENCE_MAX ? "..." : "");
	buf_clear(&text);
}

static void describe_disagreement(struct workload *w, const struct client *a, const struct client *b)
{
	size_t i = 0;

	while (json_equal(json_array_get(a->results, i), json_array_get(b->results, i)))
		i++;
	buf_addf(&w->difference, "%s reads ", a->shown);
	add_shortened_result(&w->difference, json_array_get(a->results, i));
	buf_addf(&w->difference, " where %s reads ", b->shown);
	add_shortened_result(&w->difference, json_array_get(b->results, i));
	if (w->kind->final_key)
		buf_addf(&w->difference, ", for key %" PRId64, w->kind->final_key(&w->generator, i));
}

/* Returns whether the client's results lack an acknowledged write. If so, it appends that to `what`. */
static bool find_lacking(struct workload *w, struct client *client, struct buf *what)
{
	w->generator.client = &client->state;
	return w->kind->lacks && w->kind->lacks(&w->generator, client->results, what);
}

static bool lacks_write(struct workload *w, struct client *client)
{
	struct buf what = {0};
	const bool lacks = find_lacking(w, client, &what);

	buf_clear(&what);
	return lacks;
}

static bool targets_differ(struct workload *w, struct client *a, struct client *b)
{
	return w->kind->reads_differ ? lacks_write(w, a) != lacks_write(w, b) : !json_equal(a->results, b->results);
}

/* Returns the index of the first target whose results differ from those of target 0, or 0 if all agree. */
static size_t first_differing(struct workload *w)
{
	for (size_t i = 1; i < w->targets.n; i++)
		if (targets_differ(w, &w->client[0], &w->client[i]))
			return i;
	return 0;
}

void compare_targets(struct workload *w)
{
	const struct client *first = &w->client[0];
	const size_t other = first_differing(w);

	buf_reset(&w->difference);
	for (size_t i = 0; i < w->targets.n && !w->difference.len; i++) {
		struct buf what = {0};

		if (find_lacking(w, &w->client[i], &what))
			buf_addf(&w->difference, "%s lacks %s", other ? w->client[i].shown : "every target", what.data);
		buf_clear(&what);
	}
	if (other && !w->difference.len)
		describe_disagreement(w, &w->client[other], first);
	if (!w->difference.len && w->kind->find_loss && w->host->checks_all)
		w->kind->find_loss(&w->generator, first->results, &w->difference);
	w->only_writes_lack = w->difference.len && !other;
}
