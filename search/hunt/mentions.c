#include "search/hunt/mentions.h"

#include "base/mem.h"
#include "base/strvec.h"
#include "base/whole_file.h"
#include "run/config/scenario.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { FILES_MAX = 32, FILE_BYTES_MAX = 64 << 10, LOOKUPS_MAX = 2000 };

/* Of words in a shell's command, and in other languages' lists of arguments. */
static const char separators[] = " \t\r\"'`,;&|()[]{}<>=$\\";

struct reading {
	struct strvec files; /* to read, in this order */
	char *folder;        /* of the one that is being read; NULL for the arguments */
	unsigned lookups;
	bool follows_simrun, found;
};

/* Devices and pipes must not be opened. The files of /proc have no size. */
static void add_file(struct reading *r, const char *path)
{
	struct stat st;

	if (r->files.n < FILES_MAX && r->lookups++ < LOOKUPS_MAX && !stat(path, &st) && S_ISREG(st.st_mode) &&
	    st.st_size > 0 && st.st_size <= FILE_BYTES_MAX && !strvec_has(&r->files, path))
		strvec_add(&r->files, path);
}

static void read_word(struct reading *r, const char *word)
{
	const char *slash = strrchr(word, '/'), *name = slash ? slash + 1 : word;

	r->found |= r->follows_simrun && !strcmp(word, "workload");
	r->follows_simrun = !strcasecmp(name, "simrun");
	add_file(r, word);
	if (r->folder && slash) { /* as in "$here/load.sh" */
		char *beside = xasprintf("%s%s", r->folder, name);

		add_file(r, beside);
		free(beside);
	}
}

static void read_text(struct reading *r, const char *text)
{
	char *copy = xstrdup(text), *rest = copy;

	for (char *line; !r->found && (line = strsep(&rest, "\n"));)
		for (const char *word; (word = strsep(&line, separators)) && *word != '#';)
			if (*word)
				read_word(r, word);
	free(copy);
}

static void read_arguments(struct reading *r, char *const *argv)
{
	for (; argv && *argv; argv++) {
		add_file(r, *argv); /* its name may contain separators */
		read_text(r, *argv);
	}
}

/* The text of a binary file ends at its first NUL. */
static void read_file(struct reading *r, const char *path)
{
	const char *slash = strrchr(path, '/');
	struct buf text = {0};

	r->folder = xstrndup(path, slash ? (size_t)(slash + 1 - path) : 0);
	if (whole_file_read(AT_FDCWD, path, &text, FILE_BYTES_MAX) == 0)
		read_text(r, text.data);
	free(r->folder);
	buf_clear(&text);
}

bool mentions_workload(const struct run_config *cfg)
{
	struct reading r = {0};

	read_arguments(&r, cfg->argv);
	for (size_t i = 0; cfg->scenario && i < cfg->scenario->n; i++)
		read_arguments(&r, cfg->scenario->program[i].argv.v);
	for (size_t i = 0; !r.found && i < r.files.n; i++)
		read_file(&r, r.files.v[i]);
	strvec_clear(&r.files);
	return r.found;
}
