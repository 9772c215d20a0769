#include "run/config/fault_kind.h"

#include "base/mem.h"
#include "fsfaults/selector.h"
#include "vclock/clock.h"

#include <errno.h>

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

#define GENERATOR (KIND_NO_FAULT | KIND_GENERATOR | KIND_FOR_RUN)
#define MOST_FAULTS {.name = "count", .type = FV_COUNT, .min = 1, .max = 10000, .def = 40, .help = "maximum number of faults"}
#define AT_CHANGE_PARAMS \
	{{.name = "changes", .type = FV_COUNT, .min = 1, .max = 1 << 30, .def = 150, \
	  .help = "mean number of file changes between two restarts"}, \
	 TIME("down", 0, 3600 * SEC, 1 * MS, 30 * MS, 10 * MS, "time until each restart"), \
	 {.name = "again", .type = FV_CHANCE, .min = 0, .max = ALL_OF_IT, .def = 70 * PERCENT, \
	  .help = "the probability that the node goes down again soon after its restart"}, MOST_FAULTS}

const struct fault_kind fault_kinds[] = {
	/* ---- nodes ---- */
	{
		.name = "crash", .group = FAULT_NODES, .level = LEVEL_LIGHT,
		.flags = KIND_DOWN | KIND_NODES_ONLY | KIND_WHOLE_NODE,
		.help = "kills all processes of a node at once and restarts it; its files keep what was written",
		.phrase = "{node} crashes{for}",
		.params = {NODE, DOWNTIME, MOMENT},
		.effects = {EFFECT_PROCESSES_KILLED, EFFECT_CONNECTIONS_LOST, EFFECTS},
		.weight = 4, .milder = "stop",
	},
	{
		.name = "stop", .group = FAULT_NODES, .level = LEVEL_DEFAULT,
		.flags = KIND_DOWN | KIND_NODES_ONLY | KIND_GRACEFUL | KIND_WHOLE_NODE,
		.help = "sends SIGTERM to a node, kills what is left after a grace period, and restarts it",
		.phrase = "{node} is stopped with SIGTERM{for}",
		.params = {NODE, TIME("grace", 0, VCLOCK_NEVER, 1 * MS, 2 * SEC, 1 * SEC, "time from SIGTERM to SIGKILL"), DOWNTIME},
		.effects = {EFFECT_PROCESSES_KILLED, EFFECT_CONNECTIONS_LOST, EFFECT_SIGKILLS, EFFECT_SIGNALS_UNHANDLED, EFFECTS},
		.weight = 0.7, .plainer = "crash", .milder = "pause", .mild = {"grace", DOCKER_GRACE, DOCKER_GRACE},
	},
	{
		.name = "pause", .group = FAULT_NODES, .level = LEVEL_LIGHT,
		.flags = KIND_WINDOW | KIND_DOWN | KIND_NODES_ONLY | KIND_WHOLE_NODE | KIND_NAMED_DRIVER,
		.help = "suspends all threads of a node while time and its network continue (like SIGSTOP, but without notification)",
		.phrase = "{node} is paused{for}",
		.params = {NODE, FOR(5 * MS, 10 * SEC, 1 * SEC), MOMENT},
		.effects = {EFFECT_TURNS_HELD, EFFECTS},
		.weight = 3, .mild = BRIEF("for"),
	},
	{
		.name = "pause-thread", .group = FAULT_NODES, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "suspends one thread of a node: the one that made the syscall, or a random one",
		.phrase = "a thread of {node} is paused{for}",
		.params = {NODE, FOR(1 * MS, 2 * SEC, 100 * MS), MOMENT},
		.effects = {EFFECT_TURNS_HELD, EFFECTS},
		.weight = 0.7, .plainer = "pause", .mild = BRIEF("for"),
	},
	{
		.name = "slow", .group = FAULT_NODES, .level = LEVEL_DEFAULT,
		.flags = KIND_WINDOW | KIND_WHOLE_NODE,
		.help = "delays every syscall of a node",
		.phrase = "each syscall of {node} takes {each} longer{for}",
		.params = {NODE, TIME("each", 1, 3600 * SEC, 5 * US, 2 * MS, 100 * US, "the delay per syscall"),
			   FOR(50 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_CALLS_DELAYED, EFFECTS},
		.weight = 0.4, .plainer = "pause", .mild = {"each", 5 * US, 200 * US},
	},
	{
		.name = "unfair", .group = FAULT_NODES, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "some threads of all nodes run only when no other can",
		.phrase = "{share} of the threads run only when no other can{for}",
		.params = {{.name = "share", .type = FV_CHANCE, .min = 1, .max = ALL_OF_IT, .from = 10 * PERCENT,
			    .to = 80 * PERCENT, .def = 50 * PERCENT, .help = "the fraction of threads"},
			   FOR(10 * MS, 10 * SEC, 1 * SEC)},
		.effects = {EFFECT_PICKS_PASSED, EFFECTS},
		.weight = 0.2,
	},

	{
		.name = "buggify", .group = FAULT_NODES, .level = LEVEL_LIGHT, .flags = KIND_WINDOW | KIND_FOR_RUN,
		.help = "makes a random subset of the program's simrun_buggify sites fire some of the time",
		.phrase = "{sites} of the buggify sites fire{p}{for}",
		.params = {{.name = "sites", .type = FV_CHANCE, .min = 1, .max = ALL_OF_IT, .from = 10 * PERCENT,
			    .to = 60 * PERCENT, .def = 25 * PERCENT, .help = "the fraction of sites"},
			   CHANCE(5, 50, 25, "the probability per evaluation"), FOR(0, 0, VCLOCK_NEVER)},
		.effects = {EFFECT_SITES_FIRED, EFFECTS},
		.weight = 1, .need = NEED_BUGGIFY_SITES,
	},
	{
		.name = "late-timer", .group = FAULT_NODES, .level = LEVEL_NAMED, .flags = KIND_WINDOW | KIND_WHOLE_NODE,
		.help = "a node's sleeps and timeouts end a little late, if possible together with one of another process",
		.phrase = "timers of {node} fire up to {by} late{for}",
		.params = {NODE, TIME("by", 1, 3600 * SEC, 1 * MS, 250 * MS, 250 * MS, "maximum delay; at most a quarter of the wait"),
			   FOR(1 * SEC, 600 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_TIMERS_DELAYED, EFFECTS},
		.mild = BRIEF("by"),
	},

	/* ---- network ---- */
	{
		.name = "partition", .group = FAULT_NETWORK, .level = LEVEL_LIGHT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "splits nodes into groups that cannot reach each other; packets are dropped, and TCP retransmits them",
		.phrase = "the network is partitioned{groups}{for}",
		.params = {{.name = "spec", .type = FV_WORD, .to = 3, .words = "halves|isolate|ring|bridge",
			    .help = "halves; one node isolated; each sees a different majority; two halves that share one node"},
			   {.name = "groups", .type = FV_GROUPS, .help = "explicit groups, as in n1+n2|n3"},
			   {.name = "nodes", .type = FV_NODES, .help = "the nodes to split, in this order; default: all, shuffled"},
			   FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
		.weight = 3,
	},
	{
		.name = "cut", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN | KIND_ONE_WAY,
		.help = "drops all packets in one direction",
		.phrase = "all packets{links} are dropped{for}",
		.params = {FROM, TO, NODES, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
		.weight = 1, .milder = "clog",
	},
	{
		.name = "clog", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "queues packets and delivers them all when the fault ends",
		.phrase = "packets{links} are held back{for}",
		.params = {FROM, TO, NODES, FOR(10 * MS, 5 * SEC, 1 * SEC)},
		.effects = {EFFECT_PACKETS_HELD, EFFECTS},
		.weight = 0.6, .plainer = "cut", .mild = BRIEF("for"),
	},
	{
		.name = "swizzle", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "clogs nodes one by one, then unclogs them one by one in a different order",
		.phrase = "nodes[ {nodes}] are clogged one by one{for}",
		.params = {{.name = "nodes", .type = FV_NODES, .help = "the nodes, in this order; default: a random subset"},
			   FOR(100 * MS, 10 * SEC, 2 * SEC)},
		.effects = {EFFECT_PACKETS_HELD, EFFECTS},
		.weight = 0.3,
	},
	{
		.name = "slow-link", .group = FAULT_NETWORK, .level = LEVEL_LIGHT, .flags = KIND_WINDOW,
		.help = "packets take longer",
		.phrase = "packets{links} take {delay} longer{for}",
		.params = {FROM, TO, NODES, TIME("delay", 0, 3600 * SEC, 1 * MS, 1 * SEC, 100 * MS, "how much longer"),
			   TIME("jitter", 0, 3600 * SEC, 1, 200 * MS, 0, "maximum additional random delay"),
			   {.name = "bandwidth", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .def = 0,
			    .help = "maximum bytes per second; 0: no limit"},
			   FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DELAYED, EFFECTS},
		.weight = 0.6, .plainer = "cut", .mild = BRIEF("delay"),
	},
	{
		.name = "reset", .group = FAULT_NETWORK, .level = LEVEL_LIGHT, .flags = KIND_WINDOW,
		.help = "resets TCP connections: the established ones, or each when it reaches a byte count",
		.phrase = "connections{links} are reset[ after {bytes}]{for}",
		.params = {FROM, TO, NODES, AT_BYTE, CONNECTIONS, FOR(10 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_CONNECTIONS_RESET, EFFECTS},
		.weight = 1, .milder = "clog",
	},
	{
		.name = "half-close", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "ends TCP connections in one direction: the receiver reads EOF, the sender is not notified, and its data is lost",
		.phrase = "connections{links} are closed in one direction[ after {bytes}]{for}",
		.params = {FROM, TO, NODES, AT_BYTE, CONNECTIONS, FOR(10 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_CONNECTIONS_ENDED, EFFECTS},
		.weight = 0.2, .milder = "clog",
	},
	{
		.name = "syn-drop", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "new TCP connections cannot be made; established ones continue",
		.phrase = "attempts to connect{links} get no answer{p}{for}",
		.params = {FROM, TO, NODES, CHANCE(20, 100, 100, "how likely each"), FOR(100 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
		.weight = 0.2, .plainer = "cut",
	},
	{
		.name = "refuse", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "refuses new TCP connections, as if no process listened; established ones continue",
		.phrase = "new connections{links} are refused{p}{for}",
		.params = {FROM, TO, NODES, CHANCE(20, 100, 100, "how likely each"), FOR(100 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_CONNECTIONS_REFUSED, EFFECTS},
		.weight = 0.2,
	},
	{
		.name = "backlog", .group = FAULT_NETWORK, .level = LEVEL_HEAVY, .flags = KIND_WINDOW,
		.help = "shrinks the accept queue of listeners; connection attempts that do not fit get no answer",
		.phrase = "accept queues have room for {room} of the connections{links}{for}",
		.params = {FROM, TO, NODES, {.name = "room", .type = FV_COUNT, .min = 0, .max = 1 << 20, .from = 1, .to = 8, .def = 1,
					     .help = "the queue length"}, FOR(100 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
		.plainer = "cut",
	},
	{
		.name = "full", .group = FAULT_NETWORK, .level = LEVEL_HEAVY, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "TCP send buffers are nearly full: writers block, get EAGAIN or make short writes",
		.phrase = "send buffers{links} are full[ at {bytes}]{for}",
		.params = {FROM, TO, NODES, {.name = "bytes", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .from = 1, .to = 64 << 10,
					     .def = 0, .help = "maximum bytes in flight; 0: nothing can be written"},
			   FOR(10 * MS, 5 * SEC, 1 * SEC)},
		.effects = {EFFECT_WRITES_HELD, EFFECTS},
		.plainer = "cut",
	},
	{
		.name = "loss", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "drops packets; TCP retransmits them, so they arrive late",
		.phrase = "packets{links} are lost{p}{for}",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
		.weight = 0.3, .plainer = "cut",
	},
	{
		.name = "duplicate", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "datagrams arrive twice",
		.phrase = "datagrams{links} arrive twice{p}{for}",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DUPLICATED, EFFECTS},
		.weight = 1, .need = NEED_DATAGRAMS,
	},
	{
		.name = "reorder", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "reorders datagrams",
		.phrase = "datagrams{links} are reordered{p}{for}",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST,
			   TIME("delay", 1, 3600 * SEC, 1 * MS, 1 * SEC, 10 * MS, "maximum delay of a datagram"),
			   FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_REORDERED, EFFECTS},
		.weight = 1, .need = NEED_DATAGRAMS,
	},
	{
		.name = "corrupt", .group = FAULT_NETWORK, .level = LEVEL_NAMED, .flags = KIND_WINDOW,
		.help = "flips a bit in a datagram (in no preset, as checksums catch nearly all such errors)",
		.phrase = "datagrams{links} are corrupted{p}{for}",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_CORRUPTED, EFFECTS},
	},
	{
		.name = "corrupt-stream", .group = FAULT_NETWORK, .level = LEVEL_NAMED, .flags = KIND_WINDOW,
		.help = "flips a bit in TCP data, undetected by the checksum (in no preset, as this is rare)",
		.phrase = "TCP data{links} is corrupted{p}{for}",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "the probability per segment"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_CORRUPTED, EFFECTS},
	},
	{
		.name = "late-message", .group = FAULT_NETWORK, .level = LEVEL_NAMED, .flags = KIND_MESSAGE | KIND_WINDOW | KIND_DOWN,
		.help = "holds one TCP message and what follows it in its direction; other connections continue",
		.phrase = "{message} is held back{for}",
		.params = {WHICH, FOR(10 * MS, 10 * SEC, 1 * SEC),
			   {.name = "local", .type = FV_WORD, .words = "no|yes", .help = "whether messages within one node count too"}},
		.effects = {EFFECT_PACKETS_HELD, EFFECTS},
		.mild = BRIEF("for"),
	},
	{
		.name = "lost-message", .group = FAULT_NETWORK, .level = LEVEL_NAMED, .flags = KIND_MESSAGE,
		.help = "loses one TCP message and resets its connection",
		.phrase = "{message} is lost and its connection is reset",
		.params = {WHICH},
		.effects = {EFFECT_CONNECTIONS_RESET, EFFECTS},
		.milder = "late-message",
	},
	{
		.name = "silence", .group = FAULT_NETWORK, .level = LEVEL_NAMED, .flags = KIND_MESSAGE | KIND_WINDOW | KIND_DOWN,
		.help = "drops all packets of one TCP connection from a message on, as when a NAT forgets it; ends with a reset",
		.phrase = "{message} is lost and its connection goes silent{for}",
		.params = {WHICH, FOR(1 * SEC, 900 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECT_CONNECTIONS_RESET, EFFECTS},
		.plainer = "lost-message",
	},
	{
		.name = "resolve", .group = FAULT_NETWORK, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "host name lookups fail: /etc/hosts is missing and no name server answers",
		.phrase = "{call:name resolution} fails{p}{for}",
		.params = {WHOSE, CHANCE(50, 100, 100, "how likely each"), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "open+openat+openat2+connect+sendto+sendmsg+sendmmsg+write+writev",
	},

	/* ---- calls ---- */
	{
		.name = "short", .group = FAULT_CALLS, .level = LEVEL_DEFAULT, .flags = KIND_CALL | KIND_WINDOW,
		.help = "short reads and writes; as a random fault: on TCP only, where a kernel could cause them",
		.phrase = "{call:a read or write} is cut short[ to {bytes}]{p}{for}",
		.params = {WHOSE, CHANCE(5, 50, 100, "how likely each"),
			   {.name = "bytes", .type = FV_BYTES, .min = 1, .max = 1 << 30, .from = 0, .to = 0, .def = 0,
			    .help = "maximum bytes; default: random each time"},
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_SHORTENED, EFFECTS},
		.calls = "%read+%write",
		.weight = 0.2, .need = NEED_SENDS,
	},
	{
		.name = "eintr", .group = FAULT_CALLS, .level = LEVEL_DEFAULT, .flags = KIND_CALL | KIND_WINDOW,
		.help = "blocking syscalls fail with EINTR; as a random fault: only where a signal handler that has already run could "
			"cause it",
		.phrase = "{call:a blocking syscall} fails with EINTR{p}{for}",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_INTERRUPTED, EFFECTS},
		.calls = "%wait",
		.weight = 0.1,
	},
	{
		.name = "eagain", .group = FAULT_CALLS, .level = LEVEL_DEFAULT, .flags = KIND_CALL | KIND_WINDOW,
		.help = "non-blocking descriptors return EAGAIN for a while; as a random fault: on TCP and UDP only, where a kernel could "
			"do so",
		.phrase = "{call:a read or write} fails with EAGAIN{p}{for}",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   TIME("wait", 1, 3600 * SEC, 10 * US, 20 * MS, 1 * MS, "time until the descriptor is ready again"),
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "%read+%write+accept+accept4",
		.weight = 0.2, .need = NEED_SENDS,
	},
	{
		.name = "delay", .group = FAULT_CALLS, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW,
		.help = "calls begin later",
		.phrase = "{call:a syscall} is delayed{stall}{p}{for}",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   TIME("by", 1, VCLOCK_NEVER, 100 * US, 2 * SEC, 100 * MS, "how much later"),
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_DELAYED, EFFECTS},
		.calls = "%file+%net+%sync",
		.plainer = "pause",
	},
	{
		.name = "errno", .group = FAULT_CALLS, .level = LEVEL_NONE, .flags = KIND_CALL | KIND_WINDOW,
		.help = "syscalls fail with a given errno; explicit faults only",
		.phrase = "{call:a syscall} fails with {errno}{p}{for}",
		.params = {WHOSE, CHANCE(0, 0, 100, "how likely each"),
			   {.name = "errno", .type = FV_ERRNO, .required = true, .help = "the error, for example errno=ENOSPC"},
			   FOR(0, 0, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
	},
	{
		.name = "fork", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "process creation fails",
		.phrase = "{call:process creation} fails with {errno}{p}{for}",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(EAGAIN), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "fork+vfork+clone+clone3",
	},
	{
		.name = "thread", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "thread creation fails",
		.phrase = "{call:thread creation} fails with {errno}{p}{for}",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(EAGAIN), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "clone+clone3",
	},
	{
		.name = "enomem", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "memory allocation fails (mmap, mremap, brk)",
		.phrase = "{call:memory allocation} fails with {errno}{p}{for}",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(ENOMEM), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "%memory",
	},
	{
		.name = "emfile", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "file descriptor allocation fails",
		.phrase = "{call:descriptor allocation} fails with {errno}{p}{for}",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(EMFILE), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "%newfd",
	},

	/* ---- disks ---- */
	{
		.name = "power", .group = FAULT_DISKS, .level = LEVEL_HEAVY, .flags = KIND_DOWN | KIND_NODES_ONLY | KIND_DISK,
		.help = "power loss: the node's processes end, and writes that are not durable are lost, torn or reordered",
		.phrase = "{node} loses power[ together with {with}]{spec:| with a majority| with all nodes}{for}"
			  "{disk:| and gets an empty disk| and gets another disk}[ and is rolled back by {back}]",
		.params = {NODE, {.name = "with", .type = FV_NODES, .help = "other nodes that lose power at the same time"},
			   {.name = "spec", .type = FV_WORD, .to = 2, .words = "one|most|all",
			    .help = "that node; a majority; all nodes (unless `with` is given)"},
			   {.name = "moment", .type = FV_WORD, .to = 3, .words = "now|before-sync|after-sync|at-change",
			    .help = "the trigger once the fault is due: at once, at the node's next sync syscall, or at one that changes "
				    "files"},
			   DOWNTIME,
			   {.name = "policy", .type = FV_WORD, .to = 0, .words = DISK_POLICY_WORDS,
			    .help = "which pending operations survive; any: a random state that the file system allows"},
			   {.name = "state", .type = FV_COUNT, .min = 0, .max = 1 << 30, .def = 0,
			    .help = "for prefix, adversary and each: the state's number, from 1; 0: random"},
			   {.name = "disk", .type = FV_WORD, .to = 0, .words = "keep|wipe|swap",
			    .help = "wipe: the node restarts with an empty disk; swap: with the disk of the next node that lost power"},
			   TIME("back", 0, VCLOCK_NEVER, 0, 0, 0, "rolls the disk back by this much time, as from a snapshot, including "
				"durable data; 0s: no rollback"),
			   {.name = "stores", .type = FV_WORD, .to = 0, .words = "together|by-call",
			    .help = "stores to a page of a shared mapping form one operation between two syncs or writes of the file, or "
				    "between two syscalls of the node (slow)"},
			   {.name = "lose", .type = FV_TEXT, .check = disk_losses_check,
			    .help = "loses only these operations and those that need them, whatever the policy, as in "
				    "create:data/*@1+write:log"}},
		.effects = {EFFECT_PROCESSES_KILLED, EFFECT_CONNECTIONS_LOST, EFFECT_OPERATIONS_LOST, EFFECTS},
		.weight = 6, .need = NEED_FILES, .milder = "crash",
	},
	{
		.name = "fsync-error", .group = FAULT_DISKS, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW | KIND_DISK,
		.help = "writeback fails: fsync reports the error once, and the dirty pages are marked clean (btrfs: discarded)",
		.phrase = "{call:a sync} fails with {errno}{p}{for}",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"), ERRNO(EIO), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "fsync+fdatasync+msync",
	},
	{
		.name = "fsync-lie", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_DISK,
		.help = "fsync reports success but makes nothing durable",
		.phrase = "{call:a sync} makes nothing durable{p}{for}",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"),
			   {.name = "what", .type = FV_WORD, .to = 0, .words = "all|files|directories|dsync|mappings",
			    .help = "fsync of files or of directories, writes through O_DSYNC, msync"},
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_SYNCS_IGNORED, EFFECTS},
		.calls = "fsync+fdatasync+sync+syncfs+msync+write+pwrite64+writev+pwritev+pwritev2+sendfile+splice+copy_file_range",
	},
	{
		.name = "disk-error", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "reading or writing a file fails",
		.phrase = "{call:a read or write} fails with {errno}{p}{for}",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"), ERRNO(EIO), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "read+pread64+readv+preadv+preadv2+write+pwrite64+writev+pwritev+pwritev2+sendfile+copy_file_range+splice",
	},
	{
		.name = "disk-full", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "the disk is full: files cannot grow or be created until space is freed",
		.phrase = "{call:a write} finds the disk full{p}{for}",
		.params = {WHOSE, {.name = "free", .type = FV_BYTES, .min = 0, .max = 1ll << 50, .from = 1, .to = 64 << 10, .def = 0,
				   .help = "bytes left; the write that exceeds them is short, and the next one fails"},
			   ERRNO(ENOSPC), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECT_CALLS_SHORTENED, EFFECTS},
		.calls = "write+pwrite64+writev+pwritev+pwritev2+fallocate+open+openat+creat+mkdir+mkdirat+mknod+mknodat+symlink+"
			 "symlinkat+sendfile+copy_file_range+splice",
	},
	{
		.name = "disk-readonly", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "the file system is read-only (EROFS), as after errors=remount-ro",
		.phrase = "{call:a write} finds the file system read-only{p}{for}",
		.params = {WHOSE, CHANCE(0, 0, 100, "how likely each"), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "write+pwrite64+writev+pwritev+pwritev2+ftruncate+fallocate+open+openat+creat+truncate+mkdir+mkdirat+mknod+"
			 "mknodat+symlink+symlinkat+link+linkat+unlink+unlinkat+rmdir+rename+renameat+renameat2+sendfile+"
			 "copy_file_range+splice+chmod+fchmod+fchmodat+chown+fchown+lchown+fchownat+utime+utimes+futimesat+utimensat+"
			 "setxattr+lsetxattr+fsetxattr+removexattr+lremovexattr+fremovexattr",
	},
	{
		.name = "disk-slow", .group = FAULT_DISKS, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW | KIND_STALL,
		.help = "reads and syncs take longer, or never finish (by=forever)",
		.phrase = "{call:a read or sync} is delayed{stall}{p}{for}",
		.params = {WHOSE, CHANCE(1, 100, 100, "how likely each"),
			   TIME("by", 1, VCLOCK_NEVER, 100 * US, 2 * SEC, 100 * MS, "how much longer"),
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_DELAYED, EFFECTS},
		.calls = "fsync+fdatasync+sync+syncfs+msync+read+pread64+readv+preadv+preadv2+sendfile+copy_file_range+splice",
		.weight = 3, .need = NEED_FILES, .plainer = "pause",
	},
	{
		.name = "bad-write", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "silently corrupts a write: it is lost, overwrites other data, or has a bit flipped",
		.phrase = "{call:a write} {how:is lost|is misdirected|has a bit flipped}{p}{for}",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   {.name = "how", .type = FV_WORD, .to = 2, .words = "lost|misdirected|flipped", .help = "the kind of corruption"},
			   {.name = "distance", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .from = 0, .to = 0, .def = 4096,
			    .help = "misdirected: this many bytes before the intended offset, or after it at the start of the file"},
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_WRITES_SPOILED, EFFECTS},
		.calls = "write+pwrite64+writev+pwritev+pwritev2+sendfile+copy_file_range+splice",
	},
	{
		.name = "bad-read", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "a read silently returns wrong data; the next read may be correct",
		.phrase = "{call:a read} returns {how:another block|a flipped bit|zeros|random bytes}{p}{for}",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   {.name = "how", .type = FV_WORD, .to = 3, .words = "misdirected|flipped|zero|garbage",
			    .help = "another block of the file; a flipped bit; zeros; random bytes"},
			   {.name = "distance", .type = FV_BYTES, .min = 1, .max = 1ll << 40, .from = 0, .to = 0, .def = 4096,
			    .help = "misdirected: this many bytes before the requested offset, or after it at the start of the file"},
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_READS_SPOILED, EFFECTS},
		.calls = "read+pread64+readv+preadv+preadv2+sendfile+copy_file_range+splice",
	},
	{
		.name = "bit-rot", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_NODES_ONLY | KIND_DISK,
		.help = "corrupts data at rest in a file that the node has written",
		.phrase = "a file[ {files}] of {node} {how:gets a flipped bit|gets zeros|gets random bytes|is truncated|gets old data}",
		.params = {NODE, {.name = "files", .type = FV_TEXT, .help = "a pattern as for path=; default: any file"},
			   {.name = "how", .type = FV_WORD, .to = 4, .words = "flip|zero|garbage|truncate|stale",
			    .help = "a flipped bit; a block of zeros; a block of random bytes; truncation; a block's previous contents"},
			   {.name = "offset", .type = FV_BYTES, .min = -1, .max = 1ll << 50, .def = -1,
			    .help = "the offset; default: random"},
			   {.name = "bytes", .type = FV_BYTES, .min = 1, .max = 1 << 30, .from = 1, .to = 4096, .def = 4096,
			    .help = "number of bytes (flip: one bit)"}},
		.effects = {EFFECT_BYTES_SPOILED, EFFECTS},
	},

	/* ---- clocks ---- */
	{
		.name = "clock-jump", .group = FAULT_CLOCKS, .level = LEVEL_LIGHT, .flags = KIND_WINDOW | KIND_NODES_ONLY,
		.help = "steps a node's wall clock",
		.phrase = "the clock of {node} jumps by {by}{for}",
		.params = {NODE, {.name = "by", .type = FV_TIME, .required = true, .min = -(10 * YEAR), .max = 10 * YEAR, .from = 10 * MS,
				  .to = 300 * SEC, .help = "the step; negative goes backwards"},
			   FOR(0, 0, VCLOCK_NEVER)},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
		.weight = 1.2, .need = NEED_WALL_CLOCK,
	},
	{
		.name = "clock-drift", .group = FAULT_CLOCKS, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_NODES_ONLY,
		.help = "a node's wall clock runs too fast or too slowly",
		.phrase = "the clock of {node} drifts by {by}{for}",
		.params = {NODE, {.name = "by", .type = FV_PPM, .required = true, .min = -900000, .max = 10000000, .from = 50,
				  .to = 500000, .help = "as in 200ppm, -5%; 100% is twice as fast"},
			   FOR(1 * SEC, 600 * SEC, 60 * SEC)},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
		.weight = 0.2, .need = NEED_WALL_CLOCK,
	},
	{
		.name = "clock-strobe", .group = FAULT_CLOCKS, .level = LEVEL_HEAVY, .flags = KIND_WINDOW | KIND_NODES_ONLY,
		.help = "a node's wall clock jumps back and forth",
		.phrase = "the clock of {node} jumps back and forth by {by}{for}",
		.params = {NODE, TIME("by", 1, 10 * YEAR, 4 * MS, 262 * SEC, 200 * MS, "how far"),
			   TIME("period", 1 * US, 3600 * SEC, 1 * MS, 1 * SEC, 10 * MS, "the duration of each jump"),
			   FOR(10 * MS, 32 * SEC, 5 * SEC)},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
		.weight = 0.1, .need = NEED_WALL_CLOCK,
	},
	{
		.name = "suspend", .group = FAULT_CLOCKS, .level = LEVEL_HEAVY, .flags = KIND_WINDOW | KIND_DOWN | KIND_NODES_ONLY,
		.help = "suspends a node's machine: nothing runs on it or reaches it, and its CLOCK_MONOTONIC stops",
		.phrase = "the machine of {node} is suspended{for}",
		.params = {NODE, TIME("for", 1, 10 * YEAR, 100 * MS, 60 * SEC, 5 * SEC, "how long")},
		.effects = {EFFECT_TURNS_HELD, EFFECT_TIMERS_MOVED, EFFECT_PACKETS_DROPPED, EFFECTS},
		.plainer = "pause",
	},
	{
		.name = "leap", .group = FAULT_CLOCKS, .level = LEVEL_DEFAULT, .flags = KIND_NODES_ONLY,
		.help = "a leap second: a node's wall clock repeats or skips a second while CLOCK_TAI continues",
		.phrase = "the clock of {node} {second:repeats|skips} a second",
		.params = {NODE, {.name = "second", .type = FV_WORD, .to = 1, .words = "insert|delete", .help = "insert repeats one"}},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
		.weight = 0.1, .need = NEED_WALL_CLOCK,
	},

	/* ---- the run ---- */
	{
		.name = "start-delay", .group = FAULT_RUN, .level = LEVEL_NAMED, .flags = KIND_WINDOW | KIND_NODES_ONLY | KIND_AT_START,
		.help = "delays the first start of a node, also during setup; takes no trigger",
		.phrase = "the first start of {node} is delayed{for}",
		.params = {{.name = "node", .type = FV_NODE, .help = "the target node; default: one of the first to start"},
			   FOR(1 * MS, 5 * SEC, 1 * SEC)},
		.effects = {EFFECT_TURNS_HELD, EFFECTS},
		.weight = 1, .need = NEED_OTHER_NODES,
	},
	{
		.name = "reseed", .group = FAULT_RUN, .level = LEVEL_NONE, .flags = KIND_NO_FAULT,
		.help = "all random streams of the run continue from another seed; fires in every phase",
		.phrase = "the {streams:random|scheduler's} choices continue from seed {seed}[, with the policy {sched}]",
		.params = {{.name = "seed", .type = FV_SEED, .required = true, .help = "the new seed"},
			   /* After the first word, as in enum sched_policy. */
			   {.name = "sched", .type = FV_WORD, .words = "same|random|sticky|pct|fifo",
			    .help = "the scheduling policy from then on"},
			   {.name = "streams", .type = FV_WORD, .words = "all|schedule",
			    .help = "the random streams that change: all, or only the scheduler's"}},
		.effects = {EFFECT_RESEEDS, EFFECTS},
	},
	{
		.name = "moving-outage", .group = FAULT_RUN, .level = LEVEL_NAMED, .flags = GENERATOR,
		.help = "one outage moves from node to node, each time just before that node sends to another target",
		.phrase = "{outage:a partition|a clog|a pause} moves to the sender of one message in {sends}",
		.params = {{.name = "outage", .type = FV_WORD, .to = 2, .words = "partition|clog|pause",
			    .help = "the node is isolated; its outgoing packets are held back; it is paused"},
			   {.name = "sends", .type = FV_COUNT, .min = 1, .max = 1 << 30, .from = 8, .to = 50, .def = 20,
			    .help = "mean number of messages between two faults"},
			   TIME("longest", 4, 3600 * SEC, 1 * SEC, 10 * SEC, 3 * SEC,
				"an outage that does not move ends after a quarter to all of this time"),
			   {.name = "resets", .type = FV_WORD, .to = 1, .words = "none|half",
			    .help = "the share of faults that reset the sender's connections instead"}, MOST_FAULTS},
		.effects = {EFFECT_FAULTS_CHOSEN, EFFECTS},
	},
	{
		.name = "crash-at-change", .group = FAULT_RUN, .level = LEVEL_NAMED, .flags = GENERATOR,
		.help = "brief crashes just after changes of files, as often for a rare sort of change as for a common one",
		.phrase = "nodes crash after one file change in {changes}",
		.params = AT_CHANGE_PARAMS,
		.effects = {EFFECT_FAULTS_CHOSEN, EFFECTS},
	},
	{
		.name = "power-at-change", .group = FAULT_RUN, .level = LEVEL_NAMED, .flags = GENERATOR | KIND_DISK,
		.help = "the same with power losses",
		.phrase = "nodes lose power after one file change in {changes}",
		.params = AT_CHANGE_PARAMS,
		.effects = {EFFECT_FAULTS_CHOSEN, EFFECTS},
	},
	{
		.name = "longer-load", .group = FAULT_RUN, .level = LEVEL_NONE, .flags = KIND_NO_FAULT | KIND_FOR_RUN,
		.help = "the load of simrun workload lasts longer, as far as the duration of the run allows",
		.phrase = "the load lasts {by} longer",
		.params = {TIME("by", 1, 86400 * SEC, 0, 0, 10 * SEC, "how much longer")},
		.effects = {EFFECT_LOADS_LENGTHENED, EFFECTS},
	},
};

unsigned fault_nkinds(void)
{
	return ARRAY_LEN(fault_kinds);
}
