#include "config/fault_kind.h"

#include "base/mem.h"
#include "vclock/clock.h"

#include <errno.h>
#include <string.h>

#define US NS_PER_US
#define MS NS_PER_MS
#define SEC NS_PER_S
#define PERCENT 10000ll /* of FV_CHANCE */
#define ALL_OF_IT (100 * PERCENT)

/* Settings: TIME(name, allowed min, max, drawn from, to, default, help) and so on. */
#define TIME(n, lo, hi, a, b, d, h) {.name = n, .type = FV_TIME, .min = lo, .max = hi, .from = a, .to = b, .def = d, .help = h}
#define FOR(a, b, d) TIME("for", 1, VCLOCK_NEVER, a, b, d, "how long")
#define NODE {.name = "node", .type = FV_NODE, .help = "the node; one of them, if none is named"}
#define WHOSE {.name = "node", .type = FV_NODE, .help = "whose calls; any node's, if none is named"}
#define FROM {.name = "from", .type = FV_NODES, .help = "the senders; all, if none is named"}
#define TO {.name = "to", .type = FV_NODES, .help = "the receivers; all, if none is named"}
#define NODES {.name = "nodes", .type = FV_NODES, .help = "of one: all its links; of several: those between them, both ways"}
#define YEAR (365 * 86400 * NS_PER_S)
#define CHANCE(a, b, d, h) \
	{.name = "p", .type = FV_CHANCE, .min = 1, .max = ALL_OF_IT, .from = (a) * PERCENT, .to = (b) * PERCENT, \
	 .def = (d) * PERCENT, .help = h}
#define BURST {.name = "burst", .type = FV_COUNT, .min = 1, .max = 100000, .from = 1, .to = 32, .def = 1, \
	       .help = "how many in a row, on average; 1: each by itself"}
#define CONNECTIONS {.name = "count", .type = FV_COUNT, .min = 1, .max = 1 << 20, .from = 1, .to = 8, .def = 1 << 20, \
		     .help = "how many connections at most"}
#define AT_BYTE {.name = "bytes", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .from = 1, .to = 64 << 10, .def = 0, \
		 .help = "after so many bytes in one direction; 0: at once"}
#define ERRNO(d) {.name = "errno", .type = FV_ERRNO, .def = d, .help = "the error that it fails with"}

/* As enum disk_policy has them, after the draw. */
#define DISK_POLICY_WORDS "any|none-lost|all-lost|prefix|ext4-ordered|posix-random|adversary|each"
#define DOWNTIME TIME("downtime", 0, VCLOCK_NEVER, 20 * MS, 5 * SEC, 1 * SEC, "until it is started again")

#define MOMENT {.name = "moment", .type = FV_WORD, .to = 1, .words = "now|at-write", \
		.help = "when its time has come: at once, or about one of the node's next calls that write, send or make durable"}

