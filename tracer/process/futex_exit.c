#include "tracer/process/futex_exit.h"

#include "tracer/core/gmem.h"
#include "tracer/core/maps_index.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/alias.h"

#include <errno.h>
#include <linux/futex.h>
#include <sys/sysmacros.h>

/* Shared futexes in private memory have keys of their own: a private waiter is not woken by a shared wake. */
#define KEY_SHARED_FLAG (1ull << 62)

struct futex_key futex_key_of(struct task *t, uint64_t addr, bool shared)
{
	struct futex_key key = {FUTEX_KEY_PRIVATE | t->thread->proc->mm->id, addr};
	struct mapping m;

	if (!shared)
		return key;
	if (t->thread->proc->mm->has_shared && maps_find(t, addr, addr + 1, &m) && m.perm[3] == 's')
		return (struct futex_key){inodes_key(makedev(m.major, m.minor), m.ino) & ~(FUTEX_KEY_PRIVATE | KEY_SHARED_FLAG),
					  m.off + (addr - m.lo)};
	key.a |= KEY_SHARED_FLAG;
	return key;
}

/* Hands the lock to its first waiter. 0 or -EFAULT. */
int futex_pi_hand_over(struct kern *k, struct futex_key key, struct futex_waiter *w, uint32_t flags)
{
	struct thread *next = w->thread;
	/* FUTEX_WAITERS stays: the new owner must come to the kernel to unlock (wake_futex_pi()). */
	uint32_t word = FUTEX_WAITERS | flags | (uint32_t)next->tid;

	if (gm_write(thread_task(next)->tid, w->addr, &word, sizeof word))
		return -EFAULT;
	futex_wake_one(k, w);
	futex_pi_set_owner(k, key, next);
	return 0;
}

/* ---- the end of a thread ---- */

/* handle_futex_death(). False: the memory cannot be read, or the entry makes no sense. */
static bool abandon_lock(struct sim *s, struct task *t, uint64_t addr, bool pi, bool pending)
{
	uint32_t word;

	if ((addr & 3) || gm_read(t->tid, &word, addr, sizeof word))
		return false;
	/* It had unlocked and died before waking the next one. */
	if (pending && !pi && !(word & FUTEX_TID_MASK)) {
		futex_wake(&s->kern, futex_key_of(t, addr, true), 1, FUTEX_ANY);
		return true;
	}
	if ((word & FUTEX_TID_MASK) != (uint32_t)t->thread->tid)
		return true;
	word = (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
	if (gm_write(t->tid, addr, &word, sizeof word))
		return false;
	if (!pi && (word & FUTEX_WAITERS))
		futex_wake(&s->kern, futex_key_of(t, addr, true), 1, FUTEX_ANY);
	return true;
}

/* exit_robust_list(). The low bit of a pointer says that the lock has priority inheritance. */
static void walk_robust_list(struct sim *s, struct task *t)
{
	struct {
		uint64_t next;
		int64_t offset;
		uint64_t pending;
	} head;
	uint64_t at = t->thread->robust_head, entry;

	if (!at || gm_read(t->tid, &head, at, sizeof head))
		return;
	entry = head.next;
	for (unsigned n = 0; n < ROBUST_LIST_LIMIT && (entry & ~1ull) != at; n++) {
		uint64_t lock = entry & ~1ull, next = 0;
		bool readable = !gm_read(t->tid, &next, lock, sizeof next);
		if (lock != (head.pending & ~1ull) && !abandon_lock(s, t, lock + (uint64_t)head.offset, entry & 1, false))
			return;
		if (!readable)
			break;
		entry = next;
	}
	if (head.pending & ~1ull)
		abandon_lock(s, t, (head.pending & ~1ull) + (uint64_t)head.offset, head.pending & 1, true);
}

/* exit_pi_state_list(): locks with waiters go to these, marked. */
static void hand_over_pi_locks(struct sim *s, struct thread *th)
{
	struct futex_key key;

	while (futex_pi_owned(&s->kern, th, &key)) {
		unsigned n;
		struct futex_waiter *w = futex_pi_first(&s->kern, key, &n);
		futex_pi_set_owner(&s->kern, key, NULL);
		if (w)
			futex_pi_hand_over(&s->kern, key, w, FUTEX_OWNER_DIED);
	}
}

/* mm_release(): nobody is told when the address space goes with the thread. */
static void clear_tid(struct sim *s, struct task *t)
{
	struct thread *th = t->thread;
	uint64_t addr = th->clear_tid_addr;
	const uint32_t zero = 0;

	th->clear_tid_addr = 0;
	if (!addr || (th->proc->nthreads == 1 && th->proc->mm->refs == 1))
		return;
	gm_write(t->tid, addr, &zero, sizeof zero);
	futex_wake(&s->kern, futex_key_of(t, addr, true), 1, FUTEX_ANY);
}

void futex_before_exec(struct sim *s, const struct proc *p)
{
	list_each(th, &p->threads, struct thread, in_proc)
		if (p->mm->has_shared)
			walk_robust_list(s, thread_task(th));
}

void futex_thread_exit(struct sim *s, struct task *t)
{
	futex_finish(&s->kern, t->thread);
	walk_robust_list(s, t);
	t->thread->robust_head = 0;
	hand_over_pi_locks(s, t->thread);
	clear_tid(s, t);
}
