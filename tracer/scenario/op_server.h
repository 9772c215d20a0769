/* Determines which node has answered an operation of the history, for run/result/undone.h. */
#ifndef TRACER_SCENARIO_OP_SERVER_H
#define TRACER_SCENARIO_OP_SERVER_H

#include "run/result/oplog.h"

struct node;
struct sim;

/* Sets the server of an operation that the node `client` has just completed, if that is known and has crashed. */
void op_server_note(const struct sim *s, const struct node *client, struct logged_op *op);

#endif
