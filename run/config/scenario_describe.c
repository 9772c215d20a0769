/* The schema of simrun.json told to people: the example of simrun init, and simrun-config(5). */
#include "run/config/scenario_read.h"

#include "base/mem.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- the example ---- */

static void show_fields(FILE *to, int indent, const struct schema *s)
{
	for (const struct field *f = s->fields; f->name; f++) {
		if (f->init == INIT_NONE)
			continue;
		fprintf(to, "%*s// %s\n", indent, "", f->help);
		fprintf(to, "%*s%s\"%s\": ", indent, "", f->init == INIT_COMMENT ? "// " : "", f->name);
		if (f->init == INIT_SPREAD) {
			fprintf(to, "[\n%*s  {\n", indent, "");
			show_fields(to, indent + 4, f->objects);
			fprintf(to, "%*s  }\n%*s]", indent, "", indent, "");
		} else {
			fputs(f->example, to);
		}
		fputs(f[1].name ? ",\n" : "\n", to);
	}
}

void scenario_example(FILE *to)
{
	fprintf(to, "// Configuration for simrun: simrun -c simrun.json -seed 1. See simrun-config(5).\n"
		    "// Comments start with //. The commented-out members show the other settings.\n{\n");
	show_fields(to, 2, &scenario_schema);
	fprintf(to, "}\n");
}

/* ---- the manual ---- */

enum { COLUMNS = 78, SECTIONS_MAX = 16 };

static const char head[] =
	".\\\" Written by simrun init -manual from the schema (run/config/scenario_read.h). Do not edit.\n"
	".Dd December 25, 2026\n"
	".Dt SIMRUN-CONFIG 5\n"
	".Os\n"
	".Sh NAME\n"
	".Nm simrun-config\n"
	".Nd configuration file for simrun\n"
	".Sh DESCRIPTION\n";

static const char description[] =
	"A JSON object in the file that `simrun -c` names, usually `simrun.json`. A comment runs from `//` to the end of the line. All "
	"members are optional. `simrun init` writes a file that shows them, and this page gives an example of each. Durations are strings "
	"such as `20s`, `500ms` or `1m30s`, in virtual time. simrun reports an error with its file, line and member, and exits with status "
	"129.";

static const char tail[] =
	".Sh EXAMPLES\n"
	".Bd -literal\n"
	"{\n"
	"  \"nodes\": [\n"
	"    {\"name\": \"primary\", \"cmd\": \"./server -port 7000\"},\n"
	"    {\"name\": \"backup\", \"cmd\": \"./server -port 7001 -of 7000\"}\n"
	"  ],\n"
	"  \"workload\": {\"name\": \"client\", \"cmd\": [\"./client\", \"7000\"]},\n"
	"  \"finally\": {\"name\": \"check\", \"cmd\": [\"./check\", \"7000\", \"7001\"]},\n"
	"  \"faults\": {\"crash\": {\"rate\": \"6/m\", \"downtime\": \"1s..5s\"}},\n"
	"  \"duration\": \"20s\",\n"
	"  \"liveness\": {\"within\": \"10s\"},\n"
	"  \"checker\": {\"model\": \"queue\"}\n"
	"}\n"
	".Ed\n"
	".Sh SEE ALSO\n"
	".Xr simrun 1 ,\n"
	".Pa docs/reference/sdk.md\n";

/* One argument of a macro. Between \& nothing is taken for a macro or for punctuation (mdoc(7), Delimiters). */
static void argument(FILE *to, const char *s, size_t n)
{
	fputs("\"\\&", to);
	for (size_t i = 0; i < n; i++)
		if (s[i] == '"')
			fputs("\\(dq", to);
		else
			fputc(s[i], to);
	fputs("\\&\"", to);
}

/* The line of the `literal` that s begins with, and of the punctuation behind it. Returns what follows. */
static const char *literal(FILE *to, const char *s)
{
	const char *end = strchr(s + 1, '`');

	ENSURE(end);
	fputs(".Ql ", to);
	argument(to, s + 1, (size_t)(end - s - 1));
	for (end++; *end && *end != ' '; end++)
		fprintf(to, " %c", *end);
	fputc('\n', to);
	return end;
}

/* Whole sentences, or NULL. Each begins a line, as roff(7) wants it. */
static void sentences(FILE *to, const char *s)
{
	for (int column = 0; s && *s; s += *s == ' ') {
		int n = (int)strcspn(s, " ");
		if (column && (*s == '`' || column + 1 + n > COLUMNS)) {
			fputc('\n', to);
			column = 0;
		}
		if (*s == '`') {
			s = literal(to, s);
			continue;
		}
		column += fprintf(to, "%s%.*s", column ? " " : "", n, s);
		s += n;
		if (s[-1] == '.') {
			fputc('\n', to);
			column = 0;
		}
	}
}

/* Every kind of object that is referred to gets a section, once. */
struct manual {
	FILE *to;
	const struct schema *section[SECTIONS_MAX];
	size_t n;
};

static void refer(struct manual *m, const char *words, const struct schema *s)
{
	if (!s)
		return;
	fprintf(m->to, "%s\n.Sx %s .\n", words, s->title);
	for (size_t i = 0; i < m->n; i++)
		if (m->section[i] == s)
			return;
	ENSURE(m->n < SECTIONS_MAX);
	m->section[m->n++] = s;
}

static void describe_field(struct manual *m, const struct field *f)
{
	char *first = xasprintf("%c%s.", toupper((unsigned char)*f->help), f->help + 1);

	fprintf(m->to, ".It Cm %s : Li ", f->name);
	argument(m->to, f->example, strlen(f->example));
	fputc('\n', m->to);
	sentences(m->to, first);
	free(first);
	sentences(m->to, f->more);
	if (f->also)
		fprintf(m->to, "An alternative name is\n.Cm %s .\n", f->also);
	refer(m, "See", f->objects);
}

void scenario_manual(FILE *to)
{
	struct manual m = {.to = to, .section = {&scenario_schema}, .n = 1};

	fputs(head, to);
	sentences(to, description);
	for (size_t i = 0; i < m.n; i++) {
		const struct schema *s = m.section[i];
		fprintf(to, ".Ss %s\n", s->title);
		sentences(to, s->intro);
		refer(&m, "It also accepts the members of", s->shared);
		fputs(".Bl -tag -width Ds\n", to);
		for (const struct field *f = s->fields; f->name; f++)
			describe_field(&m, f);
		fputs(".El\n", to);
	}
	fputs(tail, to);
}
