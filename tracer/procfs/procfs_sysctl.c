/*
 * Writes below /proc/sys, after kernel/sysctl.c of Linux. A value is validated and kept for the writer's machine. The
 * simulation goes on with the default, and a warning names each sysctl whose value differs from that.
 */
#include "tracer/procfs/procfs_rows.h"

#include "base/mem.h"
#include "kernel/aio/aio.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/node_root.h"
#include "tracer/vfs/vfs.h"

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ROOT "/proc/sys/"
#define DOMAINNAME "kernel/domainname"
#define AIO_MAX "fs/aio-max-nr"

enum { VALUE_MAX = 1024 }; /* with the newline and the terminator */

struct sysctl_value {
	struct sysctl_value *next;
	const struct machine *machine;
	const char *name; /* below ROOT */
	char text[VALUE_MAX];
};

enum sysctl_type {
	SYSCTL_INTS,   /* as many signed numbers as the default has, from min to max */
	SYSCTL_ULONGS, /* the same from min to ULONG_MAX */
	SYSCTL_STRING, /* one line, cut to max bytes */
	SYSCTL_REFUSED,
};

struct sysctl_rule {
	const char *pattern;
	enum sysctl_type type;
	int64_t min, max;
};

/* The first match applies. */
static const struct sysctl_rule rules[] = {
	{DOMAINNAME, SYSCTL_STRING, 0, 64},
	{"kernel/core_pattern", SYSCTL_STRING, 0, 127},
	{"kernel/pid_max", SYSCTL_INTS, 301, 4194304},
	{"kernel/threads-max", SYSCTL_INTS, 1, 0x3fffffff},
	{"kernel/shmmni", SYSCTL_INTS, 0, 32768},
	{"kernel/msgmni", SYSCTL_INTS, 0, 32768},
	{"kernel/shm*", SYSCTL_ULONGS, 0, 0},
	{"kernel/msg*", SYSCTL_INTS, 0, INT_MAX},
	{"kernel/kptr_restrict", SYSCTL_INTS, 0, 2},
	{"kernel/dmesg_restrict", SYSCTL_INTS, 0, 1},
	{"kernel/yama/ptrace_scope", SYSCTL_INTS, 0, 3},
	{"kernel/sched_autogroup_enabled", SYSCTL_INTS, 0, 1},
	{"kernel/pty/nr", SYSCTL_REFUSED, 0, 0},
	{"kernel/tainted", SYSCTL_REFUSED, 0, 0},
	{"*/overflow[ug]id", SYSCTL_INTS, 0, 65535},
	{"vm/overcommit_memory", SYSCTL_INTS, 0, 2},
	{"vm/panic_on_oom", SYSCTL_INTS, 0, 2},
	{"vm/swappiness", SYSCTL_INTS, 0, 200},
	{"vm/dirty*_ratio", SYSCTL_INTS, 0, 100},
	{"vm/dirty_bytes", SYSCTL_ULONGS, 8192, 0},
	{"vm/dirty_background_bytes", SYSCTL_ULONGS, 1, 0},
	{"vm/overcommit_kbytes", SYSCTL_ULONGS, 0, 0},
	{"vm/mmap_min_addr", SYSCTL_ULONGS, 0, 0},
	{"vm/nr_*hugepages", SYSCTL_ULONGS, 0, 0},
	{"vm/max_map_count", SYSCTL_INTS, 0, INT_MAX},
	{"vm/min_free_kbytes", SYSCTL_INTS, 0, INT_MAX},
	{"net/core/default_qdisc", SYSCTL_STRING, 0, 15},
	{"net/core/somaxconn", SYSCTL_INTS, 0, INT_MAX},
	{"net/core/rmem_*", SYSCTL_INTS, 2304, INT_MAX},
	{"net/core/wmem_*", SYSCTL_INTS, 4608, INT_MAX},
	{"net/ipv4/ip_local_port_range", SYSCTL_INTS, 1, 65535},
	{"net/ipv4/ip_local_reserved_ports", SYSCTL_STRING, 0, VALUE_MAX - 2},
	{"net/ipv4/ip_unprivileged_port_start", SYSCTL_INTS, 0, 65535},
	{"net/ipv4/ip_default_ttl", SYSCTL_INTS, 1, 255},
	{"net/ipv4/ping_group_range", SYSCTL_INTS, 0, UINT32_MAX - 1},
	{"net/ipv4/tcp_[rw]mem", SYSCTL_INTS, 1, INT_MAX},
	{"net/ipv4/???_mem", SYSCTL_ULONGS, 0, 0},
	{"net/ipv4/tcp_syn_retries", SYSCTL_INTS, 1, 127},
	{"net/ipv4/tcp_*retries*", SYSCTL_INTS, 0, 255},
	{"net/ipv4/tcp_keepalive_probes", SYSCTL_INTS, 0, 255},
	{"net/ipv4/tcp_tw_reuse", SYSCTL_INTS, 0, 2},
	{"net/ipv4/tcp_notsent_lowat", SYSCTL_INTS, 0, UINT32_MAX},
	{"net/ipv4/tcp_available_congestion_control", SYSCTL_REFUSED, 0, 0},
	{"net/ipv4/tcp_congestion_control", SYSCTL_STRING, 0, 15},
	{"net/ipv4/tcp_allowed_congestion_control", SYSCTL_STRING, 0, 255},
	{"fs/file-max", SYSCTL_INTS, 0, INT64_MAX},
	{"fs/nr_open", SYSCTL_INTS, 64, INT_MAX & -64},
	{"fs/pipe-max-size", SYSCTL_INTS, 0, INT64_C(1) << 31},
	{"fs/pipe-user-*", SYSCTL_ULONGS, 0, 0},
	{"fs/aio-max-nr", SYSCTL_ULONGS, 0, 0},
	{"fs/epoll/max_user_watches", SYSCTL_INTS, 0, INT64_MAX},
	{"fs/inotify/*", SYSCTL_INTS, 0, INT_MAX},
	{"fs/protected_*links", SYSCTL_INTS, 0, 1},
	{"fs/protected_*", SYSCTL_INTS, 0, 2},
	{"fs/suid_dumpable", SYSCTL_INTS, 0, 2},
	{"*", SYSCTL_INTS, INT_MIN, INT_MAX},
};

