/*
 * Makes the record of a run's inputs from its access log. It inspects a fresh sandbox rather than the host, because
 * guests see other owners, devices and entries than the host has.
 */
#ifndef TRACER_MIRROR_INVENTORY_H
#define TRACER_MIRROR_INVENTORY_H

#include "base/err.h"

struct sim;

/* Enters the sandbox of s->cfg, resolves cfg->inventory_of and fills s->res->inputs. */
int inventory_take(struct sim *s, struct err *e);

#endif
