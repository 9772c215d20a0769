#include "run/result/trace/events.h"

#include "base/mem.h"
#include "base/parse/prefix.h"
#include "run/result/trace/lines.h"

#include <stdlib.h>
#include <string.h>

/* The first rule that matches the start of a text applies. A format's first field is a word. */
static const struct rule {
	const char *format;
	enum line_kind kind;
	enum happening what;
	bool is_whole;
} rules[] = {
	{"fault %d in thread", .kind = LINE_EVENT}, /* how 0.1.0 reports a handled signal */
	{TRACED_FAULT_HITS "%s" TRACED_LAST_HIT, LINE_FAULT, .what = HAPPENED_LAST_LISTED_HIT},
	{TRACED_FAULT_HITS, LINE_FAULT, .what = HAPPENED_HIT},
	{TRACED_FAULT_STARTS, LINE_FAULT, .what = HAPPENED_FAULT_START},
	{TRACED_FAULT_ENDS, LINE_FAULT, .what = HAPPENED_FAULT_END},
	{TRACED_FAULT_SUPPRESSED, LINE_FAULT, .what = HAPPENED_SUPPRESSION},
	{TRACED_FAULT " ", .kind = LINE_FAULT},
	{TRACED_POWER_LOSS, .kind = LINE_FAULT},
	{TRACED_NODE_UP, LINE_NODE, .what = HAPPENED_NODE_START},
	{TRACED_NODE_ENDED, LINE_NODE, .what = HAPPENED_NODE_END},
	{TRACED_NODE " ", .kind = LINE_NODE},
	{TRACED_PHASE, .kind = LINE_PHASE},
	{TRACED_QUIET, .kind = LINE_PHASE},
	{TRACED_VERDICT, .kind = LINE_VERDICT},
	{TRACED_THREAD, LINE_PROCESS, HAPPENED_THREAD_START, .is_whole = true},
	{TRACED_THREAD " " TRACED_EXITED, LINE_PROCESS, .what = HAPPENED_THREAD_END},
	{TRACED_THREAD " " TRACED_PREEMPTED, .kind = LINE_SWITCH},
	{TRACED_THREAD " " TRACED_YIELDS, .kind = LINE_SWITCH},
	{TRACED_THREAD " yields", .kind = LINE_SWITCH}, /* only in older traces */
	{TRACED_THREAD " " TRACED_SPINS, .kind = LINE_SWITCH},
	{TRACED_PROCESS, LINE_PROCESS, HAPPENED_PROCESS_START, .is_whole = true},
	{TRACED_PROCESS " " TRACED_EXITED, LINE_PROCESS, .what = HAPPENED_PROCESS_END},
	/* This is routine, because the fault or the node's end has its own line. */
	{TRACED_PROCESS " " TRACED_KILLED "SIGKILL", LINE_PROCESS, .what = HAPPENED_PROCESS_END},
	{TRACED_PROCESS " " TRACED_KILLED, LINE_EVENT, .what = HAPPENED_PROCESS_END},
	{TRACED_PROCESS " " TRACED_ENDED_BY_KERNEL, LINE_EVENT, .what = HAPPENED_PROCESS_END},
	{TRACED_PROCESS " " TRACED_COUNTED, .kind = LINE_PROCESS},
	{TRACED_TEST_COMMAND " ", LINE_EVENT, .what = HAPPENED_TEST_COMMAND},
	{TRACED_EXEC, .kind = LINE_PROCESS},
	{TRACED_SIGNAL("CHLD"), .kind = LINE_PROCESS},
	{TRACED_SIGNAL("URG"), .kind = LINE_PROCESS}, /* Go's runtime preempts with it */
};

/* Returns how a node has ended, or NULL after an ordinary exit and after the signals with which scripts stop it. */
static const char *error_of_ending(const char *rest)
{
	static const char *const ordinary[] = {TRACED_EXITED " with status 0",   TRACED_EXITED " with status 130",
					       TRACED_EXITED " with status 137", TRACED_EXITED " with status 143",
					       TRACED_KILLED "SIGINT",           TRACED_KILLED "SIGKILL",
					       TRACED_KILLED "SIGTERM"};
	const char *how = text_after(rest, TRACED_NODE_ENDING);

	for (size_t i = 0; how && i < ARRAY_LEN(ordinary); i++)
		if (!strcmp(how, ordinary[i]))
			return NULL;
	return how;
}

static void read_event(struct traced_line *line)
{
	for (const struct rule *r = rules; r < rules + ARRAY_LEN(rules); r++) {
		struct text_field fields[UNFORMAT_FIELDS] = {0};
		const char *rest = unformat(line->text, r->format, fields);

		if (!rest || (r->is_whole && *rest) || text_field_has_blank(fields[0]))
			continue;
		line->kind = r->kind;
		line->event =
			(struct traced_event){r->what, fields[0], .spec = r->what == HAPPENED_FAULT_START ? rest : ""};
		line->event.error = r->what == HAPPENED_NODE_END ? error_of_ending(rest) : NULL;
		return;
	}
}

static void read_operation(struct traced_line *line)
{
	struct text_field fields[UNFORMAT_FIELDS];

	if (unformat(line->text, TRACED_OPERATION, fields))
		line->event = (struct traced_event){HAPPENED_OPERATION, .number = strtoll(fields[1].at, NULL, 10)};
}

static void read_connection(struct traced_line *line)
{
	struct text_field fields[UNFORMAT_FIELDS];
	const char *to, *colon;

	if (!unformat(line->text, TRACED_CONNECTION, fields) || strcmp(fields[2].at, "refused") != 0)
		return;
	to = fields[1].at;
	colon = memrchr(to, ':', MIN(fields[1].n, strcspn(to, " ")));
	if (colon && (text_after(to, "127.") || text_after(to, "[::1]") || text_after(to, "[::ffff:127.")))
		line->event = (struct traced_event){HAPPENED_LOCAL_REFUSAL, .number = strtoll(colon + 1, NULL, 10)};
}

void traced_line_classify(struct traced_line *line, const char *type)
{
	static const struct {
		const char *name;
		enum line_kind kind;
		void (*read)(struct traced_line *line);
	} types[] = {
		{"event", LINE_EVENT, read_event},
		{"op", LINE_OPERATION, read_operation},
		{"connection", LINE_CONNECTION, read_connection},
		{"output", LINE_OUTPUT, NULL},
		{"verdict", LINE_VERDICT, NULL},
		{"phase", LINE_PHASE, NULL},
		{"call", LINE_SYSCALL, NULL},
	};

	line->kind = LINE_EVENT;
	line->event = (struct traced_event){0};
	for (size_t i = 0; i < ARRAY_LEN(types); i++) {
		if (strcmp(type, types[i].name) != 0)
			continue;
		line->kind = types[i].kind;
		if (types[i].read)
			types[i].read(line);
		return;
	}
}
