#include "report/reference/syscall_list.h"

#include "kernel/abi/syscalls.h"
#include "base/mem.h"

#include <errno.h>
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

static bool wanted(const struct listing *l, const struct sysrow *r)
{
	for (int i = 0; i < l->nnames; i++)
		if (!strcmp(l->names[i], r->name))
			return true;
	return !l->nnames;
}

static bool is_unused(const struct sysrow *r)
{
	return !strncmp(r->name, "unused_", 7);
}

static void print_row(const struct sysrow *r)
{
	char cls[32];

	if (r->cls == CLS_REFUSE)
		snprintf(cls, sizeof cls, "REFUSE %s", strerrorname_np(r->refuse_errno));
	else
		snprintf(cls, sizeof cls, "%s", sys_class_name(r->cls));
	printf("%4ld  %-23s %-17s %-28s %s%s\n", r->nr, r->name, cls, r->args[0] ? r->args : "none",
	       r->flags & SYSF_QUIET ? "quiet: " : "", r->reason);
}

void syscall_list_print(const struct listing *l)
{
	unsigned count[CLS_REFUSE + 1] = {0}, unused = 0;

	printf("  NR  %-23s %-17s %-28s %s\n", "NAME", "CLASS", "ARGUMENTS", "WHY");
	for (const struct sysrow *r = sysrow_next(NULL); r; r = sysrow_next(r)) {
		if (!wanted(l, r))
			continue;
		if (is_unused(r)) {
			unused++;
			continue;
		}
		print_row(r);
		count[r->cls] += r->nr < SYSROW_MAX; /* those of the kernel */
	}
	if (l->nnames)
		return;
	printf("\n");
	for (int cls = 0; cls <= CLS_REFUSE; cls++)
		printf("%s%s %u", cls ? ", " : "", sys_class_name((enum sys_class)cls), count[cls]);
	printf("; %u numbers are unassigned (ENOSYS)\n", unused);
}

static json_t *row_json(const struct sysrow *r)
{
	json_t *j = json_object(), *args = json_array();
	const char *word = r->args, *spec = r->args;
	const bool warns = r->cls == CLS_REFUSE && !(r->flags & SYSF_QUIET);

	while (sysarg_next(&spec) != ARG_END) {
		json_array_append_new(args, json_stringn(word, strcspn(word, ",")));
		word = spec;
	}
	json_object_set_new(j, "nr", json_integer(r->nr));
	json_object_set_new(j, "name", json_string(r->name));
	json_object_set_new(j, "class", json_string(sys_class_name(r->cls)));
	json_object_set_new(j, "args", args);
	json_object_set_new(j, "result_hashed", json_boolean(r->cls != CLS_NATIVE && (r->flags & SYSF_HASH_RESULT)));
	if (r->cls == CLS_REFUSE) {
		json_object_set_new(j, "errno", json_string(strerrorname_np(r->refuse_errno)));
		json_object_set_new(j, "warns", json_boolean(warns));
	}
	json_object_set_new(j, "reason", json_string(r->reason));
	return j;
}

int syscall_list_write_json(const struct listing *l, struct err *e)
{
	bool to_stdout = !strcmp(l->json_path, "-");
	FILE *f = to_stdout ? stdout : fopen(l->json_path, "we");
	bool bad;

	if (!f)
		return err_set(e, errno, "cannot write '%s'", l->json_path);
	for (const struct sysrow *r = sysrow_next(NULL); r; r = sysrow_next(r)) {
		json_t *j;
		if (!wanted(l, r))
			continue;
		j = row_json(r);
		json_dumpf(j, f, JSON_COMPACT | JSON_PRESERVE_ORDER);
		json_decref(j);
		fputc('\n', f);
	}
	bad = ferror(f) | (to_stdout ? fflush(f) : fclose(f));
	return bad ? err_set(e, errno, "cannot write '%s'", l->json_path) : 0;
}
