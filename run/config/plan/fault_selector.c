#include "run/config/plan/fault_selector.h"

#include "base/mem.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>

bool selector_used(const char *list)
{
	return list && strchr(list, '(');
}

/* The ']' that ends the bracket expression at `s`, or NULL. See regex(7). */
static const char *bracket_end(const char *s)
{
	s += s[1] == '^' ? 2 : 1;
	for (s += *s == ']'; *s && *s != ']'; s++) {
		const char close[] = {s[1], ']', 0};

		if (*s != '[' || !s[1] || !strchr(":.=", s[1]))
			continue;
		s = strstr(s + 2, close);
		if (!s)
			return NULL;
		s++;
	}
	return *s ? s : NULL;
}

/* The ')' that matches the '(' at `s`, or NULL. */
static const char *closing_parenthesis(const char *s)
{
	for (unsigned depth = 0; *s; s++) {
		if (*s == '\\' && s[1])
			s++;
		else if (*s == '[')
			s = bracket_end(s);
		else if (*s == '(')
			depth++;
		else if (*s == ')' && !--depth)
			return s;
		if (!s)
			break;
	}
	return NULL;
}

bool selector_next(const char **list, struct selector *out)
{
	const char *s = *list, *end = s + strcspn(s, "+|(");

	*out = (struct selector){.type = SELECT_NAME, .arg = s, .len = (size_t)(end - s)};
	if (*end == '(') {
		int type = word_index("last|target|other|others", s, out->len);
		const char *close = closing_parenthesis(end);

		if (type < 0 || !close)
			return false;
		*out = (struct selector){(enum selector_type)type, end + 1, (size_t)(close - end - 1), 0};
		end = close + 1;
	}
	if (!out->len || (*end && *end != '+' && *end != '|'))
		return false;
	out->separator = *end;
	*list = end + (*end != 0);
	return true;
}

int fault_regex_check(const char *regex, struct err *e)
{
	char why[128];
	regex_t compiled;
	int rc = regcomp(&compiled, regex, REG_EXTENDED | REG_NOSUB);

	if (!rc) {
		regfree(&compiled);
		return 0;
	}
	regerror(rc, &compiled, why, sizeof why);
	return err_set(e, 0, "invalid regular expression '%s': %s", regex, why);
}

static int malformed(const char *list, struct err *e)
{
	return err_set(e, 0,
		       "invalid nodes '%s'; expected a name, last(REGEX), target(ID), other(NODES) or others(NODES)",
		       list);
}

/* A name, last() or target(). */
static int check_simple(const struct selector *sel, struct err *e)
{
	static const struct fault_param name = {.type = FV_NODE};
	char *arg = xstrndup(sel->arg, sel->len);
	struct fault_value v = {0};
	int rc = 0;

	if (sel->type == SELECT_LAST)
		rc = fault_regex_check(arg, e);
	else if (selector_used(arg) || fault_value_parse(&name, arg, &v, e) < 0)
		rc = err_set(e, 0, "invalid %s '%s'", sel->type == SELECT_NAME ? "node name" : "fault id", arg);
	fault_value_clear(&v);
	free(arg);
	return rc;
}

static int check_complement(const struct selector *outer, struct err *e)
{
	char *list = xstrndup(outer->arg, outer->len);
	const char *rest = list;
	struct selector sel;
	int rc;

	do {
		if (!selector_next(&rest, &sel) || sel.separator == '|')
			rc = malformed(list, e);
		else if (selector_is_complement(&sel))
			rc = err_set(e, 0, "other() and others() cannot be nested");
		else
			rc = check_simple(&sel, e);
	} while (!rc && sel.separator);
	free(list);
	return rc;
}

int selector_check(const char *list, enum fault_type type, struct err *e)
{
	const char *rest = list;
	bool has_groups = false;
	struct selector sel;

	do {
		if (!selector_next(&rest, &sel))
			return malformed(list, e);
		if (type == FV_NODE && (sel.separator || sel.type == SELECT_OTHERS))
			return err_set(e, 0, "'%s' is a set of nodes; expected one node", list);
		if ((selector_is_complement(&sel) ? check_complement(&sel, e) : check_simple(&sel, e)) < 0)
			return -1;
		has_groups |= sel.separator == '|';
	} while (sel.separator);
	if (has_groups == (type == FV_GROUPS))
		return 0;
	if (has_groups)
		return err_set(e, 0, "'%s' has groups; expected nodes joined by +", list);
	return err_set(e, 0, "'%s' is one group; expected two or more, as in n1|others(n1)", list);
}
