/* Prints the syscall table, as text or as JSON. */
#ifndef REPORT_REFERENCE_SYSCALL_LIST_H
#define REPORT_REFERENCE_SYSCALL_LIST_H

#include "base/err.h"

struct listing {
	const char *json_path; /* NULL: none */
	int nnames;
	char **names;          /* none: all */
};

void syscall_list_print(const struct listing *l);
int syscall_list_write_json(const struct listing *l, struct err *e);

#endif
