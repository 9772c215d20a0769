#include "tracer/fault/known_secrets.h"

#include "base/mem.h"
#include "masking/of_run.h"
#include "protocol/text/mask.h"

static void star_values(void *secrets, const struct buf *text, char *stars)
{
	secrets_mask_piece(secrets, text, stars);
}

/* Registers the run's secrets for masking. They are never freed; the end of the supervisor releases them. */
void known_secrets_begin(const struct run_config *cfg)
{
	struct secrets *secrets = xnew(struct secrets);

	secrets_add_run(secrets, cfg);
	mask_use_known(star_values, secrets);
}