/* Writing `name` also sets `other`: to 0 if the two are alternatives, else to the same value. */
static const struct {
	const char *name, *other;
	bool alternative;
} couplings[] = {
	{"vm/dirty_bytes", "vm/dirty_ratio", true},
	{"vm/dirty_ratio", "vm/dirty_bytes", true},
	{"vm/dirty_background_bytes", "vm/dirty_background_ratio", true},
	{"vm/dirty_background_ratio", "vm/dirty_background_bytes", true},
	{"vm/overcommit_kbytes", "vm/overcommit_ratio", true},
	{"vm/overcommit_ratio", "vm/overcommit_kbytes", true},
	{"net/ipv4/ip_forward", "net/ipv4/conf/all/forwarding", false},
	{"net/ipv4/ip_forward", "net/ipv4/conf/lo/forwarding", false},
	{"net/ipv4/conf/all/forwarding", "net/ipv4/ip_forward", false},
	{"net/ipv4/conf/all/forwarding", "net/ipv4/conf/lo/forwarding", false},
	{"net/ipv6/conf/all/disable_ipv6", "net/ipv6/conf/default/disable_ipv6", false},
	{"net/ipv6/conf/all/disable_ipv6", "net/ipv6/conf/lo/disable_ipv6", false},
};

/* --- stored values --- */

static const struct machine *callers_machine(struct sim *s)
{
	return sim_node_of(s, s->kern.current ? s->kern.current->proc : NULL)->machine;
}

static struct sysctl_value *find_value(struct sim *s, const char *name)
{
	struct sysctl_value *v = s->kern.sysctls;

	while (v && (v->machine != callers_machine(s) || strcmp(v->name, name) != 0))
		v = v->next;
	return v;
}

static void set_value(struct sim *s, const char *name, const char *text)
{
	struct sysctl_value *v = find_value(s, name);

	if (!v) {
		v = arena_new_of(s->kern.arena, struct sysctl_value);
		v->next = s->kern.sysctls;
		v->machine = callers_machine(s);
		v->name = name;
		s->kern.sysctls = v;
	}
	snprintf(v->text, sizeof v->text, "%s", text);
}

static const char *name_of(const struct procctx *x)
{
	return x->node->row->pattern + strlen(ROOT);
}

/* See port_denied() in tracer/sys/net/sys_net.c. */
static const char *default_of(const struct procctx *x)
{
	const struct thread *t = x->sim->kern.current;

	if (t && !strcmp(name_of(x), "net/ipv4/ip_unprivileged_port_start") &&
	    run_has(x->sim->cfg, BEHAVIOUR_CONTAINER_VIEW) && node_root_is_container(proc_host(t->proc)->fs->root))
		return "0\n";
	return x->node->row->text;
}

static const char *value_of(const struct procctx *x)
{
	const struct sysctl_value *v = find_value(x->sim, name_of(x));

	return v ? v->text : default_of(x);
}

