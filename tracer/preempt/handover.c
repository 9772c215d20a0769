#include "tracer/preempt/handover.h"

#include "base/mem.h"
#include "tracer/core/gmem.h"

enum {
	VALUE = 0xff,
	SEEN = 1 << 8,
	READ = 1 << 9,
	VARIES = 1 << 10,  /* within the period */
	CHANGED = 1 << 11, /* during the wait; VALUE is the new one */
	OPERAND_MAX = 1024,
};

static void note_byte(struct spin_bytes *b, uint64_t address, unsigned value, bool reads)
{
	uintptr_t byte = (uintptr_t)map_get(&b->at, address);

	if (!byte)
		byte = SEEN | value;
	map_put(&b->at, address, (void *)(byte | (reads ? READ : 0) | ((byte & VALUE) != value ? VARIES : 0)));
}

void handover_note(struct spin_bytes *b, pid_t tid, const struct insn *i, const struct user_regs_struct *r)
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

static bool is_awaited(uintptr_t byte)
{
	return (byte & (READ | VARIES)) == READ;
}

void handover_wait_ends(struct spin_bytes *b, pid_t tid)
{
	map_each(&b->at, i) {
		const uintptr_t byte = (uintptr_t)b->at.vals[i];
		unsigned char value;

		if (is_awaited(byte) && !gm_read(tid, &value, b->at.keys[i], 1) && value != (byte & VALUE))
			b->at.vals[i] = (void *)(uintptr_t)(CHANGED | value);
	}
}

bool handover_between(const struct spin_bytes *last, const struct spin_bytes *now)
{
	map_each(&last->at, i) {
		const uintptr_t was = (uintptr_t)last->at.vals[i], is = (uintptr_t)map_get(&now->at, last->at.keys[i]);

		if ((was & CHANGED) && is_awaited(is) && (is & VALUE) != (was & VALUE))
			return true;
	}
	return false;
}
