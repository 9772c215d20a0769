/* -pcap DIR: what each node sends and receives, in a file of its own that tcpdump and Wireshark read. */
#ifndef TRACER_PCAP_H
#define TRACER_PCAP_H

#include "base/err.h"

struct sim;

/* A run's: as cfg->pcap says. Before the view is entered. */
int pcap_begin(struct sim *s, struct err *e);
/* Writes what is left. */
void pcap_end(struct sim *s);

#endif
