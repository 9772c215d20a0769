#include "tracer/fault/known_secrets.h"

#include "base/mem.h"
#include "protocol/text/mask.h"
#include "run/config/json_text.h"
#include "run/config/scenario.h"
#include "run/run.h"
#include "run/secrets/passed.h"
#include "run/secrets/placeholders.h"

static json_t *list_of(const char *const *strings)
{
	json_t *list = json_array();

	while (strings && *strings)
		json_array_append_new(list, json_exact(*strings++));
	return list;
}

static void star_values(void *secrets, const struct buf *text, char *stars)
{
	secrets_mask_piece(secrets, text, stars);
}

/* The values go with the process, as the run's other memory does. */
void known_secrets_begin(const struct run_config *cfg)
{
	struct secrets *secrets = xnew(struct secrets);
	struct buf dotenv = {0};
	json_t *header;

	header = json_pack("{s:o, s:o, s:o, s:o*}", "environment", list_of(cfg->env), "env_options",
			   list_of(cfg->env_options), "argv", list_of((const char *const *)cfg->argv), "scenario",
			   cfg->scenario ? scenario_json(cfg->scenario) : NULL);
	secrets_collect(secrets, header, ".");
	secrets_read_dotenv(".", &dotenv);
	secrets_add_unlabelled(secrets, &dotenv);
	secrets_add_passed(secrets, header, PASSED_ALL);
	mask_use_known(star_values, secrets);
	buf_clear(&dotenv);
	json_decref(header);
}
