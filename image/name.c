#include "image/name.h"

#include "base/mem.h"

#include <ctype.h>
#include <string.h>

enum { NAME_BYTES_MAX = 600 };

/* The length of the first component with its slash if that names a registry, or 0. */
static size_t registry_length(const char *name)
{
	const size_t n = strcspn(name, "/");

	if (!name[n])
		return 0;
	for (size_t i = 0; i < n; i++)
		if (name[i] == '.' || name[i] == ':' || isupper((unsigned char)name[i]))
			return n + 1;
	return !strncmp(name, "localhost/", n + 1) ? n + 1 : 0;
}

char *image_name_full(const char *name)
{
	const size_t registry = registry_length(name);
	const bool on_hub =
		!registry || !strncmp(name, "docker.io/", registry) || !strncmp(name, "index.docker.io/", registry);
	const char *path = name + registry, *digest = strchr(path, '@');
	const size_t n = strcspn(path, ":@");
	const char *prefix = !on_hub ? "" : memchr(path, '/', n) ? "docker.io/" : "docker.io/library/";
	const char *version = digest ? digest : path[n] ? path + n : ":latest";

	return xasprintf("%.*s%s%.*s%s", on_hub ? 0 : (int)registry, name, prefix, (int)n, path, version);
}

bool image_name_is_valid(const char *name)
{
	for (const char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("._-/:@[]", *c))
			return false;
	return *name && *name != '-' && strlen(name) <= NAME_BYTES_MAX;
}

const char *image_name_in_engine(const char *source)
{
	return strncmp(source, IMAGE_OF_ENGINE, strlen(IMAGE_OF_ENGINE)) ? NULL : source + strlen(IMAGE_OF_ENGINE);
}
