/*
 * The types from which the JSON Schemas are written. simrun's own tables define some, and types.txt adds the rest.
 *
 * `types` maps each name to an entry: an object with "type" in the notation of types.txt, "description", and perhaps
 * "examples". An entry of the type "object" has "members", which maps keys to entries. These may have "required".
 */
#ifndef TOOLS_SCHEMAS_TYPES_H
#define TOOLS_SCHEMAS_TYPES_H

#include <jansson.h>

/* Adds an entry to `types` or to the members of an object, and returns it. Both texts may be NULL. */
json_t *entry_add(json_t *to, const char *name, const char *type, const char *description);
void types_add_tables(json_t *types);

#endif
