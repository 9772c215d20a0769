#include "run/observed.h"

#include "base/parse/line_template.h"

#include <string.h>

static void add_array(struct buf *out, const void *array, size_t bytes)
{
	if (bytes)
		buf_add(out, array, bytes);
}

void observed_pack(struct buf *out, const struct observed *o)
{
	buf_add(out, &o->run, sizeof o->run);
	add_array(out, o->node, o->run.nnodes * sizeof *o->node);
	add_array(out, o->cls, o->run.nclasses * sizeof *o->cls);
	add_array(out, o->messages.data, o->run.message_bytes);
}

void observed_view(const struct buf *in, struct observed *o)
{
	*o = (struct observed){0};
	if (in->len < sizeof o->run)
		return;
	memcpy(&o->run, in->data, sizeof o->run);
	o->node = (struct observed_node *)(in->data + sizeof o->run);
	o->cls = (struct event_class *)(o->node + o->run.nnodes);
	o->messages = (struct buf){.data = (char *)(o->cls + o->run.nclasses), .len = o->run.message_bytes};
	if (o->messages.data + o->messages.len != in->data + in->len)
		*o = (struct observed){0};
}

int64_t observed_fault_end(const struct observed_summary *run, int64_t after_ns)
{
	for (unsigned i = 0; i < OBSERVED_FAULT_ENDS; i++)
		if (run->fault_end_ns[i] > after_ns)
			return run->fault_end_ns[i];
	return INT64_MAX;
}

uint64_t mix_template(uint64_t hash, const char *text, unsigned words)
{
	while (words--)
		for (size_t n = template_word(&text); n; n--)
			hash = mix_word(hash, (unsigned char)*text++);
	return hash;
}
