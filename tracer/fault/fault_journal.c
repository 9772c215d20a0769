#include "tracer/fault/fault_journal.h"

#include "kernel/abi/syscalls.h"
#include "base/array.h"
#include "base/mem.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/ops.h"
#include "tracer/process/auto_node.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { JOURNAL_BYTES_MAX = 16 << 20 };

/*
 * The state of the run that decides whether a syscall or line counts for a trigger. The struct is hashed, so it must
 * have no padding.
 */
struct context {
	struct fault_origin origin;
	const char *forbidden; /* fault_forbidden() */
};

/* Counts the syscalls that every trigger treats alike: those with the same context, number, and paths or peer. */
struct call_class {
	struct context context;
	long nr;
	bool waits;    /* the syscall waits for the disk */
	bool is_dsync; /* it is a synchronous write */
	uint64_t count;
	size_t size;
	char subjects[]; /* fault_call_subjects() */
};

struct text {
	struct context context;
	bool is_event;
	const char *path; /* in `text`, or NULL */
	char text[];
};

struct fault_journal {
	struct map classes;
	struct text **texts; /* in order */
	size_t ntexts;
	size_t class_bytes, text_bytes;
	struct buf subjects;
	bool wanted_log_lines;
};

void fault_journal_begin(struct sim *s)
{
	if (!s->faults)
		return;
	s->faults->journal = xnew(struct fault_journal);
	s->faults->journal->wanted_log_lines = s->wants_log_lines;
	s->wants_log_lines = true;
}

/*
 * Stops recording syscalls, lines and events for later changes of the plan. It does not free the record, because its
 * memory is shared with the snapshots, and freeing would copy the pages.
 */
void fault_journal_end(struct sim *s)
{
	struct faults *fs = s->faults;

	if (!fs || !fs->journal)
		return;
	s->wants_log_lines = fs->journal->wanted_log_lines || fs->npatterns;
	fs->journal = NULL;
}

static struct context context_of(const struct faults *fs, const struct node *n)
{
	return (struct context){{n, true, auto_node_may_be_spared(n)}, fault_forbidden(fs)};
}

void fault_journal_call(struct faults *fs, struct call *c)
{
	struct fault_journal *j = fs->journal;
	const struct context context = context_of(fs, sim_node_of(fs->s, c->proc));
	struct call_class *cls;
	uint64_t key;
	bool waits, is_dsync;

	if (!c->row || j->class_bytes > JOURNAL_BYTES_MAX)
		return;
	buf_reset(&j->subjects);
	fault_call_subjects(c, &j->subjects);
	waits = waits_for_disk(c);
	is_dsync = writes_synchronously(c);
	key = XXH3_64bits_withSeed(&context, sizeof context, (uint64_t)c->nr << 2 | is_dsync << 1 | waits);
	key = XXH3_64bits_withSeed(j->subjects.data, j->subjects.len, key);
	cls = map_get(&j->classes, key);
	if (!cls) {
		cls = xmalloc(sizeof *cls + j->subjects.len);
		*cls = (struct call_class){
			.context = context, .nr = c->nr, .waits = waits, .is_dsync = is_dsync, .size = j->subjects.len};
		if (cls->size)
			memcpy(cls->subjects, j->subjects.data, cls->size);
		map_put(&j->classes, key, cls);
		j->class_bytes += sizeof *cls + cls->size;
	}
	cls->count++;
}

void fault_journal_text(struct faults *fs, const struct node *n, const char *path, const char *text, bool is_event)
{
	struct fault_journal *j = fs->journal;
	const size_t text_size = strlen(text) + 1, path_size = path ? strlen(path) + 1 : 0;
	struct text *t;

	if (j->text_bytes > JOURNAL_BYTES_MAX)
		return;
	t = xmalloc(sizeof *t + text_size + path_size);
	*t = (struct text){.context = context_of(fs, n), .is_event = is_event};
	memcpy(t->text, text, text_size);
	if (path)
		t->path = memcpy(t->text + text_size, path, path_size);
	ARRAY_APPEND(j->texts, j->ntexts, t);
	j->text_bytes += sizeof *t + text_size + path_size;
}

/* ---- counting ---- */

static bool is_forbidden(const struct fault *f, const struct context *c)
{
	return c->forbidden && !(f->spec.kind->flags & KIND_NO_FAULT);
}

static enum fault_match match_call(const struct faults *fs, const struct fault *f, const struct call_class *cls)
{
	const bool is_about = callset_has(&f->spec.set, cls->nr) || (cls->waits && fault_slows_disk(fs, f)) ||
			      (cls->is_dsync && fault_fails_dsync(fs, &f->spec));
	enum fault_match m;

	if (!is_about || is_forbidden(f, &cls->context) ||
	    !fault_subjects_fit(cls->subjects, cls->size, f->spec.path, f->spec.peer))
		return FAULT_MISSES;
	m = fault_match_caller(fs, f, &cls->context.origin);
	/* A kind with a `concerns` function inspects the syscall's arguments, which the journal does not have. */
	return m == FAULT_MATCHES && fault_ops_of(f->spec.kind)->concerns ? FAULT_UNKNOWN : m;
}

static bool count_calls(const struct faults *fs, struct fault *f)
{
	const struct fault_journal *j = fs->journal;

	map_each(&j->classes, i) {
		const struct call_class *cls = j->classes.vals[i];
		const enum fault_match m = match_call(fs, f, cls);

		if (m == FAULT_UNKNOWN)
			return false;
		f->seen += m == FAULT_MATCHES ? cls->count : 0;
	}
	return j->class_bytes <= JOURNAL_BYTES_MAX;
}

static bool count_texts(const struct faults *fs, struct fault *f)
{
	struct text *const *texts = fs->journal->texts;

	for (size_t i = 0; i < fs->journal->ntexts; i++) {
		const struct context *c = &texts[i]->context;
		const enum fault_match m =
			fault_match_text(fs, f, &c->origin, texts[i]->path, texts[i]->text, texts[i]->is_event);

		if (m == FAULT_UNKNOWN)
			return false;
		if (m == FAULT_MATCHES && !f->cues)
			f->suppressed = is_forbidden(f, c) ? c->forbidden : NULL;
		f->cues += m == FAULT_MATCHES && !is_forbidden(f, c);
	}
	return fault_journal_has_all_lines(fs);
}

bool fault_journal_count(const struct faults *fs, struct fault *f)
{
	if (f->spec.trigger.since_ns) /* the journal has no times */
		return f->spec.trigger.since_ns > sim_elapsed_ns(fs->s);
	if (fault_spec_by_call(&f->spec))
		return count_calls(fs, f);
	if (f->spec.trigger.type == TRIGGER_DATA)
		return fault_count_messages(fs, f);
	return (f->spec.trigger.type != TRIGGER_EVENT && f->spec.trigger.type != TRIGGER_OUTPUT) || count_texts(fs, f);
}

bool fault_journal_has_all_lines(const struct faults *fs)
{
	return fs->journal->text_bytes <= JOURNAL_BYTES_MAX;
}

void fault_journal_show_lines(struct faults *fs)
{
	struct text *const *texts = fs->journal->texts;

	for (size_t i = 0; i < fs->journal->ntexts; i++)
		if (!texts[i]->is_event)
			fault_note_line(fs, texts[i]->context.origin.node, texts[i]->text);
}