const struct fault_kind fault_kinds[] = {
	/* ---- nodes ---- */
	{
		.name = "crash", .group = FAULT_NODES, .level = LEVEL_LIGHT, .flags = KIND_DOWN | KIND_NODES_ONLY,
		.help = "kills all processes of a node at once and starts it again; its files keep what was written",
		.params = {NODE, DOWNTIME, MOMENT},
		.effects = {EFFECT_PROCESSES_KILLED, EFFECT_CONNECTIONS_LOST, EFFECTS},
	},
	{
		.name = "stop", .group = FAULT_NODES, .level = LEVEL_DEFAULT, .flags = KIND_DOWN | KIND_NODES_ONLY,
		.help = "asks a node to end (SIGTERM), kills what is left after a grace, and starts it again",
		.params = {NODE, TIME("grace", 0, VCLOCK_NEVER, 1 * MS, 2 * SEC, 1 * SEC, "from SIGTERM to SIGKILL"), DOWNTIME},
		.effects = {EFFECT_PROCESSES_KILLED, EFFECT_CONNECTIONS_LOST, EFFECTS},
	},
	{
		.name = "pause", .group = FAULT_NODES, .level = LEVEL_LIGHT, .flags = KIND_WINDOW | KIND_DOWN | KIND_NODES_ONLY,
		.help = "no thread of a node runs, while time and its network go on (as after SIGSTOP, but nobody is told)",
		.params = {NODE, FOR(5 * MS, 10 * SEC, 1 * SEC), MOMENT},
		.effects = {EFFECT_TURNS_HELD, EFFECTS},
	},
	{
		.name = "pause-thread", .group = FAULT_NODES, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "one thread of a node does not run: the one that made the call, or any",
		.params = {NODE, FOR(1 * MS, 2 * SEC, 100 * MS), MOMENT},
		.effects = {EFFECT_TURNS_HELD, EFFECTS},
	},
	{
		.name = "slow", .group = FAULT_NODES, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "every call of a node takes so much longer",
		.params = {NODE, TIME("each", 1, 3600 * SEC, 5 * US, 2 * MS, 100 * US, "what each call takes more"),
			   FOR(50 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_CALLS_DELAYED, EFFECTS},
	},
	{
		.name = "unfair", .group = FAULT_NODES, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "some threads of all nodes run only when no other can",
		.params = {{.name = "share", .type = FV_CHANCE, .min = 1, .max = ALL_OF_IT, .from = 10 * PERCENT,
			    .to = 80 * PERCENT, .def = 50 * PERCENT, .help = "how many of the threads"},
			   FOR(10 * MS, 10 * SEC, 1 * SEC)},
		.effects = {EFFECT_PICKS_PASSED, EFFECTS},
	},

	{
		.name = "buggify", .group = FAULT_NODES, .level = LEVEL_LIGHT, .flags = KIND_WINDOW | KIND_FOR_RUN,
		.help = "sites of the program's own code (simrun_buggify) misbehave: some sites, some of the times",
		.params = {{.name = "sites", .type = FV_CHANCE, .min = 1, .max = ALL_OF_IT, .from = 10 * PERCENT,
			    .to = 60 * PERCENT, .def = 25 * PERCENT, .help = "how many of the sites"},
			   CHANCE(5, 50, 25, "how likely each time"), FOR(0, 0, VCLOCK_NEVER)},
		.effects = {EFFECT_SITES_FIRED, EFFECTS},
	},

	/* ---- network ---- */
	{
		.name = "partition", .group = FAULT_NETWORK, .level = LEVEL_LIGHT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "groups of nodes do not reach each other; what would arrive is lost and, by TCP, sent again",
		.params = {{.name = "spec", .type = FV_WORD, .to = 3, .words = "halves|isolate|ring|bridge",
			    .help = "halves; one against all; each sees another majority; two halves that share one node"},
			   {.name = "groups", .type = FV_GROUPS, .help = "the groups themselves, as in n1+n2|n3"},
			   {.name = "nodes", .type = FV_NODES, .help = "among these, in this order; if none is named, all, shuffled"},
			   FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
	},
	{
		.name = "cut", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "nothing arrives in one direction",
		.params = {FROM, TO, NODES, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
	},
	{
		.name = "clog", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "packets are held, and all arrive when it ends",
		.params = {FROM, TO, NODES, FOR(10 * MS, 5 * SEC, 1 * SEC)},
		.effects = {EFFECT_PACKETS_HELD, EFFECTS},
	},
	{
		.name = "swizzle", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "nodes are clogged one after the other, and set free one after the other in another order",
		.params = {{.name = "nodes", .type = FV_NODES, .help = "these, in this order; some, if none is named"},
			   FOR(100 * MS, 10 * SEC, 2 * SEC)},
		.effects = {EFFECT_PACKETS_HELD, EFFECTS},
	},
	{
		.name = "slow-link", .group = FAULT_NETWORK, .level = LEVEL_LIGHT, .flags = KIND_WINDOW,
		.help = "packets take longer",
		.params = {FROM, TO, NODES, TIME("delay", 0, 3600 * SEC, 1 * MS, 1 * SEC, 100 * MS, "how much longer"),
			   TIME("jitter", 0, 3600 * SEC, 1, 200 * MS, 0, "and up to so much more"),
			   {.name = "bandwidth", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .def = 0,
			    .help = "bytes a second at most; 0: no bound"},
			   FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DELAYED, EFFECTS},
	},
	{
		.name = "reset", .group = FAULT_NETWORK, .level = LEVEL_LIGHT, .flags = KIND_WINDOW,
		.help = "TCP connections are reset: those that stand, or each when its data reach a byte",
		.params = {FROM, TO, NODES, AT_BYTE, CONNECTIONS, FOR(10 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_CONNECTIONS_RESET, EFFECTS},
	},
	{
		.name = "half-close", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "TCP connections end in one direction: the receiver reads the end, the sender is told nothing, "
			"and what it sends is lost",
		.params = {FROM, TO, NODES, AT_BYTE, CONNECTIONS, FOR(10 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_CONNECTIONS_ENDED, EFFECTS},
	},
	{
		.name = "syn-drop", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "new TCP connections cannot be made; those that stand go on",
		.params = {FROM, TO, NODES, CHANCE(20, 100, 100, "how likely each"), FOR(100 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
	},
	{
		.name = "refuse", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "new TCP connections are refused, as by a machine where nobody listens; those that stand go on",
		.params = {FROM, TO, NODES, CHANCE(20, 100, 100, "how likely each"), FOR(100 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_CONNECTIONS_REFUSED, EFFECTS},
	},
	{
		.name = "backlog", .group = FAULT_NETWORK, .level = LEVEL_HEAVY, .flags = KIND_WINDOW,
		.help = "listeners have little room for connections that wait to be accepted; what finds none is not answered",
		.params = {FROM, TO, NODES, {.name = "room", .type = FV_COUNT, .min = 0, .max = 1 << 20, .from = 1, .to = 8, .def = 1,
					     .help = "how many may wait"}, FOR(100 * MS, 10 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
	},
	{
		.name = "full", .group = FAULT_NETWORK, .level = LEVEL_HEAVY, .flags = KIND_WINDOW | KIND_DOWN,
		.help = "send buffers of TCP connections are nearly full: writers wait, get EAGAIN or write a part",
		.params = {FROM, TO, NODES, {.name = "bytes", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .from = 1, .to = 64 << 10,
					     .def = 0, .help = "how many may be under way; 0: nothing can be written"},
			   FOR(10 * MS, 5 * SEC, 1 * SEC)},
		.effects = {EFFECT_WRITES_HELD, EFFECTS},
	},
	{
		.name = "loss", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "packets are lost; TCP sends them again, so that they are late",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DROPPED, EFFECTS},
	},
	{
		.name = "duplicate", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "datagrams arrive twice",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_DUPLICATED, EFFECTS},
	},
	{
		.name = "reorder", .group = FAULT_NETWORK, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW,
		.help = "datagrams overtake each other",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST,
			   TIME("delay", 1, 3600 * SEC, 1 * MS, 1 * SEC, 10 * MS, "how much later one may come"),
			   FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_REORDERED, EFFECTS},
	},
	{
		.name = "corrupt", .group = FAULT_NETWORK, .level = LEVEL_NAMED, .flags = KIND_WINDOW,
		.help = "a bit of a datagram is flipped (checksums find nearly all such, so no preset has it)",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_CORRUPTED, EFFECTS},
	},
	{
		.name = "corrupt-stream", .group = FAULT_NETWORK, .level = LEVEL_NAMED, .flags = KIND_WINDOW,
		.help = "a bit of what arrives in a TCP connection is flipped, past its checksum (rare, so no preset has it)",
		.params = {FROM, TO, NODES, CHANCE(1, 75, 20, "how likely each segment"), BURST, FOR(100 * MS, 20 * SEC, 5 * SEC)},
		.effects = {EFFECT_PACKETS_CORRUPTED, EFFECTS},
	},
	{
		.name = "resolve", .group = FAULT_NETWORK, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "names of hosts are not found: /etc/hosts is not there, no name server answers",
		.params = {WHOSE, CHANCE(50, 100, 100, "how likely each"), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "open+openat+openat2+connect+sendto",
	},

	/* ---- calls ---- */
	{
		.name = "short", .group = FAULT_CALLS, .level = LEVEL_DEFAULT, .flags = KIND_CALL | KIND_WINDOW,
		.help = "reads and writes move fewer bytes than they could; drawn: of TCP only, where a kernel would",
		.params = {WHOSE, CHANCE(5, 50, 100, "how likely each"),
			   {.name = "bytes", .type = FV_BYTES, .min = 1, .max = 1 << 30, .from = 0, .to = 0, .def = 0,
			    .help = "how many at most; drawn each time, if it is not said"},
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_SHORTENED, EFFECTS},
		.calls = "%read+%write",
	},
	{
		.name = "eintr", .group = FAULT_CALLS, .level = LEVEL_DEFAULT, .flags = KIND_CALL | KIND_WINDOW,
		.help = "calls that have to wait end with EINTR; drawn: only where a handler that has run before could be the cause",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_INTERRUPTED, EFFECTS},
		.calls = "%wait",
	},
	{
		.name = "eagain", .group = FAULT_CALLS, .level = LEVEL_DEFAULT, .flags = KIND_CALL | KIND_WINDOW,
		.help = "calls on descriptors that do not block say EAGAIN for a while; drawn: of TCP and UDP only, where a kernel would",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   TIME("wait", 1, 3600 * SEC, 10 * US, 20 * MS, 1 * MS, "until it is ready anew"),
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "%read+%write+accept+accept4",
	},
	{
		.name = "delay", .group = FAULT_CALLS, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW,
		.help = "calls begin later",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   TIME("by", 1, VCLOCK_NEVER, 100 * US, 2 * SEC, 100 * MS, "how much later"),
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_DELAYED, EFFECTS},
		.calls = "%file+%net+%sync",
	},
	{
		.name = "errno", .group = FAULT_CALLS, .level = LEVEL_NONE, .flags = KIND_CALL | KIND_WINDOW,
		.help = "calls fail; only as somebody writes it",
		.params = {WHOSE, CHANCE(0, 0, 100, "how likely each"),
			   {.name = "errno", .type = FV_ERRNO, .required = true, .help = "the error, for example errno=ENOSPC"},
			   FOR(0, 0, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
	},
	{
		.name = "fork", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "no new process can be made",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(EAGAIN), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "fork+vfork+clone+clone3",
	},
	{
		.name = "thread", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "no new thread can be made",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(EAGAIN), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "clone+clone3",
	},
	{
		.name = "enomem", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "no more memory is to be had (mmap, mremap, brk)",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(ENOMEM), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "%memory",
	},
	{
		.name = "emfile", .group = FAULT_CALLS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_OWN_CALLS,
		.help = "no more descriptors are to be had",
		.params = {WHOSE, CHANCE(10, 100, 100, "how likely each"), ERRNO(EMFILE), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "%newfd",
	},

	/* ---- disks ---- */
	{
		.name = "power", .group = FAULT_DISKS, .level = LEVEL_HEAVY, .flags = KIND_DOWN | KIND_NODES_ONLY | KIND_DISK,
		.help = "nodes lose power: their processes end, and what they had not made durable is lost, torn or reordered",
		.params = {NODE, {.name = "with", .type = FV_NODES, .help = "others that lose power at the same moment"},
			   {.name = "spec", .type = FV_WORD, .to = 2, .words = "one|most|all",
			    .help = "that node; a majority of all; all of them (when `with` says nothing)"},
			   {.name = "moment", .type = FV_WORD, .to = 3, .words = "now|before-sync|after-sync|at-change",
			    .help = "when its time has come: at once, at the node's next call that makes durable, or at one that changes "
				    "files"},
			   DOWNTIME,
			   {.name = "policy", .type = FV_WORD, .to = 0, .words = DISK_POLICY_WORDS,
			    .help = "what is left of pending operations; any: one that the file system can lead to is drawn"},
			   {.name = "state", .type = FV_COUNT, .min = 0, .max = 1 << 30, .def = 0,
			    .help = "prefix, adversary, each: which of the states, from 1 on; 0: drawn"},
			   {.name = "disk", .type = FV_WORD, .to = 0, .words = "keep|wipe|swap",
			    .help = "wipe: it comes back with an empty disk; swap: with that of the next that lost its power"},
			   TIME("back", 0, VCLOCK_NEVER, 0, 0, 0, "its disk comes back as it was so long ago, as from a snapshot, whatever "
				"was durable; 0s: no"),
			   {.name = "stores", .type = FV_WORD, .to = 0, .words = "together|by-call",
			    .help = "those to one page of a shared mapping are one operation from one sync or write of the file to "
				    "the next, or from one call of the node to the next (slow)"}},
		.effects = {EFFECT_PROCESSES_KILLED, EFFECT_CONNECTIONS_LOST, EFFECT_OPERATIONS_LOST, EFFECTS},
	},
	{
		.name = "fsync-error", .group = FAULT_DISKS, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW | KIND_DISK,
		.help = "writing back fails: fsync says so once, and what was dirty is clean from then on (btrfs: is gone)",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"), ERRNO(EIO), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "fsync+fdatasync+msync",
	},
	{
		.name = "fsync-lie", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW | KIND_DISK,
		.help = "fsync says that it is done, and nothing is durable",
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
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"), ERRNO(EIO), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "read+pread64+readv+preadv+preadv2+write+pwrite64+writev+pwritev+pwritev2+sendfile+copy_file_range+splice",
	},
	{
		.name = "disk-full", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "there is no more room: files cannot grow or be made, until it is freed again",
		.params = {WHOSE, {.name = "free", .type = FV_BYTES, .min = 0, .max = 1ll << 50, .from = 1, .to = 64 << 10, .def = 0,
				   .help = "so many bytes are left; the write that goes beyond is short, the next one fails"},
			   ERRNO(ENOSPC), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECT_CALLS_SHORTENED, EFFECTS},
		.calls = "write+pwrite64+writev+pwritev+pwritev2+fallocate+open+openat+creat+mkdir+mkdirat+mknod+mknodat+symlink+"
			 "symlinkat+sendfile+copy_file_range+splice",
	},
	{
		.name = "disk-readonly", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "nothing can be changed (EROFS), as after errors=remount-ro",
		.params = {WHOSE, CHANCE(0, 0, 100, "how likely each"), FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_FAILED, EFFECTS},
		.calls = "write+pwrite64+writev+pwritev+pwritev2+ftruncate+fallocate+open+openat+creat+truncate+mkdir+mkdirat+mknod+"
			 "mknodat+symlink+symlinkat+link+linkat+unlink+unlinkat+rmdir+rename+renameat+renameat2+sendfile+"
			 "copy_file_range+splice+chmod+fchmod+fchmodat+chown+fchown+lchown+fchownat+utime+utimes+futimesat+utimensat+"
			 "setxattr+lsetxattr+fsetxattr+removexattr+lremovexattr+fremovexattr",
	},
	{
		.name = "disk-slow", .group = FAULT_DISKS, .level = LEVEL_HEAVY, .flags = KIND_CALL | KIND_WINDOW,
		.help = "reading and making durable take longer, or never end (by=forever)",
		.params = {WHOSE, CHANCE(1, 100, 100, "how likely each"),
			   TIME("by", 1, VCLOCK_NEVER, 100 * US, 2 * SEC, 100 * MS, "how much longer"),
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_CALLS_DELAYED, EFFECTS},
		.calls = "fsync+fdatasync+sync+syncfs+msync+read+pread64+readv+preadv+preadv2+sendfile+copy_file_range+splice",
	},
	{
		.name = "bad-write", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "a write is done wrongly, and nobody is told: old data stay (lost), it overwrites others, a bit differs",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   {.name = "how", .type = FV_WORD, .to = 2, .words = "lost|misdirected|flipped", .help = "what the disk does"},
			   {.name = "distance", .type = FV_BYTES, .min = 0, .max = 1ll << 40, .from = 0, .to = 0, .def = 4096,
			    .help = "misdirected: so many bytes before where it should go, or behind at the file's beginning"},
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_WRITES_SPOILED, EFFECTS},
		.calls = "write+pwrite64+writev+pwritev+pwritev2+sendfile+copy_file_range+splice",
	},
	{
		.name = "bad-read", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_CALL | KIND_WINDOW,
		.help = "a read gives something else than what is there, and nobody is told; the next one may be right again",
		.params = {WHOSE, CHANCE(1, 30, 100, "how likely each"),
			   {.name = "how", .type = FV_WORD, .to = 3, .words = "misdirected|flipped|zero|garbage",
			    .help = "another block of the file; a bit differs; zeros; anything"},
			   {.name = "distance", .type = FV_BYTES, .min = 1, .max = 1ll << 40, .from = 0, .to = 0, .def = 4096,
			    .help = "misdirected: so many bytes before what was asked for, or behind at the file's beginning"},
			   FOR(50 * MS, 20 * SEC, VCLOCK_NEVER)},
		.effects = {EFFECT_READS_SPOILED, EFFECTS},
		.calls = "read+pread64+readv+preadv+preadv2+sendfile+copy_file_range+splice",
	},
	{
		.name = "bit-rot", .group = FAULT_DISKS, .level = LEVEL_NAMED, .flags = KIND_NODES_ONLY | KIND_DISK,
		.help = "data at rest go bad, in a file that the node has written",
		.params = {NODE, {.name = "files", .type = FV_TEXT, .help = "a pattern as of path=; any file, if nothing is said"},
			   {.name = "how", .type = FV_WORD, .to = 4, .words = "flip|zero|garbage|truncate|stale",
			    .help = "a bit; a block of zeros; of anything; the end is gone; a block as it was before it was written over"},
			   {.name = "offset", .type = FV_BYTES, .min = -1, .max = 1ll << 50, .def = -1,
			    .help = "where; drawn, if it is not said"},
			   {.name = "bytes", .type = FV_BYTES, .min = 1, .max = 1 << 30, .from = 1, .to = 4096, .def = 4096,
			    .help = "how many (flip: one bit)"}},
		.effects = {EFFECT_BYTES_SPOILED, EFFECTS},
	},

	/* ---- clocks ---- */
	{
		.name = "clock-jump", .group = FAULT_CLOCKS, .level = LEVEL_LIGHT, .flags = KIND_WINDOW | KIND_NODES_ONLY,
		.help = "a node's wall clock is set to another time",
		.params = {NODE, {.name = "by", .type = FV_TIME, .required = true, .min = -(10 * YEAR), .max = 10 * YEAR, .from = 10 * MS,
				  .to = 300 * SEC, .help = "forwards, or, with a minus, backwards"},
			   FOR(0, 0, VCLOCK_NEVER)},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
	},
	{
		.name = "clock-drift", .group = FAULT_CLOCKS, .level = LEVEL_DEFAULT, .flags = KIND_WINDOW | KIND_NODES_ONLY,
		.help = "a node's wall clock runs too fast or too slowly",
		.params = {NODE, {.name = "by", .type = FV_PPM, .required = true, .min = -900000, .max = 10000000, .from = 50,
				  .to = 500000, .help = "as in 200ppm, -5%; 100% is twice as fast"},
			   FOR(1 * SEC, 600 * SEC, 60 * SEC)},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
	},
	{
		.name = "clock-strobe", .group = FAULT_CLOCKS, .level = LEVEL_HEAVY, .flags = KIND_WINDOW | KIND_NODES_ONLY,
		.help = "a node's wall clock jumps to and fro",
		.params = {NODE, TIME("by", 1, 10 * YEAR, 4 * MS, 262 * SEC, 200 * MS, "how far"),
			   TIME("period", 1 * US, 3600 * SEC, 1 * MS, 1 * SEC, 10 * MS, "how long each time"),
			   FOR(10 * MS, 32 * SEC, 5 * SEC)},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
	},
	{
		.name = "suspend", .group = FAULT_CLOCKS, .level = LEVEL_HEAVY, .flags = KIND_WINDOW | KIND_DOWN | KIND_NODES_ONLY,
		.help = "a node's machine sleeps: nothing runs there or reaches it, and its CLOCK_MONOTONIC stands still",
		.params = {NODE, TIME("for", 1, 10 * YEAR, 100 * MS, 60 * SEC, 5 * SEC, "how long")},
		.effects = {EFFECT_TURNS_HELD, EFFECT_TIMERS_MOVED, EFFECT_PACKETS_DROPPED, EFFECTS},
	},
	{
		.name = "leap", .group = FAULT_CLOCKS, .level = LEVEL_DEFAULT, .flags = KIND_NODES_ONLY,
		.help = "a leap second: a node's wall clock repeats a second, or leaves one out, and CLOCK_TAI goes on",
		.params = {NODE, {.name = "second", .type = FV_WORD, .to = 1, .words = "insert|delete", .help = "insert repeats one"}},
		.effects = {EFFECT_CLOCK_READS, EFFECT_TIMERS_MOVED, EFFECTS},
	},
};

unsigned fault_nkinds(void)
{
	return ARRAY_LEN(fault_kinds);
}

const struct fault_kind *fault_kind_find(const char *name, size_t len)
{
	for (size_t i = 0; i < ARRAY_LEN(fault_kinds); i++)
		if (strlen(fault_kinds[i].name) == len && !strncmp(fault_kinds[i].name, name, len))
			return &fault_kinds[i];
	return NULL;
}

int fault_param_index(const struct fault_kind *k, const char *name, size_t len)
{
	for (int i = 0; k->params[i].name; i++)
		if (strlen(k->params[i].name) == len && !strncmp(k->params[i].name, name, len))
			return i;
	return -1;
}

const char *fault_effect_name(enum fault_effect e)
{
	static const char *const names[] = {
		[EFFECT_PROCESSES_KILLED] = "processes_killed",
		[EFFECT_CONNECTIONS_LOST] = "connections_lost",
		[EFFECT_CONNECTIONS_RESET] = "connections_reset",
		[EFFECT_CONNECTIONS_ENDED] = "connections_half_closed",
		[EFFECT_CONNECTIONS_REFUSED] = "connections_refused",
		[EFFECT_TURNS_HELD] = "turns_held",
		[EFFECT_CALLS_FAILED] = "calls_failed",
		[EFFECT_CALLS_SHORTENED] = "calls_shortened",
		[EFFECT_CALLS_INTERRUPTED] = "calls_interrupted",
		[EFFECT_CALLS_DELAYED] = "calls_delayed",
		[EFFECT_PICKS_PASSED] = "picks_passed",
		[EFFECT_PACKETS_DROPPED] = "packets_dropped",
		[EFFECT_PACKETS_HELD] = "packets_held",
		[EFFECT_PACKETS_DELAYED] = "packets_delayed",
		[EFFECT_PACKETS_DUPLICATED] = "packets_duplicated",
		[EFFECT_PACKETS_REORDERED] = "packets_reordered",
		[EFFECT_PACKETS_CORRUPTED] = "packets_corrupted",
		[EFFECT_WRITES_HELD] = "writes_held",
		[EFFECT_CLOCK_READS] = "clock_reads",
		[EFFECT_TIMERS_MOVED] = "timers_moved",
		[EFFECT_SITES_FIRED] = "sites_fired",
		[EFFECT_OPERATIONS_LOST] = "operations_lost",
		[EFFECT_SYNCS_IGNORED] = "syncs_ignored",
		[EFFECT_WRITES_SPOILED] = "writes_spoiled",
		[EFFECT_READS_SPOILED] = "reads_spoiled",
		[EFFECT_BYTES_SPOILED] = "bytes_spoiled",
	};

	return names[e];
}

const char *fault_group_name(enum fault_group g)
{
	static const char *const names[] = {
		[FAULT_NODES] = "nodes", [FAULT_NETWORK] = "network", [FAULT_CALLS] = "calls", [FAULT_DISKS] = "disks",
		[FAULT_CLOCKS] = "clocks"};

	return names[g];
}

static const char *const levels[] = {[LEVEL_NONE] = "none", [LEVEL_LIGHT] = "light", [LEVEL_DEFAULT] = "default",
				     [LEVEL_HEAVY] = "heavy"};

const char *fault_level_name(enum fault_level l)
{
	return l < ARRAY_LEN(levels) ? levels[l] : "";
}

int fault_level_parse(const char *name, size_t len)
{
	for (size_t i = 0; i < ARRAY_LEN(levels); i++)
		if (strlen(levels[i]) == len && !strncmp(levels[i], name, len))
			return (int)i;
	return -1;
}
