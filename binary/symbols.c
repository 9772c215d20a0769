#include "binary/symbols.h"

#include "base/mem.h"

#include <elf.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/* An entry of a table of the file; false: the file has no such place. */
static bool entry(const struct symbols *s, uint64_t table, uint64_t each, uint64_t i, void *out, size_t n)
{
	uint64_t at;

	if (each < n || __builtin_mul_overflow(each, i, &at) || __builtin_add_overflow(at, table, &at) || at > s->len ||
	    s->len - at < n)
		return false;
	memcpy(out, s->map + at, n);
	return true;
}

static bool header(const struct symbols *s, Elf64_Ehdr *h)
{
	return s->map && entry(s, 0, sizeof *h, 0, h, sizeof *h) && !memcmp(h->e_ident, ELFMAG, SELFMAG) &&
	       h->e_ident[EI_CLASS] == ELFCLASS64;
}

static bool find_section(const struct symbols *s, const Elf64_Ehdr *h, uint32_t type, Elf64_Shdr *out)
{
	for (unsigned i = 0; i < h->e_shnum; i++)
		if (!entry(s, h->e_shoff, h->e_shentsize, i, out, sizeof *out))
			return false;
		else if (out->sh_type == type)
			return true;
	return false;
}

static int by_address(const void *a, const void *b)
{
	const struct symbol *x = a, *y = b;

	return x->at != y->at ? (x->at < y->at ? -1 : 1) : strcmp(x->name, y->name);
}

/* The name ends within the file. */
static const char *name_at(const struct symbols *s, const Elf64_Shdr *names, uint32_t off)
{
	uint64_t at;

	if (off >= names->sh_size || __builtin_add_overflow(names->sh_offset, off, &at) || at >= s->len ||
	    !memchr(s->map + at, 0, s->len - at))
		return NULL;
	return (const char *)s->map + at;
}

static void read_symbols(struct symbols *s, const Elf64_Ehdr *h, const Elf64_Shdr *table)
{
	uint64_t n = table->sh_entsize ? table->sh_size / table->sh_entsize : 0;
	Elf64_Shdr names;
	Elf64_Sym y;

	if (n > s->len / sizeof y || !entry(s, h->e_shoff, h->e_shentsize, table->sh_link, &names, sizeof names))
		return;
	s->v = xnewn(struct symbol, n + 1);
	for (uint64_t i = 0; i < n && entry(s, table->sh_offset, table->sh_entsize, i, &y, sizeof y); i++) {
		const char *name = name_at(s, &names, y.st_name);
		if (name && *name && ELF64_ST_TYPE(y.st_info) == STT_FUNC && y.st_shndx != SHN_UNDEF)
			s->v[s->n++] = (struct symbol){y.st_value, y.st_size, name};
	}
	qsort(s->v, s->n, sizeof *s->v, by_address);
}

void symbols_map(struct symbols *s, const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat st;
	void *m;

	*s = (struct symbols){0};
	if (fd < 0)
		return;
	if (!fstat(fd, &st) && S_ISREG(st.st_mode) && st.st_size > 0) {
		m = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
		if (m != MAP_FAILED) {
			s->map = m;
			s->len = (size_t)st.st_size;
		}
	}
	close(fd);
}

void symbols_read(struct symbols *s)
{
	Elf64_Shdr table;
	Elf64_Ehdr h;

	if (!s->v && header(s, &h) && (find_section(s, &h, SHT_SYMTAB, &table) || find_section(s, &h, SHT_DYNSYM, &table)))
		read_symbols(s, &h, &table);
}

void symbols_open(struct symbols *s, const char *path)
{
	symbols_map(s, path);
	symbols_read(s);
}

void symbols_close(struct symbols *s)
{
	if (s->map)
		munmap((void *)(uintptr_t)s->map, s->len);
	free(s->v);
	*s = (struct symbols){0};
}

uint64_t symbols_address(const struct symbols *s, uint64_t off)
{
	Elf64_Ehdr h;
	Elf64_Phdr p;

	if (!header(s, &h))
		return off;
	for (unsigned i = 0; i < h.e_phnum && entry(s, h.e_phoff, h.e_phentsize, i, &p, sizeof p); i++)
		if (p.p_type == PT_LOAD && off >= p.p_offset && off - p.p_offset < p.p_filesz)
			return off - p.p_offset + p.p_vaddr;
	return off;
}

const struct symbol *symbols_find(const struct symbols *s, uint64_t addr)
{
	size_t lo = 0, hi = s->n;

	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;
		if (s->v[mid].at <= addr)
			lo = mid + 1;
		else
			hi = mid;
	}
	/* Several names of one place: the first of those that are as long as it takes. */
	for (size_t i = lo; i-- > 0 && s->v[i].at == s->v[lo - 1].at;)
		if (addr - s->v[i].at < s->v[i].size || !s->v[i].size) {
			while (i && s->v[i - 1].at == s->v[i].at && s->v[i - 1].size == s->v[i].size)
				i--;
			return &s->v[i];
		}
	return NULL;
}

bool symbols_has_section(const struct symbols *s, const char *name)
{
	Elf64_Shdr names, sh;
	Elf64_Ehdr h;

	if (!header(s, &h) || !entry(s, h.e_shoff, h.e_shentsize, h.e_shstrndx, &names, sizeof names))
		return false;
	for (unsigned i = 0; i < h.e_shnum && entry(s, h.e_shoff, h.e_shentsize, i, &sh, sizeof sh); i++) {
		const char *n = name_at(s, &names, sh.sh_name);
		if (n && !strcmp(n, name))
			return true;
	}
	return false;
}

/* Where the program headers have the bytes of this address; 0: they are not in the file. */
static uint64_t offset_of(const struct symbols *s, const Elf64_Ehdr *h, uint64_t addr, uint64_t size)
{
	Elf64_Phdr p;

	for (unsigned i = 0; i < h->e_phnum && entry(s, h->e_phoff, h->e_phentsize, i, &p, sizeof p); i++) {
		uint64_t in = addr - p.p_vaddr, at = p.p_offset + in;
		if (p.p_type == PT_LOAD && addr >= p.p_vaddr && in < p.p_filesz && size <= p.p_filesz - in)
			return at >= p.p_offset && at < s->len && size <= s->len - at ? at : 0;
	}
	return 0;
}

uint64_t symbols_weak(const struct symbols *s, const char *name, uint64_t size)
{
	static const uint32_t tables[] = {SHT_DYNSYM, SHT_SYMTAB}; /* the smaller one first */
	Elf64_Shdr table, names;
	Elf64_Ehdr h;
	Elf64_Sym y;

	for (size_t k = 0; k < ARRAY_LEN(tables); k++) {
		if (!header(s, &h) || !find_section(s, &h, tables[k], &table) ||
		    !entry(s, h.e_shoff, h.e_shentsize, table.sh_link, &names, sizeof names))
			continue;
		for (uint64_t i = 0; i < table.sh_size / sizeof y && entry(s, table.sh_offset, table.sh_entsize, i, &y, sizeof y); i++) {
			const char *n;
			if (y.st_info != ELF64_ST_INFO(STB_WEAK, STT_FUNC) || y.st_shndx == SHN_UNDEF || y.st_size < size)
				continue;
			n = name_at(s, &names, y.st_name);
			if (n && !strcmp(n, name))
				return offset_of(s, &h, y.st_value, size);
		}
	}
	return 0;
}
