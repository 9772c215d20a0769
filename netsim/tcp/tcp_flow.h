/* What tcp_flow.c and tcp_loss.c share. */
#ifndef NETSIM_TCP_FLOW_H
#define NETSIM_TCP_FLOW_H

#include "netsim/tcp/tcp.h"

struct arena *flow_arena(const struct flow *f);
void flow_drop_segments(struct flow *f);
void flow_schedule(struct flow *f); /* the timer of the first segment */
struct segment *flow_send(struct flow *f, enum segment_kind kind, size_t bytes);
void flow_acknowledge(struct tcp *t, struct segment *g);
/* Does the first segment, which is due, arrive? If not it is gone, or comes later. */
bool flow_first_arrives(struct flow *f, struct segment *g);
/*
 * Returns whether t must keep new data until an acknowledgement arrives. After a retransmission timeout, Linux's congestion
 * window is one segment, which the retransmission uses: tcp_enter_loss() of net/ipv4/tcp_input.c.
 */
bool tcp_is_stalled(struct tcp *t);
void flow_hurry(struct flow *f);
void flow_supersede(struct flow *f); /* data or a reset are sent: they tell what a lost end of the handshake would have told */

#endif
