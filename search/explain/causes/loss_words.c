/* The sentences about an operation that a power loss took. */
#include "search/explain/shrink/losses.h"

#include "base/parse/json_get.h"
#include "binary/code/stack.h"

#include <inttypes.h>
#include <string.h>

static bool is_of(const json_t *op, const char *action)
{
	return !strncmp(json_text_at(op, "class"), action, strlen(action));
}

static bool is_store(const json_t *op)
{
	return !strcmp(json_text_at(op, "call"), "store");
}

static void add_write(const json_t *op, const char *q, struct buf *out)
{
	const char *what = !strcmp(json_text_at(op, "what"), "punch") ? "hole" : is_store(op) ? "change" : "write";
	const int64_t length = json_number_at(op, "length");

	buf_addf(out, "the %s of %" PRId64 " byte%s at offset %" PRId64 " of %s%s%s%s", what, length,
		 length == 1 ? "" : "s", json_number_at(op, "offset"), is_store(op) ? "the mapped file " : "", q,
		 json_text_at(op, "name"), q);
}

/*
 * Appends a phrase that names the operation, such as "the removal of log". `q` is the quotation mark for paths, which
 * is empty in a stored sentence.
 */
static void add_subject(const json_t *op, const char *q, struct buf *out)
{
	const char *name = json_text_at(op, "name"), *entry = *q ? "directory entry of" : "name";

	if (is_of(op, "create"))
		buf_addf(out, "the %s %s%s%s", json_object_get(op, "directory") ? "new directory" : entry, q, name, q);
	else if (is_of(op, "rename"))
		buf_addf(out, "the rename of %s%s%s to %s%s%s", q, json_text_at(op, "old_name"), q, q, name, q);
	else if (is_of(op, "remove"))
		buf_addf(out, "the removal of %s%s%s", q, name, q);
	else if (json_object_get(op, "to"))
		buf_addf(out, "the new size of %s%s%s (%" PRId64 " bytes, from %" PRId64 ")", q, name, q,
			 json_number_at(op, "to"), json_number_at(op, "from"));
	else if (is_of(op, "resize"))
		buf_addf(out, "the new size of %s%s%s", q, name, q);
	else
		add_write(op, q, out);
}

static const char *remains_of(const json_t *op)
{
	static const char *const remains[][2] = {
		{"data", "the file's new size survived without the data"},
		{"head", "only its end survived"},
		{"tail", "only its start survived"},
		{"tail-data", "a part after its start was lost"},
		{"old-name", "both names survived"},
		{"new-name", "neither name survived"},
	};

	for (size_t i = 0; i < sizeof remains / sizeof *remains; i++)
		if (!strcmp(json_text_at(op, "selector"), remains[i][0]))
			return remains[i][1];
	return "only a part survived";
}

static bool has_sync(const json_t *op, const char *which)
{
	return !strcmp(json_text_at(op, "sync"), which);
}

bool loss_needs_sync_in_recovery(const json_t *op)
{
	return json_flag_at(op, "before_crash") && !has_sync(op, "too-early");
}

static void add_event(const json_t *op, const char *q, struct buf *out)
{
	const size_t count = (size_t)json_number_at(op, "count");

	add_subject(op, q, out);
	if (count > 1)
		buf_addf(out, " and %zu more like it", count - 1);
	buf_adds(out, count > 1 ? " were" : " was");
	if (json_object_get(op, "fsync_failed"))
		buf_adds(out, " lost after a failed fsync");
	else if (loss_is_partial(op))
		buf_addf(out, " torn (%s)", remains_of(op));
	else if (has_sync(op, "too-early"))
		buf_adds(out, " not covered by a sync that was issued before the write completed");
	else if (has_sync(op, "unfinished"))
		buf_adds(out, " lost before the sync completed");
	else
		buf_adds(out, " never made durable");
}

/* Returns the length of the path's directory, including the last slash. */
static size_t directory_length(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? (size_t)(slash - path) + 1 : 0;
}

static void add_directory(const char *path, const char *q, struct buf *out)
{
	const size_t n = directory_length(path);

	buf_addf(out, "%s%s%.*s%s", *q ? "the directory " : "", q, n ? (int)n : 2, n ? path : "./", q);
}

/*
 * Returns whether the file's base name at the power loss ("path") differs from that at the operation ("name"). Returns
 * false for a file that was deleted, or that only moved to another directory.
 */
static bool was_renamed(const json_t *op)
{
	const char *then = json_text_at(op, "name"), *now = json_text_at(op, "path");

	return *now == '/' && !strstr(now, " (deleted)") &&
	       strcmp(then + directory_length(then), now + directory_length(now)) != 0;
}

