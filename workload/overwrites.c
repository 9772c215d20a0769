#include "workload/overwrites.h"

#include <inttypes.h>
#include <stdio.h>

struct pair_name {
	char text[48];
};

static struct pair_name name_of(int64_t key, int64_t number)
{
	struct pair_name name;

	snprintf(name.text, sizeof name.text, "%" PRId64 " %" PRId64, key, number);
	return name;
}

void overwrites_init(struct overwrites *o)
{
	*o = (struct overwrites){.seen = json_object(), .replaced = json_object()};
}

void overwrites_clear(struct overwrites *o)
{
	json_decref(o->seen);
	json_decref(o->replaced);
}

static json_t *seen_by(struct overwrites *o, int64_t process, int64_t key)
{
	const struct pair_name name = name_of(key, process);

	if (!json_object_get(o->seen, name.text))
		json_object_set_new(o->seen, name.text, json_pack("[i]", 0));
	return json_object_get(o->seen, name.text);
}

void overwrites_read(struct overwrites *o, int64_t process, int64_t key, int64_t value)
{
	json_array_append_new(seen_by(o, process, key), json_integer(value));
}

void overwrites_write(struct overwrites *o, int64_t process, int64_t key, int64_t value)
{
	json_t *seen = seen_by(o, process, key);

	for (size_t i = 0; i < json_array_size(seen); i++)
		json_object_set_new(o->replaced, name_of(key, json_integer_value(json_array_get(seen, i))).text,
				    json_integer(value));
	json_array_clear(seen);
	json_array_append_new(seen, json_integer(value));
}

bool overwrites_find(const struct overwrites *o, int64_t key, int64_t value, struct buf *what)
{
	const int64_t lost = json_integer_value(json_object_get(o->replaced, name_of(key, value).text));

	if (!lost)
		return false;
	if (lost == OVERWRITES_DELETE)
		buf_addf(what, "every target lacks the acknowledged delete of key %" PRId64, key);
	else
		buf_addf(what, "every target lacks the acknowledged write %" PRId64 " of key %" PRId64, lost, key);
	if (value)
		buf_addf(what, ", and reads the earlier value %" PRId64, value);
	return true;
}