void procfs_show_sysctl(struct procctx *x, struct buf *out)
{
	buf_adds(out, value_of(x));
}

const char *procfs_domainname(struct sim *s)
{
	const struct sysctl_value *v = find_value(s, DOMAINNAME);

	return v ? v->text : "(none)\n";
}

uint64_t procfs_aio_max(struct sim *s)
{
	const struct sysctl_value *v = find_value(s, AIO_MAX);

	return strtoull(v ? v->text : PROCFS_AIO_MAX, NULL, 10);
}

void procfs_show_aio_nr(struct procctx *x, struct buf *out)
{
	const struct kern *k = &x->sim->kern;

	buf_addf(out, "%" PRIu64 "\n", k->current ? aio_quota_used(k, k->current->proc) : 0);
}

/* --- parsing --- */

static const char *skip_space(const char *p)
{
	while (isspace((unsigned char)*p))
		p++;
	return p;
}

/* Appends the number at *p in decimal and moves *p past it. False if it is invalid or out of range. */
static bool parse_number(const struct sysctl_rule *rule, const char **p, struct buf *out)
{
	const bool negative = **p == '-';
	char *end;
	bool valid;

	if (!isdigit((unsigned char)(*p)[negative]))
		return false;
	errno = 0;
	if (rule->type == SYSCTL_ULONGS) {
		const uint64_t value = strtoull(*p, &end, 0);

		valid = !errno && !negative && value >= (uint64_t)rule->min;
		buf_addf(out, "%" PRIu64, value);
	} else {
		const int64_t value = strtoll(*p, &end, 0);

		valid = !errno && value >= rule->min && value <= rule->max;
		buf_addf(out, "%" PRId64, value);
	}
	*p = end;
	return valid && (!*end || isspace((unsigned char)*end));
}

/* Numbers that the input leaves out keep their old value, and surplus ones are ignored. */
static bool parse_numbers(const struct sysctl_rule *rule, const char *input, const char *old, struct buf *out)
{
	input = skip_space(input);
	if (!*input)
		return false;
	for (; *old; old++) {
		const size_t n = strcspn(old, "\t\n");

		if (!*input)
			buf_add(out, old, n);
		else if (!parse_number(rule, &input, out))
			return false;
		input = skip_space(input);
		old += n;
		buf_addc(out, *old);
	}
	return true;
}

/* _proc_do_string(): the input replaces the old value from the file position on, up to its first newline. */
static void parse_string(const struct sysctl_rule *rule, const char *input, const char *old, size_t pos,
			 struct buf *out)
{
	const size_t old_len = strlen(old) - 1;

	if (pos > old_len) {
		buf_adds(out, old);
		return;
	}
	buf_add(out, old, pos);
	buf_add(out, input, MIN(strcspn(input, "\n"), (size_t)rule->max - pos));
	buf_addc(out, '\n');
}

static void commit(struct procctx *x, const char *text)
{
	const char *name = name_of(x);

	set_value(x->sim, name, text);
	for (size_t i = 0; i < ARRAY_LEN(couplings); i++)
		if (!strcmp(name, couplings[i].name))
			set_value(x->sim, couplings[i].other, couplings[i].alternative ? "0\n" : text);
	if (strcmp(text, x->node->row->text) != 0 && strcmp(name, DOMAINNAME) != 0 && strcmp(name, AIO_MAX) != 0)
		sim_warn(x->sim, "the value written to " ROOT "%s can be read back but has no effect", name);
}

int64_t procfs_store_sysctl(struct procctx *x, const char *data, size_t len)
{
	const struct sysctl_rule *rule = rules;
	char input[VALUE_MAX] = "";
	struct buf value = {0};
	bool valid = true;

	while (fnmatch(rule->pattern, name_of(x), 0) != 0)
		rule++;
	if (x->sim->kern.current->proc->euid)
		return -EPERM; /* proc_sys_call_handler() checks the permission again at each write */
	if (rule->type == SYSCTL_REFUSED) {
		sim_warn(x->sim, "refused a write to " ROOT "%s", name_of(x));
		return -EPERM;
	}
	if (!len || (x->pos && rule->type != SYSCTL_STRING)) /* sysctl_writes_strict is 1 */
		return (int64_t)len;
	memcpy(input, data, MIN(len, sizeof input - 1));
	if (rule->type == SYSCTL_STRING)
		parse_string(rule, input, value_of(x), (size_t)x->pos, &value);
	else
		valid = parse_numbers(rule, input, value_of(x), &value);
	if (valid)
		commit(x, value.data);
	buf_clear(&value);
	return valid ? (int64_t)len : -EINVAL;
}
