#include "catalog/catalog.h"

#include "base/mem.h"
#include "base/seen_path.h"
#include "binary/elf_file.h"
#include "sdk/c/simrun_wire.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The value of one character or escape of a C literal. */
static int unescape(const char **s)
{
	static const char letters[] = "abfnrtv\\\"'?", values[] = "\a\b\f\n\r\t\v\\\"'?";
	const char *p = *s, *at;
	int v = 0;

	if (*p != '\\') {
		*s = p + 1;
		return (unsigned char)*p;
	}
	p++;
	if (*p == 'x') {
		*s = p + 1 + strspn(p + 1, "0123456789abcdefABCDEF");
		return (int)strtoul(p + 1, NULL, 16) & 0xff;
	}
	if (*p >= '0' && *p <= '7') {
		for (int i = 0; i < 3 && *p >= '0' && *p <= '7'; i++)
			v = v * 8 + (*p++ - '0');
		*s = p;
		return v & 0xff;
	}
	at = *p ? strchr(letters, *p) : NULL;
	*s = p + (*p != 0);
	return at ? values[at - letters] : (unsigned char)*p;
}

/* A C literal, or several in a row ("a" "b"), as it stands in the source. On the heap; NULL when it is none. */
static char *literal(const char *s)
{
	struct buf b = {0};

	for (;;) {
		s += strcspn(s, "\"");
		if (!*s)
			break;
		for (s++; *s && *s != '"';)
			buf_addc(&b, (char)unescape(&s));
		if (*s != '"') {
			buf_clear(&b);
			return NULL;
		}
		s++;
		if (!b.data)
			buf_reserve(&b, 1);
	}
	if (!b.data)
		return NULL;
	buf_addc(&b, 0);
	return b.data;
}

/* The next string of the section; NULL at its end. Bytes of padding between object files are empty strings. */
static const char *next_string(const char **at, const char *end)
{
	const char *s, *nul;

	while (*at < end && !**at)
		++*at;
	s = *at;
	nul = memchr(s, 0, (size_t)(end - s));
	if (!nul)
		return NULL;
	*at = nul + 1;
	return s;
}

static void read_entries(struct properties *ps, const char *at, const char *end)
{
	const char *kind, *msg, *file, *line;

	while ((kind = next_string(&at, end)) && (msg = next_string(&at, end)) && (file = next_string(&at, end)) &&
	       (line = next_string(&at, end))) {
		char *message = literal(msg), *path = literal(file), *place = path ? xasprintf("%s:%s", path, line) : NULL;
		enum property_kind k;
		if (message && *message && property_kind_find(kind, &k))
			property_note(ps, k, message, place);
		free(message);
		free(path);
		free(place);
	}
}

void catalog_elf(struct properties *ps, const char *path)
{
	int fd = open(seen_path(path), O_RDONLY | O_CLOEXEC);
	struct elf_file file;
	struct stat st;

	if (fd < 0)
		return;
	if (!fstat(fd, &st) && S_ISREG(st.st_mode) && elf_file_open_fd(&file, fd)) {
		size_t size;
		const char *entries = elf_file_section(&file, SIMRUN_SECTION, &size);
		if (entries)
			read_entries(ps, entries, entries + size);
		elf_file_close(&file);
	}
	close(fd);
}

static bool is_elf(const char *path)
{
	char magic[4] = "";
	int fd = open(seen_path(path), O_RDONLY | O_CLOEXEC);
	bool yes = fd >= 0 && read(fd, magic, sizeof magic) == sizeof magic && elf_file_has_magic(magic, sizeof magic);

	if (fd >= 0)
		close(fd);
	return yes;
}

int catalog_path(struct properties *ps, const char *path, struct err *e)
{
	if (!is_elf(path))
		return catalog_go(ps, path, e) < 0 ? -1 : catalog_python(ps, path, e);
	catalog_elf(ps, path);
	return 0;
}
