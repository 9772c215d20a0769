#include "report/reference/fault_list.h"

#include "base/mem.h"

#include <stdio.h>
#include <string.h>

static const char *type_name(enum fault_type t)
{
	static const char *const names[] = {
		[FV_TIME] = "TIME", [FV_COUNT] = "N", [FV_BYTES] = "BYTES", [FV_CHANCE] = "CHANCE", [FV_PPM] = "RATE",
		[FV_ERRNO] = "ERRNO", [FV_WORD] = "WORD", [FV_NODE] = "NODE", [FV_NODES] = "NODES", [FV_GROUPS] = "GROUPS",
		[FV_TEXT] = "TEXT", [FV_SEED] = "SEED"};

	return names[t];
}

static void add_value(const struct fault_param *p, int64_t n, struct buf *out)
{
	fault_value_print(p, &(struct fault_value){.set = true, .n = n}, out);
}

/* Empty when there is none. */
static void add_default(const struct fault_kind *k, const struct fault_param *p, struct buf *out)
{
	if (p->required)
		buf_adds(out, "required");
	else if (!strcmp(p->name, "then") && fault_kind_fails_disk(k))
		buf_adds(out, "restart, or continue with -fail-stop off");
	else if (!fault_value_is_text(p->type))
		add_value(p, p->def, out);
	else
		buf_adds(out, "");
}

static void add_drawn(const struct fault_kind *k, const struct fault_param *p, struct buf *out)
{
	buf_adds(out, "");
	if (k->level == LEVEL_NONE || fault_value_is_text(p->type) || (!p->from && !p->to))
		return;
	if (p->type == FV_WORD) {
		buf_adds(out, "any");
		return;
	}
	buf_adds(out, p->min < 0 ? "±" : "");
	add_value(p, p->from, out);
	buf_adds(out, "..");
	add_value(p, p->to, out);
}

static const char *level_text(const struct fault_kind *k)
{
	switch (k->level) {
	case LEVEL_NONE:
		return "only with -fault";
	case LEVEL_NAMED:
		return k->mild.setting ? "mild" : "in no preset";
	default:
		if (k->mild.setting)
			return k->level == LEVEL_LIGHT ? "light, mild" : "default, mild";
		return fault_level_name(k->level);
	}
}

static void print_effects(const struct fault_kind *k)
{
	for (int i = 0; k->effects[i] != EFFECTS; i++)
		printf("%s%s", i ? ", " : "", fault_effect_name(k->effects[i]));
}

void fault_list_kind(const struct fault_kind *k)
{
	printf("%-14s %s\n", k->name, k->help);
	for (const struct fault_param *p = k->params; p->name; p++) {
		struct buf def = {0}, drawn = {0};
		add_default(k, p, &def);
		add_drawn(k, p, &drawn);
		printf("    %-10s %-7s %s", p->name, type_name(p->type), p->help);
		if (p->words)
			printf(" (%s)", p->words);
		if (def.len)
			printf("; %s%s", p->required ? "" : "default ", def.data);
		if (drawn.len)
			printf("; random %s", drawn.data);
		printf("\n");
		buf_clear(&def);
		buf_clear(&drawn);
	}
	if (k->calls)
		printf("    watches %s%s\n", k->calls, fault_kind_has(k, "evict") ? ", and writes with O_DSYNC or O_SYNC" : "");
	printf("    preset: %s; counts ", level_text(k));
	print_effects(k);
	printf("\n");
}

static void print_sets(void)
{
	const char *name, *text;

	printf("\nsyscall sets, for call=\n");
	for (unsigned i = 0; (name = callset_name(i, &text)); i++)
		printf("    %-10s %s\n", name, text);
}

/* A cell of a table must not end it. */
static void print_cell(const char *s)
{
	for (; *s; s++)
		printf(*s == '|' ? "\\|" : "%c", *s);
}

static void markdown_kind(const struct fault_kind *k)
{
	printf("| `%s` | %s | %s | ", k->name, k->help, level_text(k));
	for (const struct fault_param *p = k->params; p->name; p++) {
		struct buf def = {0}, drawn = {0};
		add_default(k, p, &def);
		add_drawn(k, p, &drawn);
		printf("%s`%s`: ", p == k->params ? "" : "<br>", p->name);
		print_cell(p->help);
		if (p->words) {
			printf(" (");
			print_cell(p->words);
			printf(")");
		}
		if (def.len)
			printf("; %s%s", p->required ? "" : "default ", def.data);
		if (drawn.len)
			printf("; random %s", drawn.data);
		buf_clear(&def);
		buf_clear(&drawn);
	}
	printf(" | ");
	print_effects(k);
	printf(" |\n");
}

static void print_group(enum fault_group g, bool markdown)
{
	if (markdown)
		printf("### On %s\n\n| kind | what it does | preset | settings | counts |\n|---|---|---|---|---|\n", fault_group_name(g));
	else
		printf("%s---- on %s ----\n", g ? "\n" : "", fault_group_name(g));
	for (unsigned i = 0; i < fault_nkinds(); i++) {
		if (fault_kinds[i].group != g)
			continue;
		if (markdown)
			markdown_kind(&fault_kinds[i]);
		else
			fault_list_kind(&fault_kinds[i]);
	}
	if (markdown)
		printf("\n");
}

void fault_list_all(bool markdown)
{
	for (int g = FAULT_NODES; g <= FAULT_RUN; g++)
		print_group((enum fault_group)g, markdown);
	if (!markdown)
		print_sets();
}
