/* Evaluates the selectors of run/config/plan/fault_selector.h. */
#include "base/mem.h"
#include "run/config/plan/fault_selector.h"
#include "tracer/fault/fault_engine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The state of one last(REGEX) selector: its expression, and the node that last printed a matching line. */
struct last_line {
	struct list link; /* faults.lasts */
	char *text;
	regex_t regex;
	const struct node *node; /* that printed the last match; NULL: none has */
};

static bool arg_is(const struct selector *sel, const char *text)
{
	return strlen(text) == sel->len && !strncmp(text, sel->arg, sel->len);
}

/* ---- last(REGEX) ---- */

static const struct last_line *find_last(const struct faults *fs, const struct selector *sel)
{
	list_each(last, &fs->lasts, struct last_line, link)
		if (arg_is(sel, last->text))
			return last;
	return NULL;
}

static void track_last(struct faults *fs, const struct selector *sel)
{
	struct last_line *last;

	if (sel->type != SELECT_LAST || find_last(fs, sel))
		return;
	last = xnew(struct last_line);
	last->text = xstrndup(sel->arg, sel->len);
	ENSURE(!regcomp(&last->regex, last->text, REG_EXTENDED | REG_NOSUB));
	list_add_tail(&fs->lasts, &last->link);
	fs->npatterns++;
}

/* Starts tracking the last() selectors of a list of nodes. Returns whether the list has any selector. */
static bool track_list(struct faults *fs, const char *list)
{
	struct selector sel, inner;

	if (!selector_used(list))
		return false;
	while (selector_next(&list, &sel)) {
		char *arg = xstrndup(sel.arg, sel.len);

		track_last(fs, &sel);
		for (const char *rest = arg; selector_is_complement(&sel) && selector_next(&rest, &inner);)
			track_last(fs, &inner);
		free(arg);
	}
	return true;
}

bool fault_track_selectors(struct faults *fs, const struct fault_spec *spec)
{
	bool any = track_list(fs, spec->on);

	for (int i = 0; spec->kind->params[i].name; i++)
		if (fault_value_is_nodes(spec->kind->params[i].type))
			any |= track_list(fs, spec->val[i].text);
	return any;
}

void fault_note_line(struct faults *fs, const struct node *n, const char *line)
{
	if (!n->index && !fs->cfg->plan.driver)
		return; /* a script often repeats what its servers say */
	list_each(last, &fs->lasts, struct last_line, link)
		if (last->node != n && !regexec(&last->regex, line, 0, NULL, 0))
			last->node = n;
}

/* ---- names ---- */

static bool has_name(const struct buf *names, const char *name, size_t len)
{
	struct selector sel;

	for (const char *rest = names->len ? names->data : ""; selector_next(&rest, &sel);)
		if (sel.len == len && !strncmp(sel.arg, name, len))
			return true;
	return false;
}

static void add_name(struct buf *names, const char *name, size_t len)
{
	if (!has_name(names, name, len))
		buf_addf(names, "%s%.*s", names->len && names->data[names->len - 1] != '|' ? "+" : "", (int)len, name);
}

/*
 * Adds to `names` the nodes in one setting of the fault, up to the end of the first group. Returns false if the setting
 * is absent or still has selectors.
 */
static bool add_setting(const struct fault *f, const char *setting, struct buf *names)
{
	int i = fault_param_index(f->spec.kind, setting, strlen(setting));
	const char *list = i < 0 ? NULL : f->spec.val[i].text;
	struct selector sel;

	if (!list || selector_used(list))
		return false;
	while (selector_next(&list, &sel)) {
		add_name(names, sel.arg, sel.len);
		if (sel.separator == '|')
			break;
	}
	return true;
}

/* Adds the nodes that the fault named in target() has hit. Returns false if it has hit none. */
static bool add_targets(const struct faults *fs, const struct selector *sel, struct buf *names)
{
	list_each(f, &fs->all, struct fault, link) {
		if (!arg_is(sel, f->spec.id) || f->first_ns < 0)
			continue;
		if (add_setting(f, "node", names)) {
			add_setting(f, "with", names);
			return true;
		}
		return add_setting(f, "groups", names) || add_setting(f, "nodes", names) ||
		       add_setting(f, "from", names) || add_setting(f, "to", names);
	}
	return false;
}

/* Adds the nodes that a plain name, last() or target() selects. Returns NULL, or the reason why it selects no node. */
static const char *add_simple(const struct faults *fs, const struct selector *sel, struct buf *names)
{
	const struct node *n;

	if (sel->type == SELECT_NAME) {
		add_name(names, sel->arg, sel->len);
		return NULL;
	}
	if (sel->type == SELECT_TARGET)
		return add_targets(fs, sel, names) ? NULL : "the fault in target() has hit no node";
	n = find_last(fs, sel)->node;
	if (!n)
		return "no node has printed a line that matches last()";
	add_name(names, n->name, strlen(n->name));
	return NULL;
}

