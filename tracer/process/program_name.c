#include "tracer/process/program_name.h"

#include "base/mem.h"
#include "base/parse/prefix.h"
#include "binary/code/interpreter.h"
#include "symptom/printed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool has_name_of_interpreter(const struct launch *l)
{
	return text_matches(launch_program(l), "^((ba|da|a|k|z)?sh|python[0-9.]*|node|java|ruby|perl)$", NULL);
}

/* The name decides only if the file is no binary, as with the wrapper script of a version manager. */
bool program_is_interpreter(const struct launch *l)
{
	char *path = xasprintf("%s%s/%s", l->root ?: "", *l->path == '/' ? "" : l->cwd, l->path + (*l->path == '/'));
	bool is = has_name_of_interpreter(l);
	struct code_map m;

	if (code_map_open(&m, path)) {
		is = code_is_interpreter(&m);
		code_map_close(&m);
	}
	free(path);
	return is;
}

static struct program_name name_of(const struct launch *l, bool has_script)
{
	enum { PART_MAX = 60 };
	char *const *arg = l->argv[0] ? l->argv + 1 : l->argv;
	struct program_name name;
	const char *script;

	while (*arg && **arg == '-')
		arg++;
	script = has_script && *arg ? text_after(*arg, "exec ") ?: *arg : "";
	snprintf(name.text, sizeof name.text, "%.*s%s%.*s", PART_MAX, launch_program(l), *script ? " " : "",
		 (int)MIN(strcspn(script, " \n"), (size_t)PART_MAX), script);
	return name;
}

struct program_name program_name(const struct launch *l)
{
	return name_of(l, program_is_interpreter(l));
}

struct program_name program_former_name(const struct launch *l)
{
	return name_of(l, has_name_of_interpreter(l));
}
