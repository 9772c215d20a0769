#include "base/seen_path.h"

static const char *(*translation)(const char *path);

const char *seen_path(const char *path)
{
	return translation ? translation(path) : path;
}

void seen_path_use(const char *(*translate)(const char *path))
{
	translation = translate;
}
