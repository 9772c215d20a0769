/* simrun catalog PATH...: the properties that Go sources and programs name. */
#include "base/printable.h"
#include "catalog/catalog.h"
#include "cli/cmd.h"
#include "run/exit_codes.h"

#include "base/mem.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

struct listing {
	const char *json_path; /* NULL: none */
};

static const struct option table[] = {
	{"json", "FILE", 0, "write a JSON array; - is standard output", TEXT_IN(struct listing, json_path)},
	OPTIONS_END,
};

static void help(void)
{
	printf("usage: simrun catalog [OPTIONS] PATH ...\n"
	       "\n"
	       "Lists the properties declared in Go and Python sources (a file or a directory tree)\n"
	       "and in programs built with the C SDK, whether or not a run reaches them.\n"
	       "\n"
	       "options:\n");
	options_help(table, stdout);
}

static int write_json(const struct properties *ps, const char *path, struct err *e)
{
	bool to_stdout = !strcmp(path, "-"), bad;
	FILE *f = to_stdout ? stdout : fopen(path, "we");
	struct buf b = {0};

	if (!f)
		return err_set(e, errno, "cannot write '%s'", path);
	properties_json(ps, &b);
	fprintf(f, "%s\n", b.data);
	buf_clear(&b);
	bad = ferror(f) | (to_stdout ? fflush(f) : fclose(f));
	return bad ? err_set(e, errno, "cannot write '%s'", path) : 0;
}

static int collect(struct properties *ps, int argc, char **argv, struct err *e)
{
	for (int i = 0; i < argc; i++)
		if (catalog_path(ps, argv[i], e) < 0)
			return -1;
	return 0;
}

int cmd_catalog(int argc, char **argv)
{
	struct listing l = {0};
	struct properties ps = {0};
	struct err e = {0};
	int n = options_parse(table, &l, argc - 1, argv + 1, NULL, &e), rc;

	if (n == OPTIONS_HELP) {
		help();
		return STATUS_PASS;
	}
	if (n >= 0 && n == argc - 1)
		n = err_set(&e, 0, "no source given; usage: simrun catalog PATH ...");
	if (n < 0)
		return usage_error(&e);
	rc = collect(&ps, argc - 1 - n, argv + 1 + n, &e);
	for (size_t i = 0; !rc && i < ps.n && (!l.json_path || strcmp(l.json_path, "-")); i++) {
		printf("%-22s ", property_kind_name(ps.v[i].kind));
		printable_put(stdout, ps.v[i].message);
		fputs("  (", stdout);
		printable_put(stdout, ps.v[i].location ? ps.v[i].location : "?");
		fputs(")\n", stdout);
	}
	if (!rc && l.json_path)
		rc = write_json(&ps, l.json_path, &e);
	properties_clear(&ps);
	if (rc < 0)
		fprintf(stderr, "simrun: %s\n", e.msg);
	return rc < 0 ? STATUS_HARNESS : STATUS_PASS;
}
