#include "binary/code/interpreter.h"

#include "base/mem.h"

#include <fnmatch.h>
#include <string.h>

static const struct {
	const char *symbol;
	const char *name; /* a glob, which excludes the programs that embed the interpreter and so have its symbol */
} interpreters[] = {
	{"_ZN4node5StartEiPPc", "*"}, {"JLI_Launch", "*"},         {"Py_BytesMain", "*python*"},
	{"Py_Main", "*python*"},      {"ruby_run_node", "*ruby*"}, {"perl_run", "*perl*"},
};

/* Shells export no common symbol, but POSIX makes each of them set this variable. */
static bool is_shell(const struct code_map *m)
{
	return !fnmatch("?(ba|da|a|k|z)sh", basename(m->path), FNM_EXTMATCH) &&
	       memmem(m->symbols.image.data, m->symbols.image.size, "OPTIND", strlen("OPTIND"));
}

bool code_is_interpreter(const struct code_map *m)
{
	for (size_t i = 0; i < ARRAY_LEN(interpreters); i++)
		if (!fnmatch(interpreters[i].name, basename(m->path), 0) &&
		    elf_file_has_dynamic_symbol(&m->symbols.file, interpreters[i].symbol))
			return true;
	return is_shell(m);
}
