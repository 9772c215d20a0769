/* The settings that several fault kinds share, and the longest lists of one kind. Only fault_kinds.c includes this. */
#ifndef CONFIG_PLAN_KIND_SETTINGS_H
#define CONFIG_PLAN_KIND_SETTINGS_H

#include "run/config/fault_kind.h"
#include "run/config/plan/lasting.h"
#include "vclock/clock.h"

#define US NS_PER_US
#define MS NS_PER_MS
#define SEC NS_PER_S
#define PERCENT 10000ll /* of FV_CHANCE */
#define ALL_OF_IT (100 * PERCENT)

/* Settings: TIME(name, allowed min, max, drawn from, to, default, help) and so on. */
#define TIME(n, lo, hi, a, b, d, h) {.name = n, .type = FV_TIME, .min = lo, .max = hi, .from = a, .to = b, .def = d, .help = h}
#define FOR(a, b, d) TIME("for", 1, VCLOCK_NEVER, a, b, d, "how long")
#define NODE {.name = "node", .type = FV_NODE, .help = "the target node; default: a random one"}
#define WHOSE {.name = "node", .type = FV_NODE, .help = "the node whose syscalls are affected; default: any"}
#define FROM {.name = "from", .type = FV_NODES, .help = "the senders; default: all"}
#define TO {.name = "to", .type = FV_NODES, .help = "the receivers; default: all"}
#define NODES {.name = "nodes", .type = FV_NODES, .help = "one node: all its links; several: the links between them, in both directions"}
#define YEAR (365 * 86400 * NS_PER_S)
#define CHANCE(a, b, d, h) \
	{.name = "p", .type = FV_CHANCE, .min = 1, .max = ALL_OF_IT, .from = (a) * PERCENT, .to = (b) * PERCENT, \
	 .def = (d) * PERCENT, .help = h}
#define BURST {.name = "burst", .type = FV_COUNT, .min = 1, .max = 100000, .from = 1, .to = 32, .def = 1, \
	       .help = "mean number of consecutive packets; 1: independent"}
#define CONNECTIONS {.name = "count", .type = FV_COUNT, .min = 1, .max = 1 << 20, .from = 1, .to = 8, .def = 1 << 20, \
		     .help = "maximum number of connections"}
#define AT_BYTE {.name = "bytes", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .from = 1, .to = 64 << 10, .def = 0, \
		 .help = "after this many bytes in one direction; 0: at once"}
#define ERRNO(d) {.name = "errno", .type = FV_ERRNO, .def = d, .help = "the errno that the syscall fails with"}

#define BRIEF(setting) {setting, 1 * MS, 250 * MS}
#define DOCKER_GRACE (10 * SEC)

/* As enum disk_policy has them, after the draw. */
#define DISK_POLICY_WORDS "any|none-lost|all-lost|prefix|ext4-ordered|posix-random|adversary|each"
#define DOWNTIME TIME("downtime", 0, VCLOCK_NEVER, 20 * MS, 5 * SEC, 1 * SEC, "time until the restart")

#define MOMENT {.name = "moment", .type = FV_WORD, .to = 1, .words = "now|at-write", \
		.help = "the trigger once the fault is due: at once, or around one of the node's next write, send or sync syscalls"}

#define WHICH {.name = "which", .type = FV_WORD, .to = 1, .words = "message|reply", \
	       .help = "the message that data= matches, or the reply to it; after another trigger, the next message or reply"}

#define LASTS \
	{.name = "lasts", .type = FV_WORD, .words = LASTS_WORDS, \
	 .help = "retries: later matching messages meet it too; beyond-quiet: simrun quiet does not end a silence"}, \
	{.name = "times", .type = FV_COUNT, .min = 1, .max = 1000, .def = 100, .help = "with lasts=retries, the most messages that meet it"}

#define FAILING_DISK \
	{.name = "scope", .type = FV_WORD, .words = "any|data", \
	 .help = "data: only the files that the node writes, and not its libraries or its output"}, \
	{.name = "then", .type = FV_WORD, .words = "continue|restart", \
	 .help = "restart: the node may stop or answer with errors, and is restarted when the disk works again"}

#define LOOKUPS \
	{.name = "scope", .type = FV_WORD, .words = "any|running", \
	 .help = "running: not the first lookup of a program, nor those of the following second"}

#define EVICT \
	{.name = "evict", .type = FV_WORD, .words = "never|now|restart", \
	 .help = "when the failed pages leave the cache, so that reads return the data on disk; restart: when the " \
		 "node starts again"}

#define FULL_DISK \
	{.name = "until", .type = FV_WORD, .words = "healed|freed", \
	 .help = "freed: the disk stays full until the node frees some space, even beyond `for`, a quiet period " \
		 "and the final checks"}, \
	{.name = "mapped", .type = FV_WORD, .words = "auto|sigbus|spare", \
	 .help = "whether a store to a mapped hole gets SIGBUS; auto: only without scope=data and call="}

