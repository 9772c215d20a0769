/* What counts as a secret, and what does not. */
#include "masking/values.h"

#include "base/mem.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define MADE_UP "madeup0123456789madeup"

static void variables(void **state)
{
	static const char *const secret[] = {"DB_PASS",    "MYSQL_PWD", "PGPASSWORD",    "DB_PASS_OLD",
					     "STRIPE_KEY", "authToken", "--requirepass", "GITHUB_PAT"};
	static const char *const other[] = {"PWD",           "PASSWORD_FILE", "GIT_AUTHOR_NAME", "PASSES", "KEYS",
					    "--no-password", "--author",      "--token=x",       "COMPAT", "DB_DSN"};

	for (size_t i = 0; i < ARRAY_LEN(secret); i++)
		assert_true(secret_variable(secret[i], "value"));
	for (size_t i = 0; i < ARRAY_LEN(other); i++)
		assert_false(secret_variable(other[i], "value"));
	assert_false(secret_variable("TOKENIZERS_PARALLELISM", "false"));
	assert_false(secret_variable("PASSWORD", ""));
	assert_false(secret_variable("pass", "1..40")); /* of -switch */
	assert_false(secret_variable("pass", "3,stall=1ms"));
	assert_true(secret_variable("pass", "123456,uid=7"));
	assert_true(secret_variable("DB_PASS", "1..40"));
	assert_true(secret_variable("WAREHOUSE_DSN", "app:abc@account/shop"));
	assert_false(secret_variable("DB_DSN", "app:abc@tcp(db)/shop")); /* only its password is */
	assert_false(secret_variable("DB_DSN", "app@tcp(db:3306)/shop"));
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
		{"redis://:k3/a+Q=@db:7001,redis://:c/d@db:7002", "k3/a+Q="},
		{"redis://a:1,redis://:12/b@db", "12/b"},
		{"postgres://app:/a/b@db/shop", "/a/b"},
		{"postgres://app:12/a@b/c@db:5432/shop", "12/a@b/c"},
		{"http://u:abc@host/to/a@b.org", "abc"},
		{"http://[::1]/a@b http://h:$PORT/a@b http://h/a:b@c docker://h:5000/db@sha256:12ab", ""},
		{"git clone https://01234567890123456789@host/x", "01234567890123456789"},
		{"curl 'https://h/x?a=1&X-Amz-Signature=abc&b=2'", "abc"},
		{"curl -H 'Authorization: Bearer abc'", "abc"},
		{"use eyJhbGciOiJub25lIn0.e30.c2ln.", "eyJhbGciOiJub25lIn0.e30.c2ln"},
		{"PGPASSWORD='a b' psql", "a b"},
		{"server --requirepass abc; true", "abc"},
		{"DSN=app:p@ss/w:d@tcp(db:3306)/shop?x=a@b", "p@ss/w:d"},
		{"app -db app:abc@unix(/run/mysql.sock)/shop", "abc"},
		{"app:abc@/shop", "abc"},
		{"app:abc@db.test:3306/shop", "abc"},
		{"mysql://app:abc@tcp(db:3306)/shop", "abc"},
		{"jdbc:oracle:thin:app/abc@//db:1521/shop", "abc"},
		{"jdbc:sqlserver://db;user=sa;password=a&b;x=1", "a&b"},
		{"Server=db;User Id=sa;Password=a b;Encrypt=true", "a b"},
		{"Driver={x};UID=sa;PWD={a;b};", "a;b"},
		{"AccountName=a;AccountKey=ab+/c==;EndpointSuffix=x", "ab+/c=="},
		{"AccountKey=abc==;AccountName=a", "abc=="},
		{"BlobEndpoint=https://h;SharedAccessSignature=sv=1&sig=abc", "sv=1&sig=abc"},
		{"host=db password=abc sslmode=require", "abc"},
		{"cd x;PASSWORD=abc psql;true", "abc"},
		{"login ghp_" MADE_UP ".", "ghp_" MADE_UP},
		{"\"a\\nglpat-" MADE_UP "-x\"", "glpat-" MADE_UP "-x"},
		{"https://hooks.slack.com/services/T0/B0/" MADE_UP, "hooks.slack.com/services/T0/B0/" MADE_UP},
		{"npm_package_version_2_of_it npm_packageManagerVersion ghp_XXXXXXXXXXXXXXXXXXXX sk-learn", ""},
		{"run db:16@sha256:12ab raft:n1@10.0.0.1:7000 a{color:red}@media(x) app:$PW@tcp(db)/x a=1;PWD=/tmp",
		 ""},
		{"curl http://host:80/a@b ssh://git@host db://u:$PW@host", ""},
		{"token=$(get) pass=0 sig=term initdb --auth=trust --password -v", ""},
		{"initdb --auth=scram-sha-256 -c password_encryption=SCRAM-SHA-256", ""},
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

/* Values that are prefixes of each other, or differ only in a character that has an escape. */
static void similar_values_are_told_apart(void **state)
{
	static const char *const values[] = {"made/up-1", "made/up-12", "made%2Fup-1x", "made\\\\up-1", "<made-up-1"};
	static const struct {
		const char *text;
		int value; /* -1: none */
	} rows[] = {
		{"made/up-1", 0},    {"made/up-12", 1},     {"made\\/up-12", 1}, {"made%2Fup-1", 0},
		{"made%2Fup-1x", 2}, {"made%252Fup-1x", 2}, {"made\\\\up-1", 3}, {"&lt;made-up-1", 4},
		{"made/up-", -1},    {"made%2Eup-1", -1},
	};
	struct secrets s = {0};

	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		secrets_add(&s, "A", values[i], strlen(values[i]), SECRET_LINE);
	for (size_t i = 0, n; i < ARRAY_LEN(rows); i++) {
		const struct secret *x = secrets_at(&s, rows[i].text, false, &n);

		if (rows[i].value < 0 ? x != NULL : x != s.v[rows[i].value] || n != strlen(rows[i].text))
			fail_msg("%s: found %s", rows[i].text, x ? x->value : "nothing");
	}
	assert_string_equal(s.v[2]->name, "A_3");
	assert_ptr_equal(secrets_add(&s, "A", values[2], strlen(values[2]), SECRET_LINE), s.v[2]);
	assert_true(secrets_keep(&s, "A_5"));
	assert_null(secrets_at(&s, values[4], false, &(size_t){0}));
	secrets_clear(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(variables),
		cmocka_unit_test(files),
		cmocka_unit_test(commands),
		cmocka_unit_test(similar_values_are_told_apart),
		cmocka_unit_test(escaped_and_cut_values_are_masked),
		cmocka_unit_test(abbreviated_values_are_masked),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
