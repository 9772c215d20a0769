#include "report/document/document.h"

#include "base/mem.h"

#include <stdlib.h>

unsigned document_search_percent(uint64_t search_us, uint64_t explaining_us)
{
	const uint64_t all_us = search_us + explaining_us;

	return (unsigned)((100 * search_us + all_us / 2) / all_us);
}

const char *document_unit(const struct document *d)
{
	return d->kind == DOCUMENT_SWEEP && !d->numbers_runs ? "seed" : "run";
}

size_t document_count(const struct document *d, enum find_status status)
{
	size_t n = 0;

	for (size_t i = 0; i < d->nfinds; i++)
		n += d->finds[i].status == status && (status != FIND_KNOWN || d->finds[i].count);
	return n;
}

bool document_folds(const struct document *d, const struct document_find *find)
{
	const struct document_find *first = d->finds;

	while (first < find && first->status != FIND_NEW)
		first++;
	return find->status == FIND_NEW && find->lacks_retry && first != find;
}

/* A walk over the memory of a document. Without a visitor, it frees the texts and the arrays that hold them. */
struct walk {
	text_visitor *visit;
	void *ctx;
};

static void walk_texts(const struct walk *w, char *const *texts, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!w->visit)
			free(texts[i]);
		else if (texts[i])
			w->visit(w->ctx, texts[i]);
}

#define WALK(w, ...) walk_texts(w, (char *[]){__VA_ARGS__}, sizeof((char *[]){__VA_ARGS__}) / sizeof(char *))

static void leave_array(const struct walk *w, void *array)
{
	if (!w->visit)
		free(array);
}

static void walk_list(const struct walk *w, struct strvec *list)
{
	walk_texts(w, list->v, list->n);
	leave_array(w, (void *)list->v);
}

static void walk_lines(const struct walk *w, struct find_lines *lines)
{
	for (size_t i = 0; i < lines->n; i++)
		WALK(w, lines->v[i].text);
	leave_array(w, lines->v);
}

static void walk_folder(const struct walk *w, struct document_folder *folder)
{
	WALK(w, folder->path, folder->page_url, folder->timeline_url);
	leave_array(w, folder->unmasked);
}

static void walk_runs(const struct walk *w, struct document_runs *runs)
{
	for (struct document_run *run = runs->v; run < runs->v + runs->n; run++) {
		WALK(w, run->verdict, run->facts, run->faults, run->also, run->details, run->command);
		walk_folder(w, &run->folder);
	}
	leave_array(w, runs->v);
}

/* Walks what document_rewind() removes, except for the verdict. */
static void walk_interim(const struct walk *w, struct document *d, size_t first_test)
{
	struct document_page *page = &d->page;

	for (struct document_find *f = d->finds; f < d->finds + d->nfinds; f++) {
		WALK(w, f->heading, f->location, f->pin, f->command);
		walk_folder(w, &f->folder);
		walk_lines(w, &f->body);
		walk_lines(w, &f->remark);
		walk_runs(w, &f->samples);
		for (size_t i = 0; i < f->nsources; i++) {
			WALK(w, f->sources[i].path);
			walk_list(w, &f->sources[i].lines);
		}
		leave_array(w, f->sources);
	}
	for (struct document_test *t = d->tests + first_test; t < d->tests + d->ntests; t++)
		WALK(w, t->name, t->group, t->message, t->text, t->command, t->reason);
	for (struct document_property *p = page->properties; p < page->properties + page->nproperties; p++)
		WALK(w, p->message, p->location, p->margin);
	WALK(w, page->title, page->command_line);
	walk_list(w, &d->tested);
	walk_list(w, &d->untested);
	leave_array(w, page->properties);
	leave_array(w, page->faults);
}

static void walk_rest(const struct walk *w, struct document *d)
{
	WALK(w, d->program, d->error);
	for (struct console_text *part = d->part; part < d->part + PARTS; part++) {
		for (size_t i = 0; i < part->n; i++)
			WALK(w, part->v[i].text);
		leave_array(w, part->v);
	}
	for (size_t i = 0; i < d->ncells; i++)
		WALK(w, d->cells[i].verdict);
	walk_list(w, &d->gaps);
	walk_runs(w, &d->others);
}

void document_each_text(struct document *d, text_visitor *visit, void *ctx)
{
	const struct walk w = {visit, ctx};

	walk_interim(&w, d, 0);
	walk_rest(&w, d);
}

void document_rewind(struct document *d, size_t ntests)
{
	walk_interim(&(struct walk){0}, d, ntests);
	console_clear(&d->part[PART_VERDICT]);
	buf_clear(&d->page.explored);
	buf_clear(&d->page.reached);
	buf_clear(&d->finds_json);
	buf_clear(&d->unreached_json);
	d->nfinds = 0;
	d->ntests = ntests;
	d->tested = d->untested = (struct strvec){0};
	d->page = (struct document_page){0};
}

void document_clear(struct document *d)
{
	document_rewind(d, 0);
	walk_rest(&(struct walk){0}, d);
	free(d->finds);
	free(d->tests);
	free(d->cells);
	*d = (struct document){0};
}
