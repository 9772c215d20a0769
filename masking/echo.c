#include "masking/echo.h"

#include "base/io.h"
#include "base/mem.h"

#include <unistd.h>

enum { HELD_MAX = 8 << 20 };

/* FNV-1a, which does not depend on how the bytes are divided into writes. */
static void add(struct echoed *to, const char *data, size_t n)
{
	for (size_t i = 0; i < n && to->bytes + i < HELD_MAX; i++)
		to->hash = (to->hash ^ (unsigned char)data[i]) * UINT64_C(0x100000001b3);
	to->bytes += n;
}

static void show(struct echo *e, const char *data, size_t n)
{
	masked_write(e->fd, &e->unfinished, data, n, MASK_TEXT); /* a reader that went away must not end the run */
	add(&e->shown, data, n);
}

static void stop_comparing(struct echo *e)
{
	static const char notice[] = "simrun: the run started again with a later date, because it met a newer file, "
				     "with a copy of a mapped file, or after a check for a spinning thread; "
				     "its output follows from the beginning\n";
	struct echoed same = {0};

	add(&same, e->held.data, MIN(e->held.len, e->shown.bytes));
	if (same.bytes != e->shown.bytes || same.hash != e->shown.hash) {
		write_fully(STDERR_FILENO, notice, sizeof notice - 1);
		e->shown = (struct echoed){0};
	}
	e->comparing = false;
	if (e->held.len)
		show(e, e->held.data + e->shown.bytes, e->held.len - e->shown.bytes);
	buf_clear(&e->held);
}

void echo_init(struct echo *e, int fd, struct echoed earlier)
{
	*e = (struct echo){.fd = fd, .shown = earlier, .comparing = fd >= 0 && earlier.bytes};
}

void echo_write(struct echo *e, const void *data, size_t n)
{
	if (e->fd < 0)
		return;
	if (!e->comparing) {
		show(e, data, n);
		return;
	}
	buf_add(&e->held, data, n);
	if (e->held.len >= MIN(e->shown.bytes, (uint64_t)HELD_MAX))
		stop_comparing(e);
}

void echo_finish(struct echo *e, bool shows_all)
{
	if (e->fd >= 0 && e->comparing && shows_all)
		stop_comparing(e);
	masked_finish(e->fd, &e->unfinished, MASK_TEXT);
}
