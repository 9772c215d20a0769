/* Registers, queues, stacks, counters and mutexes as a user would write them: the checker knows only steps. */
#ifndef TESTS_UNIT_OWN_MODEL_H
#define TESTS_UNIT_OWN_MODEL_H

#include "checker/model/user.h"

#include "base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct own {
	int value, n;
	int item[];
};

static size_t own_size(const struct own *s)
{
	return sizeof *s + (size_t)s->n * sizeof *s->item;
}

static struct own *own_new(int value, const int *item, int n)
{
	struct own *s = xmalloc(sizeof *s + (size_t)(n + 1) * sizeof *item);

	*s = (struct own){value, n};
	for (int i = 0; i < n; i++)
		s->item[i] = item[i];
	return s;
}

static void *own_init(const char *initial)
{
	(void)initial;
	return own_new(0, NULL, 0);
}

/* "v7" and 7 are 7, true is 1; nothing is 0. */
static int own_number(const char *json)
{
	return *json == 't' ? 1 : atoi(json + strspn(json, "[\"v"));
}

static void *own_step(void *state, const struct simrun_op *op)
{
	struct own *s = state;
	int in = own_number(op->input), value = s->value, result = value, first = 0, n = s->n;

	if (!strcmp(op->f, "enqueue") || !strcmp(op->f, "push")) {
		s = own_new(0, s->item, n);
		s->item[s->n++] = in;
		return s;
	}
	if (!strcmp(op->f, "put") || !strcmp(op->f, "add"))
		return own_new(*op->f == 'a' ? value + in : in, NULL, 0);
	if (!strcmp(op->f, "cas")) {
		result = value == in;
		value = result ? own_number(strchr(op->input, ',') + 1) : value;
	} else if (!strcmp(op->f, "acquire") || !strcmp(op->f, "release")) {
		value = *op->f == 'a';
		result = value != s->value;
	} else if (n) {
		first = *op->f == 'd';
		result = s->item[first ? 0 : n - 1];
		n--;
	}
	return op->output && own_number(op->output) != result ? NULL : own_new(value, s->item + first, n);
}

static bool own_equal(const void *a, const void *b)
{
	return own_size(a) == own_size(b) && !memcmp(a, b, own_size(a));
}

static uint64_t own_hash(const void *s)
{
	return hash_bytes(s, own_size(s), 0);
}

static void own_print(const void *state, char *text, size_t n)
{
	const struct own *s = state;

	if (s->n)
		snprintf(text, n, "%d elements from v%d to v%d", s->n, s->item[0], s->item[s->n - 1]);
	else
		snprintf(text, n, "%d", s->value);
}

static const struct simrun_model own_model = {
	.abi = SIMRUN_MODEL_ABI, .name = "own", .init = own_init, .step = own_step, .equal = own_equal, .hash = own_hash, .print = own_print,
	.release = free,
	.operations = (const char *const[]){"acquire", "add", "cas", "dequeue", "enqueue", "get", "pop", "push", "put", "read", "release", NULL}};

#endif