/* Adds the nodes that other() or others() excludes. Returns NULL, or the reason why they cannot be determined. */
static const char *add_excluded(const struct faults *fs, const struct selector *outer, struct buf *names)
{
	char *list = xstrndup(outer->arg, outer->len);
	const char *why = NULL;
	struct selector sel;

	for (const char *rest = list; !why && selector_next(&rest, &sel);)
		why = add_simple(fs, &sel, names);
	free(list);
	return why;
}

bool fault_names_node(const struct faults *fs, const struct fault *f, const char *list, const struct node *n)
{
	struct selector sel;
	bool found = false;

	if (!selector_used(list))
		return !strcmp(list, n->name);
	while (!found && selector_next(&list, &sel)) {
		struct buf names = {0};

		if (selector_is_complement(&sel))
			found = !add_excluded(fs, &sel, &names) && !has_name(&names, n->name, strlen(n->name)) &&
				fault_takes_part(fs, n, f->spec.kind);
		else
			found = !add_simple(fs, &sel, &names) && has_name(&names, n->name, strlen(n->name));
		buf_clear(&names);
	}
	return found;
}

/* ---- the settings of a fault that starts ---- */

struct resolution {
	const struct faults *fs;
	const struct fault *f;
	struct rng rng;
	struct buf values[FAULT_PARAMS_MAX];
};

static bool is_taken(const struct resolution *r, const struct node *n)
{
	for (int i = 0; i < FAULT_PARAMS_MAX; i++)
		if (has_name(&r->values[i], n->name, strlen(n->name)))
			return true;
	return false;
}

/* Adds the running nodes that other() or others() selects. Returns NULL, or the reason why there is none. */
static const char *add_complement(struct resolution *r, const struct selector *sel, struct buf *names)
{
	const struct fault_kind *kind = r->f->spec.kind;
	struct node **v = xnewn(struct node *, r->fs->s->nnodes);
	unsigned up = fault_nodes_up(r->fs, kind, v, r->fs->s->nnodes, !(kind->flags & KIND_NODES_ONLY)), count = 0;
	struct buf excluded = {0};
	const char *why = add_excluded(r->fs, sel, &excluded);

	for (unsigned i = 0; i < up && !why; i++)
		if (!has_name(&excluded, v[i]->name, strlen(v[i]->name)) && !is_taken(r, v[i]))
			v[count++] = v[i];
	if (count && sel->type == SELECT_OTHER) {
		struct node *chosen = v[rng_below(&r->rng, count)];

		for (unsigned i = 0; i < count; i++)
			if (v[i] == r->f->source)
				chosen = v[i];
		v[0] = chosen;
		count = 1;
	}
	for (unsigned i = 0; i < count; i++)
		add_name(names, v[i]->name, strlen(v[i]->name));
	buf_clear(&excluded);
	free(v);
	return why || count ? why : "no other node is up";
}

static const char *resolve_setting(struct resolution *r, int i)
{
	const char *list = r->f->written.val[i].text, *why = NULL;
	struct buf *names = &r->values[i];
	struct selector sel;

	while (!why && selector_next(&list, &sel)) {
		why = selector_is_complement(&sel) ? add_complement(r, &sel, names) : add_simple(r->fs, &sel, names);
		if (!why && (!names->len || names->data[names->len - 1] == '|'))
			why = "one of its groups is empty";
		if (sel.separator == '|')
			buf_adds(names, "|");
	}
	if (!why && r->f->spec.kind->params[i].type == FV_NODE)
		names->data[names->len = strcspn(names->data, "+")] = 0;
	return why;
}

const char *fault_resolve(struct faults *fs, struct fault *f)
{
	const struct fault_param *params = f->spec.kind->params;
	struct resolution r = {.fs = fs, .f = f};
	const char *why = NULL;
	char stream[96];

	snprintf(stream, sizeof stream, "selectors of %s %u", f->spec.id, f->applied);
	rng_init(&r.rng, fs->s->seed, stream);
	for (int i = 0; params[i].name && !why; i++)
		if (fault_value_is_nodes(params[i].type) && f->written.val[i].text)
			why = resolve_setting(&r, i);
	for (int i = 0; params[i].name; i++) {
		if (why || !fault_value_is_nodes(params[i].type)) {
			buf_clear(&r.values[i]);
			continue;
		}
		fault_value_clear(&f->spec.val[i]);
		f->spec.val[i] = (struct fault_value){.set = r.values[i].len > 0, .text = r.values[i].data};
	}
	if (!why) {
		f->of_caller = false;
		f->node = f->source;
	}
	return why;
}
