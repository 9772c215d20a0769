/* What counts as a secret, and what does not. */
#include "run/secrets/values.h"

#include "base/mem.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void variables(void **state)
{
	static const char *const secret[] = {"DB_PASS",    "MYSQL_PWD", "PGPASSWORD",   "DB_PASS_OLD",
					     "STRIPE_KEY", "authToken", "--requirepass"};
	static const char *const other[] = {"PWD",  "PASSWORD_FILE", "GIT_AUTHOR_NAME", "PASSES",
					    "KEYS", "--no-password", "--author",        "--token=x"};

	for (size_t i = 0; i < ARRAY_LEN(secret); i++)
		assert_true(secret_variable(secret[i], "value"));
	for (size_t i = 0; i < ARRAY_LEN(other); i++)
		assert_false(secret_variable(other[i], "value"));
	assert_false(secret_variable("TOKENIZERS_PARALLELISM", "false"));
	assert_false(secret_variable("PASSWORD", ""));
}

static void files(void **state)
{
	assert_true(secret_file_name("/p/.env.local") && secret_file_name("/p/.git/modules/m/config"));
	assert_false(secret_file_name("/p/.env.example") || secret_file_name("/p/credentials.py"));
	assert_false(secret_file_name("/usr/lib/go/go.env") || secret_file_name("/p/.env/lib/os.py"));
}

static void commands(void **state)
{
	static const char *const rows[][2] = {
		{"psql db://u:a@b@host/x", "a@b"},
		{"git clone https://01234567890123456789@host/x", "01234567890123456789"},
		{"curl 'https://h/x?a=1&X-Amz-Signature=abc&b=2'", "abc"},
		{"curl -H 'Authorization: Bearer abc'", "abc"},
		{"use eyJhbGciOiJub25lIn0.e30.c2ln.", "eyJhbGciOiJub25lIn0.e30.c2ln"},
		{"PGPASSWORD='a b' psql", "a b"},
		{"server --requirepass abc; true", "abc"},
		{"curl http://host:80/a@b ssh://git@host db://u:$PW@host", ""},
		{"token=$(get) pass=0 sig=term initdb --auth=trust --password -v", ""},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct secret_scan s = {
			.at = rows[i][0], .end = strchr(rows[i][0], 0), .syntax = SECRETS_IN_COMMAND, .value = ""};

		secret_scan_next(&s);
		if (s.length != strlen(rows[i][1]) || strncmp(s.value, rows[i][1], s.length) != 0)
			fail_msg("%s: found '%.*s'", rows[i][0], (int)s.length, s.value);
	}
}

static void escaped_and_cut_values_are_masked(void **state)
{
	static const char value[] = "zz<zz\"zzzzzzzzzz";
	struct secrets s = {0};
	struct buf text = {0};

	secrets_add(&s, "A", value, strlen(value), SECRET_VALUE);
	buf_adds(&text,
		 "zz\\u003czz\\\"zzzzzzzzzz zz&lt;zz&quot;zzzzzzzzzz zz%3Czz%22zzzzzzzzzz zz<zz\"zzzzzzz... end");
	assert_true(secrets_mask(&s, &text));
	assert_string_equal(text.data + strspn(text.data, "* "), "... end");
	buf_clear(&text);
	secrets_clear(&s);
}

static void abbreviated_values_are_masked(void **state)
{
	static const char value[] = "abcdefghijklmnopqrstuvwxyz<ABCDEF";
	static const char *const rows[][2] = {
		{"'abcdefghijkl...uvwxyz<ABCDEF'", "'************...*************'"},
		{"abcdefghijkl[9 chars]vwxyz&lt;ABCDEF", "************[9 chars]***************"},
		{"\u2026cdefghijklmn\u2026", "\u2026************\u2026"},
		{"...wxyz<ABCDEF ...", "...wxyz<ABCDEF ..."},
	};
	struct secrets s = {0};
	struct buf text = {0};

	secrets_add(&s, "A", value, strlen(value), SECRET_VALUE);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		buf_adds(&text, rows[i][0]);
		secrets_mask(&s, &text);
		assert_string_equal(text.data, rows[i][1]);
		buf_clear(&text);
	}
	secrets_clear(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(variables),
		cmocka_unit_test(files),
		cmocka_unit_test(commands),
		cmocka_unit_test(escaped_and_cut_values_are_masked),
		cmocka_unit_test(abbreviated_values_are_masked),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
