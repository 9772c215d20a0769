#include "protocol/secrets/mask.h"

#include "base/mem.h"
#include "protocol/secrets/rule.h"

#include <stdlib.h>
#include <string.h>

void secret_mask_line(char *line)
{
	char *text = xstrdup(line);
	struct secret_scan scan = {.at = text, .end = text + strlen(text), .syntax = SECRETS_IN_COMMAND};

	while (secret_scan_next(&scan))
		memset(line + (scan.value - text), '*', scan.length);
	free(text);
}

/* An ordinary value needs a label, so that MAX_KEYS=4096 stays readable. */
void secret_mask_variable(const char *name, char *value)
{
	const size_t n = strlen(value);
	struct secret_word word = {0};

	for (const char *letter = name; *letter; letter++)
		secret_word_add(&word, *letter);
	if (secret_variable(name, value) && (secret_is_distinctive(value, n) || secret_word_is_label(&word, false)))
		memset(value, '*', n);
	else
		secret_mask_line(value);
}
