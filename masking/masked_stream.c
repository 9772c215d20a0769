#include "masking/masked_stream.h"

#include "base/err.h"
#include "base/io.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	FULL_BUFFER = 1024,       /* a write of this size is probably a full buffer, which ends anywhere in a line */
	LONGEST_LINE = 256 << 10, /* of a longer line of text, only the end is held back */
	LINE_END_KEPT = 8 << 10,
	CONTEXT_KEPT = 256, /* of the written part of a line, which may have the label of what follows */
};

/* Writes the held text up to the offset `ready`. The end of an unfinished line stays, as context for the next write. */
static int write_ready(int fd, struct held_text *held, size_t ready, enum mask_format format)
{
	const char *newline = memrchr(held->text.data, '\n', ready);
	const size_t line = newline ? (size_t)(newline + 1 - held->text.data) : 0;
	const size_t context = MIN(ready - line, (size_t)CONTEXT_KEPT);
	struct buf part = {0};
	int rc;

	buf_add(&part, held->text.data, ready);
	masking_apply(&part, format);
	rc = write_fully(fd, part.data + held->written, ready - held->written) < 0 ? -1 : 0;
	buf_clear(&part);
	buf_drop(&held->text, ready - context);
	held->written = context;
	return rc;
}

int masked_write(int fd, struct held_text *held, const char *data, size_t n, enum mask_format format)
{
	struct buf *text = &held->text;
	const char *newline = memrchr(data, '\n', n);
	size_t ready = newline ? text->len + (size_t)(newline + 1 - data) : 0;

	buf_add(text, data, n);
	*buf_reserve(text, 1) = 0;
	if (format == MASK_TEXT && text->len - ready > LONGEST_LINE) {
		masking_apply(text, format); /* a secret may cross the cut */
		ready = text->len - LINE_END_KEPT;
	} else if (format == MASK_TEXT && n < FULL_BUFFER && text->len > ready &&
		   !masking_ends_within_value(text->data + ready, text->len - ready)) {
		ready = text->len;
	}
	return ready > held->written && format != MASK_MARKUP ? write_ready(fd, held, ready, format) : 0;
}

int masked_finish(int fd, struct held_text *held, enum mask_format format)
{
	const int rc = held->text.len > held->written ? write_ready(fd, held, held->text.len, format) : 0;

	buf_clear(&held->text);
	held->written = 0;
	return rc;
}

/* ---- streams ---- */

struct stream {
	FILE *file; /* owns `fd`; NULL for a standard descriptor */
	int fd;
	enum mask_format format;
	struct held_text held;
};

static FILE *original_stdout;
static struct stream standard[] = {{.fd = STDOUT_FILENO}, {.fd = STDERR_FILENO}};

static ssize_t stream_write(void *cookie, const char *data, size_t n)
{
	struct stream *s = cookie;

	return masked_write(s->fd, &s->held, data, n, s->format) < 0 ? 0 : (ssize_t)n;
}

static int stream_close(void *cookie)
{
	struct stream *s = cookie;
	const bool lost = masked_finish(s->fd, &s->held, s->format) < 0;
	const bool failed = (s->file && fclose(s->file)) || lost;

	if (s != &standard[0] && s != &standard[1])
		free(s);
	return failed ? EOF : 0;
}

static FILE *stream_open(struct stream *s)
{
	FILE *f = fopencookie(s, "w", (cookie_io_functions_t){.write = stream_write, .close = stream_close});

	if (!f)
		die(125, "out of memory");
	/* glibc uses this member of such a stream only for fileno(), which callers need to examine the terminal. */
	f->_fileno = s->fd;
	ENSURE(fileno(f) == s->fd);
	return f;
}

FILE *masked_fopen(const char *path, const char *mode, enum mask_format format)
{
	const bool is_stdout = !strcmp(path, "-");
	FILE *file = is_stdout ? NULL : fopen(path, mode);
	struct stream *s;

	if (!is_stdout && !file)
		return NULL;
	s = xnew(struct stream);
	*s = (struct stream){.file = file, .fd = file ? fileno(file) : STDOUT_FILENO, .format = format};
	return stream_open(s);
}

static void finish_standard_streams(void)
{
	fflush(NULL);
	for (size_t i = 0; i < ARRAY_LEN(standard); i++)
		masked_finish(standard[i].fd, &standard[i].held, MASK_TEXT);
}

void masked_standard_streams(void)
{
	ENSURE(!original_stdout);
	original_stdout = stdout;
	stdout = stream_open(&standard[0]);
	stderr = stream_open(&standard[1]);
	setvbuf(stdout, NULL, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF, 0);
	setvbuf(stderr, NULL, _IONBF, 0);
	atexit(finish_standard_streams);
}

FILE *unmasked_stdout(void)
{
	return original_stdout ?: stdout;
}
