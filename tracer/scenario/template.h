/*
 * Runs a test template in the format of Antithesis (docs/reference/sdk.md). The template takes the workload's
 * place: it decides when faults begin and end, and when the run ends. All functions but the first need sim.templates.
 */
#ifndef TRACER_WORKLOAD_TEMPLATE_H
#define TRACER_WORKLOAD_TEMPLATE_H

struct proc;
struct sim;

/* Sets sim.templates if the scenario has templates. */
void templates_init(struct sim *s);
/* Setup is complete. Only the first call counts. */
void templates_begin(struct sim *s);
/* No further command starts, and the ends of those that run are ignored. */
void templates_stop(struct sim *s);
void templates_reseed(struct sim *s);
void templates_proc_ended(struct sim *s, struct proc *p);
/* The name of a command that still runs, or NULL. */
const char *templates_wait_for(const struct sim *s);

#endif
