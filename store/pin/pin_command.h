/* `simrun pin`: writes a run directory as a pin file. */
#ifndef STORE_PIN_PIN_COMMAND_H
#define STORE_PIN_PIN_COMMAND_H

#include "base/err.h"
#include "base/strvec.h"

struct pinning {
	const char *run, *file;
	struct strvec variables;
	bool replace;
	bool is_brief; /* it prints only the notes about secrets that stay in the pin */
};

/* Returns the name of the file that pin_run() writes. The caller frees it. */
char *pin_file_name(const struct pinning *p);
/*
 * Writes the pin file, and returns the exit status, with *e unless it is 0. It changes the current directory. It also
 * exports the recorded value of each variable that the pin needs and this process lacks.
 */
int pin_run(const struct pinning *p, struct err *e);

#endif
