#include "run/secrets/of_run.h"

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

static json_t *header_of(const struct run_config *cfg)
{
	return json_pack("{s:o, s:o, s:o, s:o*}", "environment", list_of(cfg->env), "env_options",
			 list_of(cfg->env_options), "argv", list_of((const char *const *)cfg->argv), "scenario",
			 cfg->scenario ? scenario_json(cfg->scenario) : NULL);
}

void secrets_add_run(struct secrets *s, const struct run_config *cfg)
{
	json_t *header = header_of(cfg);
	struct buf dotenv = {0};

	secrets_collect(s, header, ".");
	secrets_read_dotenv(".", &dotenv);
	secrets_add_unlabelled(s, &dotenv);
	secrets_add_passed(s, header, PASSED_ALL);
	buf_clear(&dotenv);
	json_decref(header);
}

void secrets_mask_labelled_of_run(const struct run_config *cfg, struct buf *text)
{
	json_t *header = header_of(cfg);
	struct secrets s = {0};

	secrets_collect(&s, header, ".");
	secrets_mask_values(&s, text);
	secrets_clear(&s);
	json_decref(header);
}
