/* The errors with which a client reports that it cannot reach a server (docs/design/verdicts.md). */
#ifndef SYMPTOM_OUTAGE_H
#define SYMPTOM_OUTAGE_H

#include "symptom/printed.h"

/* Whether the message names a connection error, a request's timeout or a server's error status, and is no assertion. */
bool outage_is_error(const char *message);
/* Whether the output ends with `message`, a Python library's exception that is raised from such an error. */
bool outage_is_wrapped(const char *message, const struct printed *output);
/* Whether a process's last line says only that it gives up, and the line before it is such an error. */
bool outage_precedes_giving_up(const char *lines);
/* Whether the lines are the trace of a failed check, which has another exception only as its cause. */
bool outage_only_causes_check(const char *lines);

#endif
