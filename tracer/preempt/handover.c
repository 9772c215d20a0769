#include "tracer/preempt/handover.h"

#include "base/mem.h"
#include "tracer/core/gmem.h"

enum { OPERAND_MAX = 1024 };

union byte {
	void *in_map;
	struct {
		unsigned char least, most; /* of its values in the loop's period */
		unsigned char value;       /* at the start of the wait, and then at its end */
		bool seen, read;
		bool changed; /* during the wait */
	};
};

static void note_byte(struct spin_bytes *b, uint64_t address, unsigned char value, bool reads)
{
	union byte x = {map_get(&b->at, address)};

	x.least = x.seen ? MIN(x.least, value) : value;
	x.most = MAX(x.most, value);
	x.value = value;
	x.seen = true;
	x.read |= reads;
	map_put(&b->at, address, x.in_map);
}

void handover_note(struct spin_bytes *b, pid_t tid, const struct insn *i, const struct regs *r)
{
	for (const ZydisDecodedOperand *o = i->op; o < i->op + i->ins.operand_count; o++) {
		const unsigned size = MIN(o->size / 8u, (unsigned)OPERAND_MAX);
		unsigned char value[OPERAND_MAX];
		uint64_t address;

		if (o->type != ZYDIS_OPERAND_TYPE_MEMORY || !o->actions || !insn_address(i, o, r, &address) ||
		    gm_read(tid, value, address, size))
			continue;
		for (unsigned k = 0; k < size; k++)
			note_byte(b, address + k, value[k], o->actions & ZYDIS_OPERAND_ACTION_MASK_READ);
	}
}

void handover_wait_begins(struct spin_bytes *b, pid_t tid)
{
	map_each(&b->at, i) {
		union byte x = {b->at.vals[i]};

		if (x.read && x.least != x.most && !gm_read(tid, &x.value, b->at.keys[i], 1))
			b->at.vals[i] = x.in_map;
	}
}

void handover_wait_ends(struct spin_bytes *b, pid_t tid)
{
	map_each(&b->at, i) {
		union byte x = {b->at.vals[i]};
		const unsigned char before = x.value;

		x.changed = x.read && !gm_read(tid, &x.value, b->at.keys[i], 1) && x.value != before;
		b->at.vals[i] = x.in_map;
	}
}

/* A loop may itself change a byte and restore it, as on a semaphore. Then the same values show that the thread has
 * taken it. */
static bool is_taken(union byte was, union byte is)
{
	if (!was.changed || !is.read)
		return false;
	return is.least == is.most ? is.least != was.value : is.least == was.least && is.most == was.most;
}

bool handover_between(const struct spin_bytes *last, const struct spin_bytes *now)
{
	map_each(&last->at, i)
		if (is_taken((union byte){last->at.vals[i]}, (union byte){map_get(&now->at, last->at.keys[i])}))
			return true;
	return false;
}
