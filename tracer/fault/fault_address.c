/*
 * The fault new-address, and the detection of the nodes that may get it. A program that was given a numeric address
 * cannot follow a node to a new one, and that is no bug. A lookup in /etc/hosts does not reveal which name it seeks. So
 * a program counts as using the node's name if it has made some lookup, and the numeric address is not in its
 * arguments, its environment or the files that it has opened.
 */
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "netsim/machine.h"
#include "netsim/sock.h"
#include "run/result/trace/events.h"
#include "tracer/core/gmem.h"
#include "tracer/core/trace.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/net/hosts.h"
#include "tracer/net/sockaddr.h"
#include "tracer/vfs/realfile.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define OWN_ADDRESS "SIMRUN_IP="

enum { SCANNED_BYTES = 32 << 10, DNS_PORT = 53 };

/* ---- how programs find a machine ---- */

/*
 * Returns the machine's bit in launch.read_addresses. Two machines may share a bit, which only makes new-address faults
 * rarer.
 */
static uint64_t bit_of(const struct machine *m)
{
	return UINT64_C(1) << m->number % 64;
}

static bool has_ip(const char *text, size_t n, const struct ip *ip)
{
	const struct ip_text wanted = hosts_ip_text(ip);
	const size_t length = strlen(wanted.text);

	for (const char *at = text, *end = text + n; (at = memmem(at, (size_t)(end - at), wanted.text, length)); at++)
		if (at + length == end || !isdigit((unsigned char)at[length]))
			return true;
	return false;
}

static bool mentions(const char *text, size_t n, const struct machine *m)
{
	return (m->has[0] && has_ip(text, n, &m->ip[0])) || (m->has[1] && has_ip(text, n, &m->ip[1]));
}

static bool is_own_address(const char *variable)
{
	return !strncmp(variable, OWN_ADDRESS, strlen(OWN_ADDRESS));
}

static bool any_mentions(char *const *words, const struct machine *m)
{
	for (; *words; words++)
		if (!is_own_address(*words) && mentions(*words, strlen(*words), m))
			return true;
	return false;
}

/*
 * Returns whether the path is in a directory of libraries. Those files are not scanned for addresses: they are the
 * majority, and contain private addresses only as examples.
 */
static bool is_library(const char *path)
{
	static const char *const folders[] = {"/usr/lib", "/usr/local/lib", "/usr/share/", "/site-packages/",
					      "/node_modules/"};

	for (size_t i = 0; i < ARRAY_LEN(folders); i++)
		if (strstr(path, folders[i]))
			return true;
	return !strncmp(path, "/lib", strlen("/lib"));
}

static void note_lookup(const struct call *c, struct launch *l)
{
	struct hostproc *h = proc_host(c->proc);

	l->resolves_names = true;
	h->first_lookup_ns = h->first_lookup_ns ?: sim_elapsed_ns(c->sim);
}

bool fault_is_past_first_lookups(const struct call *c)
{
	const int64_t first_ns = proc_host(c->proc)->first_lookup_ns;

	return first_ns && sim_elapsed_ns(c->sim) - first_ns >= NS_PER_S;
}

/*
 * Inspects a file that the program has opened. /etc/hosts counts as a name lookup; in other files, the function records
 * which machines' addresses occur.
 */
static void note_open(struct call *c, struct launch *l, int64_t fd)
{
	struct file *f = fdtab_get(c->proc->fds, (int)fd);
	const struct realfile *rf = f ? realfile_of(f) : NULL;
	char path[2 * PATH_MAX], text[SCANNED_BYTES];
	ssize_t n;

	if (!rf || !S_ISREG(rf->type) || !fault_call_path(c, path, sizeof path) || is_library(path))
		return;
	if (!strcmp(path + strlen(path) - MIN(strlen(path), strlen("/etc/hosts")), "/etc/hosts")) {
		note_lookup(c, l);
		return;
	}
	n = pread(rf->fd, text, sizeof text, 0);
	list_each(m, &c->sim->net->machines, struct machine, in_net)
		if (n > 0 && mentions(text, (size_t)n, m))
			l->read_addresses |= bit_of(m);
}

