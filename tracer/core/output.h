/* What guests print. `ctx` of the sinks is the sim. */
#ifndef TRACER_CORE_OUTPUT_H
#define TRACER_CORE_OUTPUT_H

#include <stdbool.h>
#include <stddef.h>

struct proc;
struct buf;
struct sim;

void output_emit(struct sim *s, struct proc *p, bool err, const void *buf, size_t n);
/* The same for what a node has redirected. It is only shown and stored, and never decides or ends a run. */
void output_log(struct sim *s, const struct proc *p, bool err, const char *data, size_t n);
void output_begin(struct sim *s);
/* Stops copying output to the terminal. The run still stores it. */
void output_mute(struct sim *s);
void output_finish(struct sim *s);
void output_end(struct sim *s);
/* Ends an unfinished line of the driver on the command's output. It follows epoch_end(). */
void output_end_line(struct sim *s);
/* Whether a node has printed one of these words lately, in any case. The list ends with NULL. */
bool output_mentions(const struct sim *s, const char *const *words);
/* Appends what every node has printed lately, and leaves `out` a string. */
void output_recent(const struct sim *s, struct buf *out);

#endif
