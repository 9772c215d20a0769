/* The values of -vary, for the pool's servers in C. */
#ifndef POOL_SETTINGS_H
#define POOL_SETTINGS_H

#include <err.h>
#include <stdlib.h>

static inline const char *setting(const char *name)
{
	const char *value = getenv(name);
	if (!value)
		errx(2, "%s is not set: bugs.toml lists its values", name);
	return value;
}

static inline int number_setting(const char *name)
{
	return (int)strtol(setting(name), NULL, 10);
}

#endif
