#include "run/edges_seen.h"

#include "base/array.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static unsigned value(char digit)
{
	return (unsigned)(digit <= '9' ? digit - '0' : digit - 'a' + 10);
}

/* One line, which is a string of its own. */
static void add_line(struct edges_seen *e, char *line)
{
	char *passed, *file;
	uint32_t n = (uint32_t)strtoul(line, &passed, 10);

	if (*passed++ != ' ' || !(file = strchr(passed, ' ')))
		return;
	*file++ = 0;
	for (size_t i = 0; i < e->n; i++) {
		struct edges_of *of = &e->v[i];
		if (of->n != n || strcmp(of->file, file))
			continue;
		for (size_t k = 0; of->passed[k] && passed[k]; k++)
			of->passed[k] = "0123456789abcdef"[value(of->passed[k]) | value(passed[k])];
		return;
	}
	ARRAY_APPEND(e->v, e->n, (struct edges_of){.file = xstrdup(file), .n = n, .passed = xstrdup(passed)});
}

void edges_seen_add(struct edges_seen *e, const struct buf *run)
{
	for (size_t at = 0; at < run->len;) {
		const char *line = run->data + at, *end = memchr(line, '\n', run->len - at);
		size_t n = end ? (size_t)(end - line) : run->len - at;
		char *copy = xstrndup(line, n);
		add_line(e, copy);
		free(copy);
		at += n + 1;
	}
}

void edges_seen_count(const struct edges_seen *e, uint64_t *passed, uint64_t *known)
{
	*passed = *known = 0;
	for (size_t i = 0; i < e->n; i++) {
		*known += e->v[i].n;
		for (const char *d = e->v[i].passed; *d; d++)
			*passed += (uint64_t)__builtin_popcount(value(*d));
	}
}

void edges_seen_clear(struct edges_seen *e)
{
	for (size_t i = 0; i < e->n; i++) {
		free(e->v[i].file);
		free(e->v[i].passed);
	}
	free(e->v);
	*e = (struct edges_seen){0};
}

void edges_seen_text(const struct edges_seen *e, struct buf *out)
{
	uint64_t passed, known;

	edges_seen_count(e, &passed, &known);
	if (known)
		buf_addf(out, "edges: %" PRIu64 " of %" PRIu64 " seen\n", passed, known);
}

json_t *edges_seen_json(const struct buf *run)
{
	struct edges_seen e = {0};
	uint64_t passed, known;

	edges_seen_add(&e, run);
	edges_seen_count(&e, &passed, &known);
	edges_seen_clear(&e);
	return json_pack("{s:I, s:I}", "seen", (json_int_t)passed, "known", (json_int_t)known);
}
