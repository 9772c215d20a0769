#include "symptom/python_group.h"

#include "base/mem.h"
#include "symptom/formats.h"
#include "symptom/former.h"
#include "symptom/readers.h"

#include <string.h>

/* Each line of a group is in a margin of '|'. A rule of '-' precedes each member, and follows the last. */
#define IN_MARGIN "^ +\\|( |$)"
#define RULE "^ +\\+(-\\+)?---"
#define FIRST_RULE "^ +\\+-\\+-"
#define RULE_OF_OMITTED "- \\.\\.\\. -" /* "and 3 more exceptions" follows */

bool python_group_begins(const struct printed *p, size_t at)
{
	return text_matches(printed_at(p, at), "^ +\\+ Exception Group Traceback ", NULL);
}

/* Returns the first line from `at` on that is not in a margin. */
static size_t end_of_block(const struct printed *p, size_t at)
{
	while (text_matches(printed_at(p, at), IN_MARGIN, NULL))
		at++;
	return at;
}

static void copy_without_margin(const struct printed *p, size_t from, size_t to, struct printed *out)
{
	*out = (struct printed){.line = xnewn(struct printed_line, to - from), .program = p->program};
	for (size_t i = from; i < to; i++) {
		const char *text = strchr(printed_at(p, i), '|') + 1;

		out->line[out->n++].text = text + (*text == ' ');
	}
}

bool python_group_next(const struct printed *p, size_t *at, struct printed *member)
{
	if (python_group_begins(p, *at))
		*at = end_of_block(p, *at + 1);
	while (text_matches(printed_at(p, *at), RULE, NULL)) {
		const size_t rule = *at;

		*at = end_of_block(p, rule + 1);
		if (*at > rule + 1 && !text_matches(printed_at(p, *at), FIRST_RULE, NULL) &&
		    !text_matches(printed_at(p, rule), RULE_OF_OMITTED, NULL)) {
			copy_without_margin(p, rule + 1, *at, member);
			return true;
		}
	}
	return false;
}

void python_member_read(const struct printed *member, struct symptom *s)
{
	size_t at = member->n;

	while (at && !text_matches(printed_at(member, at - 1), PYTHON_TRACEBACK, NULL))
		at--;
	if (at) {
		*s->lines = 0;
		read_python_trace(member, at - 1, s);
	} else {
		SYMPTOM_SET(s->message, printed_at(member, 0));
	}
}

/* A failed check says most about a bug, and an error of the operating system says least. */
enum rank { RANK_NONE, RANK_SYSTEM_ERROR, RANK_OWN_ERROR, RANK_FAILED_CHECK };

static enum rank rank_of(const struct symptom *s)
{
	if (!formats_is_deliberate(s))
		return RANK_FAILED_CHECK;
	return text_matches(s->message, "\\[Errno [0-9]", NULL) ? RANK_SYSTEM_ERROR : RANK_OWN_ERROR;
}

void python_group_read(const struct printed *p, size_t at, struct symptom *s)
{
	const struct symptom group = *s;
	enum rank best = RANK_NONE;

	for (struct printed member; python_group_next(p, &at, &member); printed_clear(&member)) {
		struct symptom one = group;

		python_member_read(&member, &one);
		if (*one.message && rank_of(&one) > best) {
			best = rank_of(&one);
			*s = one;
		}
	}
	if (best != RANK_NONE)
		former_note_reading(s, &group, true);
}
