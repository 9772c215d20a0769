/* Gives a node its host name, aliases, published ports and stop signal. A wrong setting ends the run. */
#ifndef TRACER_PROCESS_NODE_SETUP_H
#define TRACER_PROCESS_NODE_SETUP_H

#include "run/config/node/settings.h"

struct machine;
struct node;
struct sim;

/* The part that other nodes see. It may come before the node's start. */
void node_setup_machine(struct sim *s, struct machine *m, const struct node_settings *settings);
/* For a node that has just come up. */
void node_setup(struct sim *s, struct node *n, const struct node_settings *settings);
/* The same, with the settings that `simrun start` has put into its environment. */
void node_setup_from_launch(struct sim *s, struct node *n);

#endif
