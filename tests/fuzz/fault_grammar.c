/*
 * The grammar of faults: -fault, -faults, plans and the member "faults" of configurations. Whatever is read is printed and read
 * again as the same; nothing else may happen than an error of one line.
 * fuzz: run/config/fault_value.c run/config/fault_spec.c run/config/fault_config.c run/config/fault_kinds.c run/config/fault_match.c kernel/abi/syscalls.c
 */
#include "run/config/fault_config.h"

#include <stdlib.h>
#include <string.h>

static void one_line(const struct err *e)
{
	if (!e->msg[0] || strchr(e->msg, '\n'))
		abort();
}

static void spec(const char *text)
{
	struct fault_spec a, b;
	struct buf x = {0}, y = {0};
	struct err e = {0};
	json_t *j;

	if (fault_spec_parse(&a, text, &e) < 0) {
		one_line(&e);
		return;
	}
	fault_spec_print(&a, &x);
	if (fault_spec_parse(&b, x.data, &e) < 0)
		abort();
	fault_spec_print(&b, &y);
	if (strcmp(x.data, y.data))
		abort();
	fault_spec_clear(&b);
	j = fault_spec_json(&a);
	if (a.id[0] ? fault_spec_from_json(&b, j, &e) < 0 : (json_object_del(j, "id"), fault_spec_from_json(&b, j, &e) < 0))
		abort();
	buf_reset(&y);
	fault_spec_print(&b, &y);
	if (strcmp(x.data, y.data))
		abort();
	json_decref(j);
	fault_spec_clear(&a);
	fault_spec_clear(&b);
	buf_clear(&x);
	buf_clear(&y);
}

static void same(const struct fault_config *a)
{
	struct fault_config b = {0};
	json_t *x = fault_config_json(a), *y;
	struct err e = {0};

	if (fault_config_from_json(&b, x, &e) < 0)
		abort();
	y = fault_config_json(&b);
	if (!json_equal(x, y))
		abort();
	json_decref(x);
	json_decref(y);
	fault_config_clear(&b);
}

static void config(const char *text)
{
	struct fault_config c = {0};
	struct err e = {0};

	if (fault_config_add(&c, text, &e) < 0)
		one_line(&e);
	else
		same(&c);
	fault_config_clear(&c);
}

static void plan(const char *text, size_t n)
{
	struct fault_config c = {0};
	struct err e = {0};
	json_t *j = json_loadb(text, n, 0, NULL);

	if (!j)
		return;
	if (fault_config_from_json(&c, j, &e) < 0)
		one_line(&e);
	else
		same(&c);
	fault_config_clear(&c);
	json_decref(j);
}

int LLVMFuzzerTestOneInput(const unsigned char *data, size_t n)
{
	char *text = malloc(n + 1);

	memcpy(text, data, n);
	text[n] = 0;
	if (n && text[0] == '{') {
		plan(text, n);
	} else {
		spec(text);
		config(text);
	}
	free(text);
	return 0;
}
