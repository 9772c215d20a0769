/* Records the conversation of a run (run/result/conversation/conversation.h) from the network's capture. */
#ifndef TRACER_OBSERVE_RECORDER_H
#define TRACER_OBSERVE_RECORDER_H

struct plan;
struct sim;

/* Each does nothing without run_config.conversation or .records_control.
 *  The first must follow pcap_begin(), whose capture it shares. */
void recorder_begin(struct sim *s);
/* The run is over, and its threads still exist. */
void recorder_stop(struct sim *s);
/* After the verdict: fills run_result.conversation. */
void recorder_result(struct sim *s, const struct plan *applied);

#endif
