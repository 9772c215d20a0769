/* The typed setters of run/option.h. */
#include "cli/options.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/strvec.h"
#include "run/config/fault_value.h"

#include <inttypes.h>
#include <regex.h>
#include <string.h>

static int parse_number(const struct typed_member *m, const char *text, int64_t *value, struct err *e)
{
	uint64_t n;

	if (parse_u64(text, &n, e) < 0)
		return -1;
	*value = (int64_t)n;
	if (n >= m->min && n <= m->max)
		return 0;
	if (!n && m->min == 1 && m->max >= INT64_MAX)
		return err_set(e, 0, "must be greater than zero");
	return err_set(e, 0, "must be %" PRIu64 " to %" PRIu64, m->min, m->max);
}

static int parse_choice(const struct typed_member *m, const char *text, int64_t *value, struct err *e)
{
	struct buf list = {0};
	const char *word;
	size_t len;

	if ((*value = word_index(m->words, text, strlen(text))) >= 0)
		return 0;
	for (int64_t i = 0; (word = member_word(m, i, &len)); i++)
		buf_addf(&list, "%s%.*s", !i ? "" : word[len] ? ", " : " or ", (int)len, word);
	err_set(e, 0, "unknown %s; expected %s", m->what, list.data);
	buf_clear(&list);
	return -1;
}

static int parse_time(const struct typed_member *m, const char *text, int64_t *ns, struct err *e)
{
	struct buf range = {0};

	if (duration_parse_or_zero(text, ns, e) == 0 && *ns >= (int64_t)m->min && *ns <= (int64_t)m->max)
		return 0;
	time_print((int64_t)m->min, &range);
	buf_adds(&range, m->max < INT64_MAX ? " to " : " on");
	if (m->max < INT64_MAX)
		time_print((int64_t)m->max, &range);
	err_set(e, 0, "expected a time from %s, such as 2ms", range.data);
	buf_clear(&range);
	return -1;
}

static int parse_integer(const struct typed_member *m, const char *text, int64_t *value, struct err *e)
{
	switch (m->type) {
	case VALUE_FLAG:
		*value = !text || !strcmp(text, "on");
		return *value || !strcmp(text, "off") ? 0
						      : err_set(e, 0, "invalid value '%s'; expected on or off", text);
	case VALUE_CHOICE:
		return parse_choice(m, text, value, e);
	case VALUE_SECONDS:
		return duration_parse_seconds(text, value, e);
	case VALUE_TIME:
		return parse_time(m, text, value, e);
	default:
		return parse_number(m, text, value, e);
	}
}

static int check_regex(const char *text, struct err *e)
{
	char message[256];
	regex_t re;
	const int rc = regcomp(&re, text, REG_EXTENDED | REG_NOSUB);

	if (rc) {
		regerror(rc, &re, message, sizeof message);
		return err_set(e, 0, "not an extended regular expression: %s", message);
	}
	regfree(&re);
	return 0;
}

static int set_typed(const struct typed_member *m, void *to, const char *text, struct err *e)
{
	void *member = (char *)to + m->offset;
	int64_t value;

	if (member_is_integer(m)) {
		if (parse_integer(m, text, &value, e) < 0)
			return -1;
		member_set(m, to, value);
		return 0;
	}
	if (m->type == VALUE_OTHER)
		BUG("an option has neither a type nor a setter");
	if (m->what && !*text)
		return err_set(e, 0, "expected %s", m->what);
	if (m->type == VALUE_REGEX && check_regex(text, e) < 0)
		return -1;
	if (m->type == VALUE_LIST)
		strvec_add(member, text);
	else
		*(const char **)member = text;
	return 0;
}

int option_set(const struct option *o, void *to, const char *value, struct err *e)
{
	if (o->given)
		((bool *)to)[o->given] = true;
	return o->set ? o->set(to, value, e) : set_typed(&o->value, to, value, e);
}
