/* A run in the Trace Event Format, the JSON that Perfetto and chrome://tracing open. */
#ifndef REPORT_PAGE_PERFETTO_H
#define REPORT_PAGE_PERFETTO_H

#include "base/err.h"

#include <stdio.h>

/* Exports the run directory `dir`. Returns the number of malformed lines, or -1 with *e. The caller checks `out`. */
long perfetto_write(FILE *out, int dir, struct err *e);

#endif
