/* Prints the table of fault kinds, as text or for docs/reference/faults.md. */
#ifndef REPORT_REFERENCE_FAULT_LIST_H
#define REPORT_REFERENCE_FAULT_LIST_H

#include "run/config/fault_kind.h"

#include <stdbool.h>

void fault_list_kind(const struct fault_kind *k);
void fault_list_all(bool markdown);

#endif
