/* What follows from the rows of config_table.c. */
#include "run/config_table.h"

#include "base/parse/json_text.h"
#include "run/config/fault_value.h"

#include <inttypes.h>
#include <string.h>

struct run_config config_default(void)
{
	struct run_config cfg = {.trace_fd = -1, .output_fd = -1, .guest_out = -1, .guest_err = -1};

	for (const struct config_row *row = config_table; row->key; row++)
		if (member_is_integer(&row->option.value))
			member_set(&row->option.value, &cfg, row->initial);
	return cfg;
}

void config_copy(const struct config_row *row, struct run_config *to, const struct run_config *from)
{
	const struct typed_member *m = &row->option.value;

	memmove((char *)to + m->offset, (const char *)from + m->offset, m->size);
}

bool config_differs(const struct config_row *row, const struct run_config *a, const struct run_config *b)
{
	const struct typed_member *m = &row->option.value;

	return memcmp((const char *)a + m->offset, (const char *)b + m->offset, m->size) != 0;
}

void config_renew_behaviours(struct run_config *cfg)
{
	const struct run_config today = config_default();

	for (const struct config_row *row = config_table; row->key; row++)
		if (row->flags & ROW_BEHAVIOUR)
			config_copy(row, cfg, &today);
	cfg->hook_code = NULL;
}

const struct config_row *config_row_find(const char *key)
{
	for (const struct config_row *row = config_table; row->key; row++)
		if (!strcmp(row->key, key))
			return row;
	return NULL;
}

static bool is_recorded(const struct config_row *row, const struct run_config *cfg)
{
	return !(row->flags & ROW_UNRECORDED);
}

static bool is_of_branch(const struct config_row *row, const struct run_config *cfg)
{
	return row->flags & ROW_BRANCH || (row->flags & ROW_AFTER_LOADING && cfg->loading_epoch_s);
}

/* ---- writing ---- */

/* NULL if the key is left out. */
static json_t *write_row(const struct config_row *row, const struct run_config *cfg)
{
	const struct typed_member *m = &row->option.value;
	const char *text;
	int64_t value;
	size_t len;

	if (row->write)
		return row->write(cfg);
	if (!member_is_integer(m)) {
		memcpy(&text, (const char *)cfg + m->offset, sizeof text);
		return text ? json_bytes(text, strlen(text)) : NULL;
	}
	value = member_get(m, cfg);
	if (value == row->absent && !(row->flags & ROW_REQUIRED))
		return NULL;
	if (m->type != VALUE_CHOICE)
		return m->type == VALUE_FLAG ? json_boolean(value) : json_integer(value);
	text = member_word(m, value, &len);
	return json_stringn(text, len);
}

static json_t *write_rows(const struct run_config *cfg,
			  bool (*wanted)(const struct config_row *row, const struct run_config *cfg))
{
	json_t *j = json_object(), *value;

	for (const struct config_row *row = config_table; row->key; row++)
		if (wanted(row, cfg) && (value = write_row(row, cfg)))
			json_object_set_new(j, row->key, value);
	return j;
}

json_t *config_json(const struct run_config *cfg)
{
	return write_rows(cfg, is_recorded);
}

json_t *config_branch_json(const struct run_config *cfg)
{
	return write_rows(cfg, is_of_branch);
}

/* ---- reading ---- */

static int read_integer(const struct config_row *row, const json_t *j, int64_t *value, struct err *e)
{
	const struct typed_member *m = &row->option.value;
	const uint64_t min = row->stored.max ? row->stored.min : m->min, max = row->stored.max ?: m->max;

	if (m->type == VALUE_FLAG) {
		*value = json_is_true(j);
		return json_is_boolean(j) ? 0 : err_set(e, 0, "'%s' is not true or false", row->key);
	}
	if (m->type == VALUE_CHOICE) {
		*value = json_is_string(j) ? word_index(m->words, json_string_value(j), json_string_length(j)) : -1;
		return *value >= 0 ? 0 : err_set(e, 0, "'%s' is not a %s of this version", row->key, m->what);
	}
	if (!json_is_integer(j))
		return err_set(e, 0, "'%s' is not an integer", row->key);
	*value = json_integer_value(j);
	if (row->flags & ROW_BEHAVIOUR && *value > (int64_t)max)
		return err_set(e, 0,
			       "'%s' is %" PRId64 ", but this version knows only up to %" PRIu64 "; use a later simrun",
			       row->key, *value, max);
	if (*value < 0 || (uint64_t)*value < min || (uint64_t)*value > max)
		return err_set(e, 0, "'%s' is out of range", row->key);
	return 0;
}

static int read_row(const struct config_row *row, json_t *j, struct run_config *cfg, const struct config_storage *to,
		    struct err *e)
{
	const struct typed_member *m = &row->option.value;
	const char *text = json_string_value(j);
	int64_t value = row->absent;

	if (!j && row->flags & ROW_REQUIRED)
		return err_set(e, 0, "'%s' is missing", row->key);
	if (row->read)
		return row->read(cfg, j, to, e) < 0 ? err_wrap(e, "%s", row->key) : 0;
	if (member_is_integer(m)) {
		if (j && read_integer(row, j, &value, e) < 0)
			return -1;
		member_set(m, cfg, value);
	} else if (m->type != VALUE_OTHER) {
		if (j && !text)
			return err_set(e, 0, "'%s' is not text", row->key);
		memcpy((char *)cfg + m->offset, &text, sizeof text);
	}
	return 0;
}

int config_from_json(struct run_config *cfg, json_t *j, const bool *given, const struct config_storage *to,
		     struct err *e)
{
	for (const struct config_row *row = config_table; row->key; row++) {
		const struct typed_member *m = &row->option.value;
		struct run_config ignored = {0};
		struct run_config *into = given && m->size && given[m->offset] ? &ignored : cfg;

		if (is_recorded(row, cfg) && read_row(row, json_object_get(j, row->key), into, to, e) < 0)
			return -1;
	}
	return 0;
}

int config_from_branch_json(struct run_config *cfg, json_t *j, const struct config_storage *to, struct err *e)
{
	for (const struct config_row *row = config_table; row->key; row++) {
		json_t *value = json_object_get(j, row->key);

		/* The command wrote the numbers, and may use one outside the range of stored runs. */
		if (is_of_branch(row, cfg) && json_is_integer(value) && member_is_integer(&row->option.value))
			member_set(&row->option.value, cfg, json_integer_value(value));
		else if (is_of_branch(row, cfg) && read_row(row, value, cfg, to, e) < 0)
			return -1;
	}
	return 0;
}

void config_clear_branch_members(struct run_config *cfg)
{
	for (const struct config_row *row = config_table; row->key; row++)
		if (is_of_branch(row, cfg))
			memset((char *)cfg + row->option.value.offset, 0, row->option.value.size);
}
