#include "tracer/fault/survey.h"

#include "base/mem.h"
#include "fsfaults/crash_parts.h"
#include "kernel/node.h"
#include "tracer/disk/disk_int.h"
#include "run/config/fault_match.h"
#include "tracer/process/node.h"
#include "tracer/vfs/realfile.h"
#include "tracer/core/sim.h"
#include "kernel/abi/syscalls.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>

static unsigned pending_of(const struct disks *d, const struct node *n)
{
	unsigned count = 0;

	list_each(op, &d->disk.ops, struct disk_op, in_all)
		count += op->owner == n->index;
	return count;
}

/* The point right before its present call, or, when it has no other, after it. */
static void add_point(struct sim *s, const struct node *n, bool any, bool after)
{
	const struct nodehost *h = node_host(n);
	bool more;
	uint64_t states = disk_count_states(&s->disks->disk, n->index, s->cfg->survey, &more);

	buf_addf(&s->res->survey, "%s call=%s%s,when=%" PRIu64 "%s %" PRIu64 " %d %" PRId64 " %s", n->name, any ? "%any" : "%disk",
		 h->survey.stores ? ",stores=by-call" : "", any ? h->survey.calls : h->survey.disk_calls, after ? ",after" : "",
		 states, more, h->survey.last_ns, h->survey.last);
}

/* Others learn something of it. */
static bool tells(struct call *c)
{
	const char *name = c->row->name;
	const struct file *f = strstr(name, "write") || !strncmp(name, "send", 4) ? call_file(c, c->arg[0]) : NULL;

	return f && !realfile_io(f) && strcmp(f->ops->kind, "eventfd") != 0;
}

/* It changes files, or a store has: where its disk is not as it was at the last point; any other: where something was told since. */
static bool is_point(struct sim *s, const struct node *n, bool of_disk, bool stores)
{
	const struct nodehost *h = node_host(n);

	if ((of_disk || stores) && (h->survey.disk_calls <= 1 || h->survey.state != h->survey.listed))
		return true;
	return h->survey.told && !h->survey.told_listed && pending_of(s->disks, n);
}

void survey_call(struct call *c, bool of_disk, bool stores)
{
	struct sim *s = c->sim;
	struct node *n = sim_node_of(s, c->proc);
	struct nodehost *h = node_host(n);
	uint64_t state = s->disks->disk.changes[n->index % DISK_CHANGES];
	char path[PATH_MAX];

	if (!n->index)
		return;
	h->survey.calls++;
	h->survey.disk_calls += of_disk;
	h->survey.last_ns = sim_elapsed_ns(s);
	h->survey.last = c->row->name;
	h->survey.last_of_disk = of_disk;
	h->survey.stores = stores;
	if (state != h->survey.state)
		h->survey.told = h->survey.told_listed = false;
	h->survey.state = state;
	if (is_point(s, n, of_disk, stores)) {
		disk_expire(&s->disks->disk, s->kern.clock.now_ns); /* as a loss of power will */
		h->survey.listed = h->survey.state = s->disks->disk.changes[n->index % DISK_CHANGES];
		h->survey.told_listed = h->survey.told;
		add_point(s, n, stores || !of_disk, false);
		if (fault_any_path(c, path, sizeof path))
			buf_addf(&s->res->survey, "(%s)", path);
		buf_addc(&s->res->survey, '\n');
	}
	h->survey.told |= tells(c);
}

void survey_end(struct sim *s)
{
	for (unsigned i = 1; i < s->nnodes; i++) {
		const struct nodehost *h = node_host(s->nodes[i]);
		if (!h->survey.calls || !pending_of(s->disks, s->nodes[i]) ||
		    s->disks->disk.changes[i % DISK_CHANGES] == h->survey.listed)
			continue;
		add_point(s, s->nodes[i], true, h->survey.last_of_disk);
		buf_adds(&s->res->survey, " (its last)\n");
	}
}
