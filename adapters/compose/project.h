/* Reads a Compose project in its canonical form, the output of `docker compose config --format json`. */
#ifndef COMPOSE_PROJECT_H
#define COMPOSE_PROJECT_H

#include "base/buf.h"
#include "base/err.h"
#include "base/strvec.h"

#include <jansson.h>

/*
 * A single file with JSON is taken to be that output, unless something in it is unresolved. In the result, "$$" has
 * become "$". Warnings are appended to `warnings`. NULL with *e.
 */
json_t *compose_project_load(const struct strvec *files, struct buf *warnings, struct err *e);

#endif
