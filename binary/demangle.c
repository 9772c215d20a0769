#include "binary/demangle.h"

#include <dlfcn.h>
#include <string.h>

/* As the Itanium C++ ABI has it. */
static char *(*abi_demangle)(const char *name, char *out, size_t *len, int *status);

void demangle_library(void)
{
	void *l = abi_demangle ? NULL : dlopen("libstdc++.so.6", RTLD_NOW | RTLD_LOCAL);
	void *found = l ? dlsym(l, "__cxa_demangle") : NULL;

	memcpy(&abi_demangle, &found, l ? sizeof found : 0); /* POSIX: a pointer to data holds one to a function */
}

/* "f<int>(int, char) const" -> "f<int>". What is no list of parameters is left. */
static void cut_parameters(char *name)
{
	char *end = strrchr(name, ')'), *p;
	int depth = 0;

	if (!end || strpbrk(end, ">:"))
		return;
	for (p = end; p > name; p--) {
		depth += (*p == ')') - (*p == '(');
		if (!depth)
			break;
	}
	if (p > name)
		*p = 0;
}

char *demangle(const char *name)
{
	char *out;
	int status;

	if (!abi_demangle || strncmp(name, "_Z", 2))
		return NULL;
	out = abi_demangle(name, NULL, NULL, &status);
	if (out)
		cut_parameters(out);
	return out;
}
