#include "base/commit.h"

#include <stdio.h>
#include <string.h>

/* packaging/rules.mk defines it, for this file alone. */
#ifndef SIMRUN_COMMIT
#define SIMRUN_COMMIT ""
#endif

const char *build_commit(void)
{
	/* A fixed size keeps the program's layout the same for every commit. */
	static const char commit[80] = SIMRUN_COMMIT;

	return commit[0] ? commit : NULL;
}

const char *build_version(void)
{
	static char version[sizeof SIMRUN_VERSION + 96];
	const char *volatile commit = build_commit(); /* so that the code is the same for every commit */

	if (!commit)
		return SIMRUN_VERSION;
	snprintf(version, sizeof version, SIMRUN_VERSION "+g%.12s%s", commit, strchrnul(commit, '.'));
	return version;
}
