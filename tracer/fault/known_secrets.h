/* Tells the decoders which values are the secrets of this run, so that messages lack them even without a label. */
#ifndef TRACER_FAULT_KNOWN_SECRETS_H
#define TRACER_FAULT_KNOWN_SECRETS_H

struct run_config;

/* Before the sandbox hides the host's files. */
void known_secrets_begin(const struct run_config *cfg);

#endif
