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
