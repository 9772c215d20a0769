#include "report/page/page_find.h"

#include "base/mem.h"
#include "base/whole_file.h"
#include "masking/masking.h"
#include "report/render/markup.h"
#include "store/rundir/pages.h"

#include <string.h>
#include <unistd.h>

#define FIND_TEXT_NAME "find.txt"

enum { FIND_TEXT_MAX = 16 << 20 };

/* These are in run_page.html. Guests' text cannot imitate them, because a page escapes each '<' of it. */
static const char begin_mark[] = "<pre id=\"find-text\">", end_mark[] = "</pre>";

/* Returns the text between the marks and sets *n, or returns NULL if the page has no such part or it holds markup. */
static const char *part_of(const struct buf *page, size_t *n)
{
	const char *mark = page->len ? memmem(page->data, page->len, begin_mark, strlen(begin_mark)) : nullptr;
	const char *text = mark ? mark + strlen(begin_mark) : nullptr;

	if (!text)
		return nullptr;
	*n = strcspn(text, "<");
	return strncmp(text + *n, end_mark, strlen(end_mark)) ? nullptr : text;
}

/* Reads the stored text, and returns whether there is any. A run directory may come from elsewhere, so no link is
 * followed. */
static bool read_text(int dir, struct buf *out)
{
	const int fd = openat(dir, FIND_TEXT_NAME, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	const bool has_text = fd >= 0 && !whole_file_read_fd(fd, out, FIND_TEXT_MAX) && out->len;

	if (fd >= 0)
		close(fd);
	return has_text;
}

bool page_find_insert(int dir, struct buf *page)
{
	size_t old_n;
	const char *old = part_of(page, &old_n);
	struct buf text = {}, changed = {};
	const bool has_text = old && read_text(dir, &text);

	if (has_text) {
		masking_apply(&text, MASK_TEXT);
		buf_add(&changed, page->data, (size_t)(old - page->data));
		markup_add(&changed, text.data, text.len);
		buf_add(&changed, old + old_n, page->len - old_n - (size_t)(old - page->data));
		buf_clear(page);
		*page = changed;
	}
	buf_clear(&text);
	return has_text;
}

/* Appends one line of a find to the text, with its label on a row of its own. The page's log has the timeline. */
static void add_line(void *text, const struct find_line *line, const char *label)
{
	const enum line_role role = line->role;

	if (role == ROLE_SOURCE || (role >= ROLE_STACKS && role <= ROLE_TRAFFIC) || role >= ROLE_PAGE)
		return;
	if (label)
		buf_addf(text, "%s\n", label);
	buf_addf(text, "%s%s\n", line->is_deep ? "    " : "  ", line->text);
}

void page_find_write(const char *dir, const struct find_lines *lines)
{
	const int fd = dir ? open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	struct buf text = {}, page = {};

	if (fd < 0)
		return;
	find_lines_each(lines, add_line, &text);
	masking_apply(&text, MASK_TEXT);
	/* The page is not built anew. That is slow for a long run, and would lose the output of a run without a trace.
	 */
	if (text.len && !whole_file_replace(fd, FIND_TEXT_NAME, text.data, text.len) &&
	    !whole_file_read(fd, RUN_PAGE_NAME, &page, SIZE_MAX) && page_find_insert(fd, &page))
		whole_file_replace(fd, RUN_PAGE_NAME, page.data, page.len);
	buf_clear(&text);
	buf_clear(&page);
	close(fd);
}
