#include "masking/files.h"

#include "masking/passed.h"
#include "run/host_files/record.h"

#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>

static bool is_private_by_default;

void secret_files_begin(void)
{
	const mode_t mask = umask(0);

	umask(mask);
	is_private_by_default = mask & S_IROTH;
}

bool secret_files_private_by_default(void)
{
	return is_private_by_default;
}

/* Libraries are left out, because they have examples of URLs and tokens in their comments. */
bool secret_file_is_own(const char *path, const char *project)
{
	const char *rest = input_path_below(path, project);

	return rest && fnmatch("*/@(node_modules|site-packages|vendor)/*", rest, FNM_EXTMATCH) != 0;
}

void secrets_add_private_file(struct secrets *s, const struct read_file *f)
{
	if (!f->text->len)
		return;
	if (secret_file_name(f->path) || (f->is_private && !is_private_by_default) ||
	    secret_has_private_key(f->text->data, f->text->len))
		secrets_add_file(s, f->path, f->text);
	else if (f->is_private || f->in_private_directory)
		secrets_add_presumed(s, f->path, f->text);
}

static bool has_name(const struct read_file *f, const char *pattern)
{
	return !fnmatch(pattern, basename(f->path), FNM_EXTMATCH);
}

void secrets_add_own_file(struct secrets *s, const struct read_file *f)
{
	const bool has_settings = has_name(f, "*.@(json|y?(a)ml|toml|ini|conf|cfg|properties)");

	if (!f->text->len || memchr(f->text->data, 0, f->text->len))
		return;
	/* A file of one word may hold any name or number. */
	if (has_settings && strcspn(f->text->data, "=:") < f->text->len && strpbrk(f->text->data, " ="))
		secrets_add_presumed(s, f->path, f->text);
	else
		secrets_add_source(s, f->text);
	if (has_name(f, "@(*.env|.env*|*secret*|*credential*)") && (has_settings || secret_file_name(f->path)))
		secrets_add_unlabelled(s, f->text);
}
