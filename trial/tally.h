/* Hands the engine's trials and options to judge/command.h, which gives the exit status. */
#ifndef TRIAL_TALLY_H
#define TRIAL_TALLY_H

#include "judge/command.h"
#include "run/result/evidence.h"
#include "run/result/excused.h"
#include "trial/settings.h"
#include "trial/trial.h"

/* Returns the rule by which a failure in the run does not fail the command, or EXCUSE_NONE. */
enum excuse excuse_of(const struct trial *trial);
/* Records which faults the options ask for, and which gaps they accept. `is_search` is false for a single run. */
void tally_expect(struct tally *t, const struct run_options *o, bool is_search);
void tally_add(struct tally *t, const struct trial *trial);
/* Returns the word for an exit status: "PASS", "FAIL", "UNKNOWN", "TIMEOUT" or "ERROR". */
const char *status_word(enum exit_status status);

#endif
