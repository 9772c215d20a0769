#include "engine/report/report_disk.h"

#include "base/printable.h"
#include "fsfaults/selector.h"
#include "run/result/cause.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

enum { LINES_MAX = 40 };

static const char *text_of(const json_t *j, const char *key)
{
	const char *s = json_string_value(json_object_get(j, key));

	return s ? s : "";
}

static int64_t number_of(const json_t *j, const char *key)
{
	return json_integer_value(json_object_get(j, key));
}

static bool is_alike(const json_t *a, const json_t *b)
{
	static const char *const keys[] = {"what", "fate", "path", "call"};

	for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
		if (strcmp(text_of(a, keys[i]), text_of(b, keys[i])))
			return false;
	return !json_object_get(a, "size_kept") == !json_object_get(b, "size_kept");
}

/* Appends in a row, by one call to one file, are one line. */
static size_t row_from(const json_t *list, size_t i)
{
	const json_t *a = json_array_get(list, i), *b;
	size_t n = 1;

	if (strcmp(text_of(a, "what"), "write"))
		return 1;
	while ((b = json_array_get(list, i + n)) && is_alike(a, b) && strcmp(text_of(a, "fate"), "torn")) {
		const json_t *last = json_array_get(list, i + n - 1);
		if (number_of(last, "offset") + number_of(last, "length") != number_of(b, "offset"))
			break;
		n++;
	}
	return n;
}

/* Before OFFSET+LENGTH. */
static const char *piece_name(const char *what)
{
	return !strcmp(what, "punch") ? "hole " : !strcmp(what, "collapse") ? "taken out " : !strcmp(what, "insert") ? "put in " : "";
}

static void print_row(FILE *out, const json_t *list, size_t i, size_t n)
{
	const json_t *a = json_array_get(list, i), *z = json_array_get(list, i + n - 1);
	const char *what = text_of(a, "what");
	int64_t at = number_of(a, "at_ns");

	fprintf(out, "  %-9s %" PRId64 ".%06" PRId64 "s %s ", text_of(a, "fate"), at / 1000000000, at / 1000 % 1000000, text_of(a, "call"));
	if (n > 1)
		fprintf(out, "x%zu ", n);
	printable_put(out, text_of(a, "path"));
	if (!strcmp(what, "resize"))
		fprintf(out, " size %" PRId64 " -> %" PRId64, number_of(a, "from"), number_of(a, "to"));
	else if (strcmp(what, "names"))
		fprintf(out, " %s%" PRId64 "+%" PRId64, piece_name(what), number_of(a, "offset"),
			number_of(z, "offset") + number_of(z, "length") - number_of(a, "offset"));
	if (json_object_get(a, "kept"))
		fprintf(out, ", %" PRId64 " bytes of it are there", number_of(a, "kept"));
	if (json_object_get(a, "there"))
		fputs(strcmp(text_of(a, "there"), "removal") ? ", both names are there" : ", neither name is there", out);
	if (json_object_get(a, "size_kept"))
		fputs(", but the size it gave is there", out);
	if (json_object_get(a, "size_lost"))
		fputs(", and the size it gave", out);
	if (json_object_get(a, "fsync_failed"))
		fputs(", after a failed fsync", out);
	fputc('\n', out);
}

static void print_head(FILE *out, const json_t *j)
{
	int64_t at = number_of(j, "at_ns"), back = number_of(j, "set_back_ns");

	if (back) {
		fprintf(out, "power loss of %s at %" PRId64 ".%06" PRId64 "s (%s), its disk is as it was %" PRId64 ".%03" PRId64
			     "s before: of %" PRId64 " operations %" PRId64 " are gone\n",
			text_of(j, "node"), at / 1000000000, at / 1000 % 1000000, text_of(j, "fault"), back / 1000000000,
			back / 1000000 % 1000, number_of(j, "pending"), number_of(j, "lost"));
		return;
	}
	fprintf(out, "power loss of %s at %" PRId64 ".%06" PRId64 "s (%s, file system %s, policy %s): of %" PRId64
		     " operations that were not durable %" PRId64 " are lost, %" PRId64 " torn\n",
		text_of(j, "node"), at / 1000000000, at / 1000 % 1000000, text_of(j, "fault"), text_of(j, "profile"),
		text_of(j, "policy"), number_of(j, "pending"), number_of(j, "lost"), number_of(j, "torn"));
}

static void print_loss(FILE *out, const json_t *j, const char *folder)
{
	const json_t *ops = json_object_get(j, "operations");
	int64_t more = number_of(j, "more");
	unsigned lines = 0;
	size_t i = 0;

	print_head(out, j);
	for (; folder && i < json_array_size(ops) && lines < LINES_MAX; lines++) {
		size_t n = row_from(ops, i);
		print_row(out, ops, i, n);
		i += n;
	}
	if (folder && (i < json_array_size(ops) || more))
		fprintf(out, "  … and %" PRId64 " more: %s in %s\n", (int64_t)(json_array_size(ops) - i) + more,
			more ? "all are in power_losses.jsonl" : "\"power_losses\" of result.json", folder);
}

void report_disks(FILE *out, const struct buf *disks, const char *folder)
{
	for (const char *s = disks->data, *nl; s && (nl = strchr(s, '\n')); s = nl + 1) {
		json_t *j = json_loadb(s, (size_t)(nl - s), 0, NULL);
		if (j)
			print_loss(out, j, folder);
		json_decref(j);
	}
}

void report_causes(FILE *out, const json_t *causes)
{
	struct causes list = {0};
	struct buf text = {0};

	causes_from_json(&list, causes);
	causes_print(&list, "  ", &text);
	if (text.len)
		fprintf(out, "cause:\n%s", text.data);
	buf_clear(&text);
	causes_clear(&list);
}

void report_durable(FILE *out, const json_t *rules)
{
	for (size_t i = 0, n = json_array_size(rules); i < n; i++) {
		const char *rule = json_string_value(json_array_get(rules, i));

		fputs(i ? ", " : "durable by -durable, which hides missing syncs: ", out);
		printable_put(out, strcmp(rule, DURABLE_SETUP) ? rule : "everything written before the end of set-up");
		fputs(i + 1 < n ? "" : "\n", out);
	}
}
