/* simrun replay [OPTIONS] seed-N|DIR: repeats the run of a run folder and compares the two. */
#include "cli/cmd.h"
#include "cli/cmd_folder.h"
#include "engine/replay/replay.h"
#include "run/config/fault_value.h"

#include <ctype.h>
#include <regex.h>
#include <stdio.h>
#include <string.h>

static int set_until(void *to, const char *v, struct err *e)
{
	struct run_config *cfg = &((struct run_options *)to)->cfg;
	char msg[256];
	regex_t re;
	int rc;

	if (!*v)
		return err_set(e, 0, "expected a time such as 1.204s, or a pattern for a trace line");
	/* A number without a unit is a pattern here, as in -until 503. */
	if (!isdigit((unsigned char)v[strlen(v) - 1]) && !time_parse(v, &cfg->until_ns, &(struct err){0})) {
		if (cfg->until_ns <= 0)
			return err_set(e, 0, "a run starts at 0s");
		return 0;
	}
	rc = regcomp(&re, v, REG_EXTENDED | REG_NOSUB);
	if (rc) {
		regerror(rc, &re, msg, sizeof msg);
		return err_set(e, 0, "neither a time nor an extended regular expression: %s", msg);
	}
	regfree(&re);
	cfg->until_event = v;
	return 0;
}

/* A number without a unit, or with an unknown one, is a valid regular expression. */
static void hint_if_like_time(const char *pattern)
{
	const char *rest = pattern + strspn(pattern, "0123456789.");

	while (isalpha((unsigned char)*rest))
		rest++;
	if (isdigit((unsigned char)*pattern) && !*rest)
		fprintf(stderr,
			"simrun: -until: '%s' is taken as a regular expression; "
			"a time needs a unit, as in 500ms, 2s or 1m\n",
			pattern);
}

static const struct option own_options[] = {
	{"until", "TIME|EVENT", 0,
	 "stop at this virtual time, or at the first trace or output\nline that matches this regular expression",
	 .set = set_until},
	{"messages", "NODES", 0, "print what these nodes sent and received: all, or names joined by +",
	 NAME_IN(struct run_options, messages, "all, or node names joined by +")},
	{"gdb", "NODE[:PID]", 0, "debug this process in gdb, from where the replay stops or fails",
	 NAME_IN(struct run_options, cfg.gdb, "a node name")},
	{"gdb-start", NULL, 0, "with -gdb: start at the first instruction of the program",
	 FLAG_IN(struct run_options, cfg.gdb_start)},
	{"exec", "COMMAND", 0,
	 "run this shell command in the simulation when the replay\nstops or ends, and exit with its status",
	 NAME_IN(struct run_options, files.exec.command, "a shell command")},
	{"exec-node", "NODE", 0, "run the command of -exec on this node",
	 NAME_IN(struct run_options, files.exec.node, "a node name")},
	OPTIONS_END,
};

static int replay(const char *word, struct run_options *o)
{
	struct err e = {0};

	if (o->cfg.gdb_start && !o->cfg.gdb) {
		err_set(&e, 0, "-gdb-start needs -gdb NODE");
		return usage_error(&e);
	}
	if (o->messages && (o->cfg.gdb || o->files.exec.command)) {
		err_set(&e, 0, "-messages cannot be combined with -gdb or -exec; use a replay for each");
		return usage_error(&e);
	}
	if (o->cfg.until_event)
		hint_if_like_time(o->cfg.until_event);
	return replay_run(word, o);
}

int cmd_replay(int argc, char **argv)
{
	static const struct folder_command cmd = {
		.flag = FOR_REPLAY,
		.own = own_options,
		.run = replay,
		.main_options = "until messages gdb exec v",
		.help = "usage: simrun replay [OPTIONS] [RUN]\n"
			"\n"
			"Replays a run directory and compares the result with the recording. RUN is a name in .simrun, such as\n"
			"seed-17, or a path; the default is the newest run.\n",
	};

	return folder_command(&cmd, &(struct run_options){0}, argc, argv);
}
