/* The ELF reader, on this program's own file and on damaged copies of it. */
#include "binary/elf_file.h"

#include "base/mem.h"
#include "binary/simrun_note.h"
#include "binary/symbols.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

TOOL_DEFINE_NOTE();
static const char text[] __attribute__((used, section("test_text"))) = "abc";
static struct symbols self;

int replaceable(int x);
__attribute__((weak)) int replaceable(int x)
{
	return x + 1;
}

static void expect_own_parts(const struct elf_file *f)
{
	size_t size;
	const char *content = elf_file_section(f, "test_text", &size);

	assert_non_null(content);
	assert_true(size >= sizeof text);
	assert_memory_equal(content, text, sizeof text);
	assert_false(elf_file_has_section(f, "test_tex"));
	assert_true(elf_file_has_note(f, TOOL_NOTE_NAME, TOOL_NOTE_TYPE));
	assert_false(elf_file_has_note(f, TOOL_NOTE_NAME, TOOL_NOTE_TYPE + 1));
	assert_true(elf_file_dynamic(f, DT_STRSZ) > 0);
}

static void memory_and_descriptor_agree(void **state)
{
	const int fd = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
	struct elf_file f;

	expect_own_parts(&self.file);
	assert_true(elf_file_open_fd(&f, fd));
	expect_own_parts(&f);
	assert_int_equal(f.nsegments, self.file.nsegments);
	assert_int_equal(lseek(fd, 0, SEEK_CUR), 0);
	elf_file_close(&f);
	close(fd);
}

static void only_weak_functions_are_found(void **state)
{
	const uint64_t offset = elf_file_weak_function(&self.file, "replaceable", 1);

	assert_true(offset > 0);
	assert_string_equal(symbols_find(&self, elf_file_address(&self.file, offset))->name, "replaceable");
	assert_int_equal(elf_file_weak_function(&self.file, "replaceable", 1 << 20), 0);
	assert_int_equal(elf_file_weak_function(&self.file, "main", 1), 0);
}

/* Linux executes these files, so the reader must find their segments. */
static void fields_that_linux_ignores(void **state)
{
	for (int damage = 0; damage < 5; damage++) {
		Elf64_Ehdr *copy = xmemdup(self.image.data, self.image.size);
		struct elf_file f;
		if (damage == 0)
			copy->e_ident[EI_DATA] = copy->e_ident[EI_VERSION] = 9;
		if (damage == 1 || damage == 2)
			copy->e_shoff = UINT64_MAX - 7;
		if (damage == 2 || damage == 3)
			copy->e_shnum = 0;
		if (damage == 4)
			copy->e_shnum = copy->e_shstrndx = UINT16_MAX;
		assert_true(elf_file_open_memory(&f, copy, self.image.size));
		assert_int_equal(f.nsegments, self.file.nsegments);
		elf_file_close(&f);
		free(copy);
	}
}

static void truncated_files(void **state)
{
	for (size_t size = 1; size < self.image.size; size += 1 + size / 16) {
		void *copy = xmemdup(self.image.data, size);
		struct elf_file f;
		assert_int_equal(elf_file_open_memory(&f, copy, size), size >= sizeof(Elf64_Ehdr));
		assert_int_equal(f.header.e_type, size >= sizeof(Elf64_Ehdr) ? self.file.header.e_type : 0);
		assert_false(elf_file_has_section(&f, "test_text")); /* the section headers are at the end */
		assert_int_equal(elf_file_weak_function(&f, "replaceable", 1), 0);
		elf_file_close(&f);
		free(copy);
	}
}

/* As emulator.c reads it from a guest's memory. */
static void header_alone(void **state)
{
	struct elf_file f;

	assert_true(elf_file_open_memory(&f, self.image.data, sizeof(Elf64_Ehdr)));
	assert_int_equal(f.header.e_type, self.file.header.e_type);
	assert_int_equal(f.nsegments, 0);
	elf_file_close(&f);
}

static void a_scan_finds_the_same_symbol(void **state)
{
	struct symbols unread;

	symbols_map(&unread, "/proc/self/exe");
	assert_true(self.n > 0);
	for (uint64_t at = self.v[0].at - 1; at < self.v[self.n - 1].at + 4096; at += 61) {
		const struct symbol *expected = symbols_find(&self, at);
		struct symbol got;

		unread.scans = 0;
		got = symbols_look_up(&unread, at);
		assert_string_equal(got.name ?: "", expected ? expected->name : "");
		assert_int_equal(got.at, expected ? expected->at : 0);
	}
	assert_null(unread.v);
	symbols_close(&unread);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(memory_and_descriptor_agree),
		cmocka_unit_test(only_weak_functions_are_found),
		cmocka_unit_test(fields_that_linux_ignores),
		cmocka_unit_test(truncated_files),
		cmocka_unit_test(header_alone),
		cmocka_unit_test(a_scan_finds_the_same_symbol),
	};
	int failed;

	symbols_open(&self, "/proc/self/exe");
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	symbols_close(&self);
	return failed;
}