/* Records whether the program knows the machine of a socket address by its name or by its number. */
static void note_address(struct call *c, struct launch *l, uint64_t address, uint64_t length)
{
	struct file *f = address ? call_file(c, c->arg[0]) : NULL;
	const struct sock *s = f ? sock_of(f) : NULL;
	struct rawaddr raw = {.len = (uint32_t)length};
	struct netaddr a = {0};
	struct machine *m;

	if (!s || (s->family != K_AF_INET && s->family != K_AF_INET6) || raw.len > sizeof raw.b ||
	    copy_in_raw(c, raw.b, address, raw.len) || sockaddr_parse(s->family, &raw, &a))
		return;
	m = machine_at(c->sim->net, &a.ip);
	if (m && (a.port == DNS_PORT || !l->resolves_names || (l->read_addresses & bit_of(m)) ||
		  any_mentions(l->argv, m) || any_mentions(l->envp, m)))
		m->found_by_number = true;
	else if (m && m != s->machine)
		m->found_by_name = true;
	if (a.port == DNS_PORT)
		note_lookup(c, l);
}

void fault_watch_addresses(struct call *c, int64_t result)
{
	const struct machine *shared = c->sim->net->shared;
	struct launch *l;
	struct msghdr header;

	/* The shared machine gets an address when the first node does. */
	if (!(shared->has[0] || shared->has[1]) || !c->row || !c->proc->fds)
		return;
	l = proc_host(c->proc)->launch;
	if (!l)
		return;
	if ((c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2)) && result >= 0)
		note_open(c, l, result);
	else if (c->nr == SYS_connect || c->nr == SYS_bind)
		note_address(c, l, c->arg[1], c->arg[2]);
	else if (c->nr == SYS_sendto)
		note_address(c, l, c->arg[4], c->arg[5]);
	else if ((c->nr == SYS_sendmsg || c->nr == SYS_sendmmsg) && !copy_in_raw(c, &header, c->arg[1], sizeof header))
		note_address(c, l, (uintptr_t)header.msg_name, header.msg_namelen);
}

static bool has_own_machine(const struct sim *s, const struct node *n)
{
	for (unsigned i = 0; i < s->nnodes; i++)
		if (s->nodes[i] != n && machine_of(s->net, s->nodes[i]) == machine_of(s->net, n))
			return false;
	return n->machine != NULL;
}

bool fault_is_movable(const struct faults *fs, const struct node *n)
{
	return has_own_machine(fs->s, n) && n->machine->found_by_name && !n->machine->found_by_number &&
	       fault_takes_part(fs, n, fault_kind_find("crash", strlen("crash")));
}

/* ---- the fault ---- */

bool fault_new_address_start(struct faults *fs, struct fault *f)
{
	if (has_own_machine(fs->s, f->node))
		return fault_crash_start(fs, f);
	sim_warn(fs->s, "new-address: node %s has no address of its own; give it one with -ip", f->node->name);
	return false;
}

static void update_variable(struct launch *l, const char *addresses)
{
	for (char **variable = l->envp; *variable; variable++)
		if (is_own_address(*variable)) {
			free(*variable);
			*variable = xasprintf(OWN_ADDRESS "%s", addresses);
		}
}

void fault_new_address_stop(struct faults *fs, struct fault *f)
{
	struct launch *l = node_host(f->node)->launch;
	struct machine *m = f->node->machine;
	struct buf addresses = {0};

	if (l && has_own_machine(fs->s, f->node) && hosts_move(fs->s, m)) {
		for (int v4 = 1; v4 >= 0; v4--)
			if (m->has[v4])
				buf_addf(&addresses, "%s%s", addresses.len ? "," : "", hosts_ip_text(&m->ip[v4]).text);
		update_variable(l, addresses.data);
		sim_event(fs->s, NULL, TRACED_NODE " moves to %s", f->node->name, addresses.data);
		fault_did(f, EFFECT_ADDRESSES_CHANGED, 1);
		buf_clear(&addresses);
	}
	fault_crash_stop(fs, f);
}
