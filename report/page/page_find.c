#include "report/page/page_find.h"

#include "base/mem.h"
#include "base/whole_file.h"
#include "masking/masking.h"
#include "report/render/markup.h"
#include "store/rundir/pages.h"

#include <stdlib.h>
#include <string.h>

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

/* Replaces the page's part by `n` bytes of escaped text, and masks that. Returns false if the page has no such part. */
static bool replace_part(struct buf *page, const char *text, size_t n)
{
	size_t old_n;
	const char *old = part_of(page, &old_n);
	struct buf part = {}, changed = {};

	if (!old)
		return false;
	buf_add(&part, text, n);
	masking_apply(&part, MASK_MARKUP);
	buf_add(&changed, page->data, (size_t)(old - page->data));
	buf_add(&changed, part.data, part.len);
	buf_add(&changed, old + old_n, page->len - old_n - (size_t)(old - page->data));
	buf_clear(&part);
	buf_clear(page);
	*page = changed;
	return true;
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
	char *path = dir ? xasprintf("%s/" RUN_PAGE_NAME, dir) : nullptr;
	struct buf text = {}, escaped = {}, page = {};

	find_lines_each(lines, add_line, &text);
	if (path && text.len && !whole_file_read(AT_FDCWD, path, &page, SIZE_MAX)) {
		masking_apply(&text, MASK_TEXT);
		markup_add(&escaped, text.data, text.len);
		if (replace_part(&page, escaped.data, escaped.len))
			whole_file_replace(AT_FDCWD, path, page.data, page.len);
	}
	buf_clear(&text);
	buf_clear(&escaped);
	buf_clear(&page);
	free(path);
}

void page_find_keep(int dir, struct buf *page)
{
	struct buf old = {};
	const char *text;
	size_t n;

	if (!whole_file_read(dir, RUN_PAGE_NAME, &old, SIZE_MAX) && (text = part_of(&old, &n)) && n)
		replace_part(page, text, n);
	buf_clear(&old);
}
