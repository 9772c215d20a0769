/* The programs of a scenario: nodes, workloads, and those that check the end. Who has finished, and what follows from it. */
#ifndef TRACER_STAGE_H
#define TRACER_STAGE_H

#include "base/err.h"

#include "run/run.h"

#include <stdbool.h>

struct proc;
struct program;
struct readiness;
struct sim;
struct node;
struct stage;

void stage_init(struct sim *s);
/* Starts what is to be started at the beginning. */
int stage_begin(struct sim *s, struct err *e);
/* For readiness.h: starts a program after its stagger; starts the driver, and says whether workloads may start. */
void stage_schedule(struct sim *s, const struct program *p);
bool stage_nodes_ready(struct sim *s);
struct readiness *stage_readiness(const struct sim *s); /* or NULL */
/* Whether a fault has fired, or the script has signalled a node. Either may be why any node gives up. */
bool stage_nodes_provoked(const struct sim *s);
/* A program that tests the nodes has exited with 0, which is evidence. */
void stage_passed(struct sim *s);
/* The driver has exited with 0. */
void stage_driver_done(struct sim *s);
/* The duration is over. True: there is no workload to wait for, and the programs that check the end begin. */
bool stage_faults_over(struct sim *s);
/* The last command of the test template has ended. The script and the workloads are not waited for. */
void stage_templates_done(struct sim *s);
/* Whether the driver, a workload, a test command or a final program has ended with status 0. */
bool stage_any_passed(const struct sim *s);
/* Whether the node is an unfinished driver, workload or final program. */
bool stage_awaits_end(const struct sim *s, const struct node *n);
/* All is done, and nodes are in their grace. */
bool stage_parting(const struct sim *s);
/* The run is about to pass: names what the scenario has and the run did not come to. */
void stage_note_undone(struct sim *s);
/* Process p could not execute the program that would have made it the node `name`. NULL: it named none. */
void stage_start_failed(struct sim *s, const struct proc *p, const char *name);
/* Process p has completed an operation as ok, or has evaluated a property. */
void stage_checked(struct sim *s, const struct proc *p);
/* A node has ended for good. */
void stage_node_over(struct sim *s, struct node *n, int status);
/* A node comes into being (by the script, or by us), before faults may touch it. */
void stage_node_new(struct sim *s, struct node *n);
/* Before its node is told. It may be the crash of that node. */
void stage_proc_ended(struct sim *s, struct proc *p);
/* What has still to finish: a node's name; NULL: nothing. */
const char *stage_waits_for(struct sim *s);
/* Whether a fault has fired, or the script has signalled a node. Either may be why any node gives up. */
bool stage_nodes_provoked(const struct sim *s);
/* Nodes that are down and will be started again. */
unsigned stage_nodes_down(struct sim *s);
/* Sets run_result.no_evidence, and adds the gaps of nodes and workloads. Call it after sdk_result(). */
void stage_result(struct sim *s);

/* Returns whether the driver or a workload has not ended yet. */
bool stage_workload_runs(const struct sim *s);
/* Returns whether the run that has ended gets a verdict. One that was stopped on request, or is to be repeated, gets none. */
bool stage_has_verdict(const struct sim *s);
/*
 * Gives a run that has ended without a failure this class, and blames the node. Returns whether it did; the caller then
 * sets the message.
 */
bool stage_fail_late(struct sim *s, enum verdict_class cls, const char *node);

#endif
