#include "report/report_disk.h"

#include "base/printable.h"
#include "fsfaults/selector.h"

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

static void add_row(struct buf *out, const json_t *list, size_t i, size_t n)
{
	const json_t *a = json_array_get(list, i), *z = json_array_get(list, i + n - 1);
	const char *what = text_of(a, "what");
	int64_t at = number_of(a, "at_ns");

	buf_addf(out, "  %-9s %" PRId64 ".%03" PRId64 "s %s ", text_of(a, "fate"), at / 1000000000, at / 1000000 % 1000,
		 text_of(a, "call"));
	if (n > 1)
		buf_addf(out, "x%zu ", n);
	buf_adds(out, text_of(a, "path"));
	if (!strcmp(what, "resize"))
		buf_addf(out, " size %" PRId64 " -> %" PRId64, number_of(a, "from"), number_of(a, "to"));
	else if (strcmp(what, "names"))
		buf_addf(out, " %s%" PRId64 "+%" PRId64, piece_name(what), number_of(a, "offset"),
			number_of(z, "offset") + number_of(z, "length") - number_of(a, "offset"));
	if (json_object_get(a, "kept"))
		buf_addf(out, ", %" PRId64 " bytes of it are there", number_of(a, "kept"));
	if (json_object_get(a, "there"))
		buf_adds(out, strcmp(text_of(a, "there"), "removal") ? ", both names are there" : ", neither name is there");
	if (json_object_get(a, "size_kept"))
		buf_adds(out, ", but the size it gave is there");
	if (json_object_get(a, "size_lost"))
		buf_adds(out, ", and the size it gave");
	if (json_object_get(a, "fsync_failed"))
		buf_adds(out, ", after a failed fsync");
}

static void say_head(const json_t *j, struct find_lines *out)
{
	const double at = (double)number_of(j, "at_ns") / 1e9, back = (double)number_of(j, "set_back_ns") / 1e9;

	if (number_of(j, "set_back_ns"))
		find_say_as(out, ROLE_DISK,
			    "power loss of %s at %.3fs (%s), its disk is as it was %.3fs before: %" PRId64 " of %" PRId64
			    " operations are gone",
			    text_of(j, "node"), at, text_of(j, "fault"), back, number_of(j, "lost"), number_of(j, "pending"));
	else
		find_say_as(out, ROLE_DISK,
			    "power loss of %s at %.3fs on simulated %s: %" PRId64 " of %" PRId64
			    " unsynced operations are lost, %" PRId64 " partly written",
			    text_of(j, "node"), at, text_of(j, "profile"), number_of(j, "lost"),
			    number_of(j, "pending"), number_of(j, "torn"));
}

static void say_loss(const json_t *j, const char *folder, struct find_lines *out)
{
	const json_t *ops = json_object_get(j, "operations");
	int64_t more = number_of(j, "more");
	unsigned lines = 0;
	size_t i = 0;

	say_head(j, out);
	for (; folder && i < json_array_size(ops) && lines < LINES_MAX; lines++) {
		struct buf row = {0};
		size_t n = row_from(ops, i);

		add_row(&row, ops, i, n);
		find_say_as(out, ROLE_DISK, "%s", row.data);
		buf_clear(&row);
		i += n;
	}
	if (folder && (i < json_array_size(ops) || more))
		find_say_as(out, ROLE_DISK, "  … and %" PRId64 " more: %s in %s", (int64_t)(json_array_size(ops) - i) + more,
			    more ? "all are in power_losses.jsonl" : "\"power_losses\" of result.json", folder);
}

void report_disks(const struct buf *disks, const char *folder, size_t most, struct find_lines *out)
{
	size_t left = 0;

	for (size_t i = 0; i < disks->len; i++)
		left += disks->data[i] == '\n';
	if (left > most)
		find_say_as(out, ROLE_DISK, "%zu earlier power losses (-v lists them), and then:", left - most);
	for (const char *s = disks->data, *nl; s && (nl = strchr(s, '\n')); s = nl + 1) {
		json_t *j = left-- > most ? NULL : json_loadb(s, (size_t)(nl - s), 0, NULL);
		if (j)
			say_loss(j, folder, out);
		json_decref(j);
	}
}

void report_durable(const json_t *rules, struct buf *out)
{
	for (size_t i = 0, n = json_array_size(rules); i < n; i++) {
		const char *rule = json_string_value(json_array_get(rules, i));

		if (!strcmp(rule, DURABLE_SETUP))
			rule = "everything written before the end of set-up";
		buf_adds(out, i ? ", " : "durable by -durable, which hides missing syncs: ");
		printable_add(out, rule, strlen(rule));
		buf_adds(out, i + 1 < n ? "" : "\n");
	}
}