#define POWER_PARAMS \
	{NODE, {.name = "with", .type = FV_NODES, .help = "other nodes that lose power at the same time"}, \
	 {.name = "spec", .type = FV_WORD, .to = 2, .words = "one|most|all", \
	  .help = "that node; a majority; all nodes (unless `with` is given)"}, \
	 {.name = "moment", .type = FV_WORD, .to = 3, .words = "now|before-sync|after-sync|at-change", \
	  .help = "the trigger once the fault is due: at once, at the node's next sync syscall, or at one that changes " \
	 	"files"}, \
	 DOWNTIME, \
	 {.name = "policy", .type = FV_WORD, .to = 0, .words = DISK_POLICY_WORDS, \
	  .help = "which pending operations survive; any: a random state that the file system allows"}, \
	 {.name = "state", .type = FV_COUNT, .min = 0, .max = 1 << 30, .def = 0, \
	  .help = "for prefix, adversary and each: the state's number, from 1; 0: random"}, \
	 {.name = "disk", .type = FV_WORD, .to = 0, .words = "keep|wipe|swap", \
	  .help = "wipe: the node restarts with an empty disk; swap: with the disk of the next node that lost power"}, \
	 TIME("back", 0, VCLOCK_NEVER, 0, 0, 0, "rolls the disk back by this much time, as from a snapshot, including " \
	 	"durable data; 0s: no rollback"), \
	 {.name = "stores", .type = FV_WORD, .to = 0, .words = "together|by-call", \
	  .help = "stores to a page of a shared mapping form one operation between two syncs or writes of the file, or " \
	 	"between two syscalls of the node (slow)"}, \
	 {.name = "lose", .type = FV_TEXT, .check = disk_losses_check, \
	  .help = "loses only these operations and those that need them, whatever the policy, as in " \
	 	"create:data/*@1+write:log"}}

#define GENERATOR (KIND_NO_FAULT | KIND_GENERATOR | KIND_FOR_RUN)
#define MOST_FAULTS {.name = "count", .type = FV_COUNT, .min = 1, .max = 10000, .def = 40, .help = "maximum number of faults"}
#define AT_CHANGE_PARAMS \
	{{.name = "changes", .type = FV_COUNT, .min = 1, .max = 1 << 30, .def = 150, \
	  .help = "mean number of file changes between two restarts"}, \
	 TIME("down", 0, 3600 * SEC, 1 * MS, 30 * MS, 10 * MS, "time until each restart"), \
	 {.name = "again", .type = FV_CHANCE, .min = 0, .max = ALL_OF_IT, .def = 70 * PERCENT, \
	  .help = "the probability that the node goes down again soon after its restart"}, MOST_FAULTS}
#define HANDOVER \
	TIME("down", 0, 3600 * SEC, 0, 0, 16 * MS, "time from each power loss until the restart"), \
	TIME("isolation", 0, 3600 * SEC, 0, 0, 0, \
	     "a minority of the members is isolated for up to this time, or until a power loss; 0s: no handover"), \
	{.name = "members", .type = FV_NODES, .help = "the cluster for the handover; default: all targets"}
#define AT_SYNC_PARAMS \
	{{.name = "syncs", .type = FV_COUNT, .min = 1, .max = 1 << 30, .def = 20, \
	  .help = "mean number of syncs between two faults"}, \
	 {.name = "crashes", .type = FV_CHANCE, .min = 0, .max = ALL_OF_IT, .def = 50 * PERCENT, \
	  .help = "the probability that the node only crashes, and loses power after it has acted on cached data"}, \
	 HANDOVER, MOST_FAULTS}
#define CRASH_POINTS_PARAMS \
	{{.name = "points", .type = FV_COUNT, .min = 1, .max = 1 << 30, .def = 20, \
	  .help = "mean number of crash points between two pairs that have been tried before"}, \
	 {.name = "pairs", .type = FV_COUNT, .min = 1, .max = 10000, .def = 12, .help = "maximum number of pairs"}, \
	 {.name = "tried", .type = FV_TEXT, .check = crash_pairs_check_tries, \
	  .help = "how often earlier runs have tried each pair; a hunt sets this"}, \
	 {.name = "kinds", .type = FV_TEXT, .check = crash_pairs_check_kinds, \
	  .help = "the allowed kinds, joined by +, among " CRASH_PAIR_KINDS "; default: crash+power"}, \
	 {.name = "only", .type = FV_WORD, .words = "any|" PAIR_FAMILY_WORDS, .help = "takes only the pairs that begin so"}, \
	 {.name = "files", .type = FV_TEXT, .help = "takes only the pairs at these patterns of file names, joined by +"}, \
	 {.name = "nodes", .type = FV_NODES, .help = "the nodes that get faults; default: all targets"}, \
	 {.name = "stores", .type = FV_NODES, .help = "those that may get disk errors; default: all"}, \
	 {.name = "checks", .type = FV_COUNT, .min = 0, .max = 1 << 30, \
	  .help = "disk errors end when so many phases without faults have begun; 0: they do not end"}, \
	 EVICT, TIME("crash-down", 0, 3600 * SEC, 0, 0, 0, "time from each crash until the restart; 0s: random"), \
	 HANDOVER, MOST_FAULTS}
#define LONGER_LOAD_PARAMS \
	{TIME("by", 1, 86400 * SEC, 0, 0, 10 * SEC, "how much longer"), \
	 {.name = "slower", .type = FV_COUNT, .min = 0, .max = 1000, \
	  .help = "divides the rate during that time; 0: no change"}, \
	 TIME("doze", 0, 86400 * SEC, 0, 0, 0, \
	      "Go's idle monitor threads oversleep during an outage that has lasted this long; 0s: never")}

#endif
