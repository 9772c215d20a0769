/* The commit that this program was built from. */
#ifndef BASE_COMMIT_H
#define BASE_COMMIT_H

/* The commit's full id, with ".dirty" after it if tracked files had changes. NULL if the build does not know it. */
const char *build_commit(void);
/* The version as one word, with the commit as the build metadata of a semantic version. */
const char *build_version(void);

#endif
