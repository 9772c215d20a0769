#include "tracer/fault/call_place.h"

#include "base/array.h"
#include "base/parse/line_template.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/vfs/realfile.h"

#include <ctype.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>

enum { SORTS_MAX = 512 };

struct call_sort {
	const struct node *node;
	long nr;
	char pattern[NAME_PATTERN_MAX];
	const char *peer;
	struct buf subjects; /* fault_call_subjects() of the latest such syscall */
	int64_t last_ns;
};

void name_pattern(char out[NAME_PATTERN_MAX], const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash && slash[1] ? slash + 1 : path;
	size_t len = 0;

	while (*name && len < NAME_PATTERN_MAX - sizeof "[0-9]*") {
		size_t n = 0;
		char word[NAME_PATTERN_MAX], shape[NAME_PATTERN_MAX];

		while (isalnum((unsigned char)name[n]) && n < sizeof word - 1)
			n++;
		if (!n) {
			out[len++] = strchr("._-", *name) ? *name : '?';
			name++;
			continue;
		}
		memcpy(word, name, n);
		word[n] = 0;
		line_template(shape, MIN(sizeof shape, NAME_PATTERN_MAX - sizeof "[0-9]*" - len + 1), word);
		if (!strcmp(shape, word)) {
			len = (size_t)(stpcpy(out + len, word) - out);
		} else {
			shape[strlen(shape) - 1] = 0;
			len = (size_t)(stpcpy(stpcpy(out + len,
						     !len && isdigit((unsigned char)*word) ? "[0-9]" : shape),
					      "*") -
				       out);
		}
		name += n;
	}
	if (*name)
		out[len++] = '*';
	out[len] = 0;
}

bool call_changes_files(struct call *c)
{
	const char *args = c->row->args;
	struct file *f = sysarg_next(&args) == ARG_FD ? call_file(c, c->arg[0]) : NULL;

	if (c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2))
		return c->arg[c->row->flags & SYSF_OPEN_ARG1 ? 1 : 2] & (O_CREAT | O_TRUNC);
	return !f || realfile_of(f);
}

/*
 * Returns a time about halfway between the two, and later than last_ns. It is rounded to about two significant digits
 * of their distance, so that it is short in a plan.
 */
static int64_t halfway(int64_t last_ns, int64_t now_ns)
{
	int64_t unit = 1;

	while (unit * 40 <= now_ns - last_ns)
		unit *= 10;
	return MAX((now_ns - (now_ns - last_ns) / 2) / unit * unit, last_ns + 1);
}

void call_place_note(struct call_history *h, struct call *c, struct call_place *out)
{
	const struct node *node = sim_node_of(c->sim, c->proc);
	const struct node *peer;
	const int64_t now_ns = sim_elapsed_ns(c->sim);
	int64_t last_ns = h->is_full ? now_ns - 1 : h->from_ns;
	struct call_sort *own = NULL;
	char path[2 * PATH_MAX];

	*out = (struct call_place){0};
	if (fault_any_path(c, path, sizeof path))
		name_pattern(out->pattern, path);
	else if ((peer = fault_call_peer(c)))
		out->peer = peer->name;
	/* Find the time of the node's last syscall that the same trigger would match. */
	for (struct call_sort *sort = h->v; h->n && sort < h->v + h->n; sort++) {
		if (sort->node != node || sort->nr != c->nr)
			continue;
		if (sort->peer == out->peer && !strcmp(sort->pattern, out->pattern))
			own = sort;
		if (sort == own || fault_subjects_fit(sort->subjects.data, sort->subjects.len,
						      *out->pattern ? out->pattern : NULL, out->peer))
			last_ns = MAX(last_ns, sort->last_ns);
	}
	out->since_ns = MIN(halfway(last_ns, now_ns), now_ns);
	out->is_first_now = last_ns < now_ns && !h->is_full;
	/* Record this syscall. */
	h->is_full |= !own && h->n == SORTS_MAX;
	if (h->is_full)
		return;
	if (!own) {
		ARRAY_APPEND(h->v, h->n, ((struct call_sort){.node = node, .nr = c->nr, .peer = out->peer}));
		own = &h->v[h->n - 1];
		memcpy(own->pattern, out->pattern, sizeof own->pattern);
	}
	own->last_ns = now_ns;
	buf_reset(&own->subjects);
	fault_call_subjects(c, &own->subjects);
}
