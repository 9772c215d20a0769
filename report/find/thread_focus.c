#include "report/find/thread_focus.h"

#include "base/parse/json_get.h"
#include "run/result.h"
#include "vclock/clock.h"

#include <ctype.h>
#include <string.h>

static bool has_word(const char *text, const char *word)
{
	const size_t n = strlen(word);

	for (const char *at = text; n && (at = strstr(at, word)); at++)
		if ((at == text || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[n]))
			return true;
	return false;
}

/* A request that has waited for less than this may be a long poll, and a worker polls at least this often. */
static const int64_t working_ns = 10 * NS_PER_S;

/*
 * Returns whether the node was doing its usual work at the failure: it owed no reply, and its own requests were being
 * answered. Its waiting threads are then only idle.
 */
static bool was_working(const struct thread_focus *focus, const char *node)
{
	const struct exchanges *x = &focus->exchanges;
	bool got_reply = false;

	if (strvec_has(&x->servers, node) && !exchanges_all_answered(x, node, focus->failure_ns))
		return false;
	for (const struct turn *t = x->v; t < x->end; t++) {
		const bool is_recent = t->ns > focus->failure_ns - working_ns;

		if (!t->is_request || t->ns > focus->failure_ns || strcmp(t->from, node) != 0)
			continue;
		if (!t->answer && !t->next && !is_recent)
			return false;
		got_reply |= is_recent && t->answer && t->answer->is_reply;
	}
	return got_reply;
}

bool thread_focus_has(const struct thread_focus *focus, const json_t *thread)
{
	const struct failure *f = focus->failure;
	const char *node = json_text_at(thread, "node");
	const bool blames_server = *f->node && strcmp(f->node, "driver") != 0;

	/* An invalid history is about results, so no wait explains it. */
	if (json_object_get(f->symptom, "example"))
		return false;
	if (!strcmp(node, f->node))
		return true;
	/* These threads are stuck, whatever their node has answered. */
	if (json_flag_at(thread, "wants_lock") || json_flag_at(thread, "cut_off"))
		return true;
	if (!verdict_is_stuck(f->cls) && strcmp(node, "driver") != 0 && !json_flag_at(thread, "ended") &&
	    was_working(focus, node))
		return false;
	if (has_word(f->text, node))
		return true;
	/* Of the other nodes, the failed server may wait for one that has not answered it. */
	if (blames_server && !strvec_has(&focus->exchanges.servers, node))
		return false;
	return json_flag_at(thread, "ended") || !exchanges_all_answered(&focus->exchanges, node, focus->failure_ns);
}
