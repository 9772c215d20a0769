#include "report/find/thread_focus.h"

#include "base/parse/json_get.h"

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

bool thread_focus_has(const struct thread_focus *focus, const json_t *thread)
{
	const struct failure *f = focus->failure;
	const char *node = json_text_at(thread, "node");
	const bool blames_server = *f->node && strcmp(f->node, "driver") != 0;

	/* An invalid history is about results, so no wait explains it. */
	if (json_object_get(f->symptom, "example"))
		return false;
	if (!strcmp(node, f->node) || has_word(f->text, node))
		return true;
	/* These threads are stuck, whatever their node has answered. */
	if (json_flag_at(thread, "wants_lock") || json_flag_at(thread, "cut_off"))
		return true;
	/* Of the other nodes, the failed server may wait for one that has not answered it. */
	if (blames_server && !strvec_has(&focus->exchanges.servers, node))
		return false;
	return json_flag_at(thread, "ended") || !exchanges_all_answered(&focus->exchanges, node, focus->failure_ns);
}
