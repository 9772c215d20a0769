#include "tracer/vfs/log_lines.h"

#include "base/mem.h"
#include "tracer/core/sim.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

#include <limits.h>
#include <string.h>

enum { LINE_BYTES = 4096, SCAN_BYTES = 1 << 20, ESCAPE = 0x1b, DELETE = 0x7f };

/* Logs contain tabs, carriage returns and colour sequences, but no other control characters. */
static bool is_text(const char *data, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		unsigned char c = (unsigned char)data[i];

		if (c == DELETE || (c < ' ' && c != '\n' && c != '\t' && c != '\r' && c != ESCAPE))
			return false;
	}
	return true;
}

/* Reports the finished line and empties it. `path` is looked up for the first line of a write. */
static void report_line(struct sim *s, struct realfile *rf, char path[PATH_MAX])
{
	struct buf *line = &rf->log_line;

	if (line->len && line->data[line->len - 1] == '\r')
		line->len--;
	if (line->len && (*path || vfs_fd_path(s, rf->fd, path) >= 0)) {
		buf_addc(line, 0);
		s->hooks->log_line(s, sim_node_of(s, s->current->thread->proc), path, line->data);
	}
	line->len = 0;
}

void log_lines_wrote(struct sim *s, struct realfile *rf, const char *data, size_t len)
{
	const char *end = data + MIN(len, (size_t)SCAN_BYTES);
	struct buf *line = &rf->log_line;
	char path[PATH_MAX];

	if (!s->current || rf->memfd || !S_ISREG(rf->type) || !is_text(data, (size_t)(end - data))) {
		line->len = 0;
		return;
	}
	path[0] = 0;
	while (data < end) {
		const char *newline = memchr(data, '\n', (size_t)(end - data));
		size_t piece = (size_t)((newline ? newline : end) - data);

		buf_add(line, data, MIN(piece, LINE_BYTES - line->len));
		if (newline)
			report_line(s, rf, path);
		data += piece + (newline != NULL);
	}
	if (len > SCAN_BYTES)
		line->len = 0;
}