static void add_sync(const json_t *op, const char *q, struct buf *out)
{
	const char *name = json_text_at(op, "name"), *old = json_text_at(op, "old_name");
	const bool in_recovery = loss_needs_sync_in_recovery(op);

	if (has_sync(op, "too-early")) {
		buf_adds(out, "issue the sync after the write's completion, or link it to the write");
		return;
	}
	if (has_sync(op, "unfinished") && !in_recovery) {
		buf_adds(out, "wait until the sync has succeeded");
		return;
	}
	buf_adds(out, in_recovery ? "after the restart, " : "");
	buf_adds(out, is_store(op) ? "msync " : "fsync ");
	if (strcmp(json_text_at(op, "what"), "names") != 0) {
		buf_addf(out, "%s%s%s%s", q, name, q, was_renamed(op) ? " before the rename" : "");
		return;
	}
	add_directory(name, q, out);
	if (*old &&
	    (directory_length(old) != directory_length(name) || strncmp(old, name, directory_length(old)) != 0)) {
		buf_adds(out, " and then ");
		add_directory(old, q, out);
	}
}

static const char *verb_of(const json_t *op)
{
	static const char *const verbs[][2] = {
		{"create", "created"}, {"rename", "renamed"}, {"remove", "removed"}, {"resize", "resized"}};

	for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++)
		if (is_of(op, verbs[i][0]))
			return verbs[i][1];
	return is_store(op) ? "mapped" : "written";
}

static void say_stack(const json_t *op, struct cause *cause)
{
	struct stack stack = {0};
	struct buf frames = {0};

	stack_from_json(&stack, json_object_get(op, "stack"));
	stack_innermost(&stack, &frames);
	if (frames.len)
		cause_say_as(cause, PART_CAUSE, "  %s at %s", verb_of(op), frames.data);
	buf_clear(&frames);
	stack_clear(&stack);
}

/* Adds the sync that would save the operation to the cause as a fix, unless the cause already shows the same one. */
static void show_sync(const json_t *op, struct cause *cause)
{
	struct buf text = {0};
	bool is_new = true;

	add_sync(op, "`", &text);
	for (size_t i = 0; i < json_array_size(cause->shown); i++)
		is_new &= strcmp(json_text_at(json_array_get(cause->shown, i), "text"), text.data) != 0;
	if (is_new)
		cause_show(cause, PART_FIX, "%s", text.data);
	buf_clear(&text);
}

void loss_say(struct cause *cause, const char *prefix, const json_t *op, bool with_sync)
{
	struct buf stored = {0}, shown = {0};

	add_event(op, "", &stored);
	add_event(op, "`", &shown);
	if (with_sync) {
		buf_adds(&stored, ": ");
		add_sync(op, "", &stored);
		show_sync(op, cause);
	}
	cause_say(cause, "%s%s", prefix, stored.data);
	cause_show(cause, PART_CAUSE, "%s%s", prefix, shown.data);
	say_stack(op, cause);
	if (with_sync && loss_needs_sync_in_recovery(op))
		cause_say_as(cause, PART_CAUSE,
			     "  %s crashed before it had synced that, so its recovery must sync what it finds",
			     json_text_at(op, "node"));
	buf_clear(&stored);
	buf_clear(&shown);
}

void loss_show_proof(struct cause *cause, enum probe_result with_remedy, const char *syncs, bool has_budget,
		     bool is_torn)
{
	static const char *const results[][2] = {
		[NOT_RUN] = {"not verified: no run got a verdict", "; shrink the run again"},
		[FAILS_ALIKE] = {"no sync is known to help: the run also fails", ""},
		[PASSES] = {"verified: the run passes", ""},
		[RECOVERS] = {"partly verified: the run does not fail", ", but has too few operations to pass"},
		[FAILS_OTHERWISE] = {"partly verified: this failure disappears", ", but the run fails in another way"},
	};

	if (!has_budget)
		cause_show(cause, PART_FIX,
			   "not verified: shrinking ended before it could try a sync; shrink the run again");
	else if (!is_torn)
		cause_show(cause, PART_FIX, "%s when simrun adds %s%s", results[with_remedy][0], syncs,
			   results[with_remedy][1]);
	else if (with_remedy == PASSES)
		cause_show(cause, PART_FIX, "the run passes when simrun prevents the tearing, which a sync cannot do");
}

void loss_say_scope(struct cause *cause, const char *failing, const char *others, bool has_untried)
{
	if (cause->needs_posix)
		cause_say(cause, "needs -disk posix: this power loss does not cause it on %s", others);
	else if (others)
		cause_say(cause, "possible on %s; this power loss does not cause it on %s", failing, others);
	else
		cause_say(cause, "possible on %s%s", failing, has_untried ? "; simrun shrink tries the others" : "");
}
