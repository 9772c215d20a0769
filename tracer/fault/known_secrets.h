/* Tells the decoders the values of this run's secrets, so that they mask them even where no label marks a secret. */
#ifndef TRACER_FAULT_KNOWN_SECRETS_H
#define TRACER_FAULT_KNOWN_SECRETS_H

struct run_config;

/* Collects the run's secrets and registers them for masking. Call it before the sandbox hides the host's files. */
void known_secrets_begin(const struct run_config *cfg);

#endif
