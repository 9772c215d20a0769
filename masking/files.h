/* Learns secret values from the files that a run reads. */
#ifndef MASKING_FILES_H
#define MASKING_FILES_H

#include "masking/values.h"

/* A file of at most SETTINGS_BYTES_MAX bytes that a guest has read. */
struct read_file {
	const char *path;
	const struct buf *text;
	bool is_private;           /* other users may not read it */
	bool in_private_directory; /* it is outside the project, in a directory that other users may not enter */
};

/* Records the user's umask. Call it before anything changes that. */
void secret_files_begin(void);
/* Returns whether the umask makes every new file private. A file's mode is then no sign of a secret. */
bool secret_files_private_by_default(void);
/* Returns whether `path` is below the directory `project`, and belongs to no library there. */
bool secret_file_is_own(const char *path, const char *project);

/* Adds the values of the file if it is private, has a private key, or is named like a file of credentials. */
void secrets_add_private_file(struct secrets *s, const struct read_file *f);
/* Adds the values of a file of the project that have a label and look generated, as in PASSWORD = "x7Kd93mP". */
void secrets_add_own_file(struct secrets *s, const struct read_file *f);

#endif
