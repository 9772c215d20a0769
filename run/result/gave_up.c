#include "run/result/gave_up.h"

#include "base/parse/json_get.h"

#include <string.h>

static const char *const names[] = {[GAVE_UP_UNKNOWN] = "unknown", "unanswered", "at_error"};

const char *gave_up_hint(enum gave_up how)
{
	if (how == GAVE_UP_UNANSWERED)
		return "the driver gave up at its first request without a reply after a fault; a script must retry its requests";
	if (how == GAVE_UP_AT_ERROR)
		return "the driver gave up at its first error reply during an outage; a script must retry its requests";
	return NULL;
}

void gave_up_store(enum gave_up how, json_t *result)
{
	if (how)
		json_object_set_new(result, "gave_up", json_string(names[how]));
	if (!gave_up_hint(how))
		return;
	if (!json_object_get(result, "hints"))
		json_object_set_new(result, "hints", json_array());
	json_array_append_new(json_object_get(result, "hints"), json_string(gave_up_hint(how)));
}

enum gave_up gave_up_load(const json_t *result)
{
	enum gave_up how = GAVE_UP_AT_ERROR;

	while (how && strcmp(json_text_at(result, "gave_up"), names[how]) != 0)
		how--;
	return how;
}
