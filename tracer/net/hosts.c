#include "tracer/net/hosts.h"

#include "base/buf.h"
#include "base/mem.h"
#include "run/config/node/host_ips.h"
#include "run/host_files/record.h"
#include "netsim/dns/server.h"
#include "netsim/machine.h"
#include "tracer/guest/guest_files.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/view.h"
#include "tracer/vfs/vfs.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define HOSTS HOSTS_PATH
#define RESOLV "/etc/resolv.conf"
#define NO_SERVER "# No name server can be reached: names are in " HOSTS ".\n"
#define OUR_SERVER "nameserver " NAME_SERVER_ADDRESS "\n"
#define BLOCK_BEGIN "# nodes of the simulation\n"
#define BLOCK_END "# end of nodes\n"

/* ---- files of the view ---- */

bool hosts_wrote(const struct sim *s, const char *path)
{
	return strvec_has(&s->name_files, path);
}

/* `path` may be a link, also to a device such as /dev/null, which is the host's own. */
static void mark_target(struct sim *s, const char *path)
{
	char *target = view_realpath(path);
	struct stat st;

	if (target && !view_stat(target, &st) && S_ISREG(st.st_mode)) {
		stamp_as_new(AT_FDCWD, target); /* or guests could see the wall-clock time */
		if (!hosts_wrote(s, target))
			strvec_add(&s->name_files, target);
	}
	free(target);
}

static bool write_all(struct sim *s, const char *path, const char *text, size_t len)
{
	int fd = view_openat(AT_FDCWD, path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
	bool ok = fd >= 0 && write(fd, text, len) == (ssize_t)len;

	if (ok) {
		mark_target(s, path);
		vfs_touch_fd(s, fd, TOUCH_MTIME | TOUCH_CTIME);
	}
	if (fd >= 0)
		close(fd);
	return ok;
}

/* A mirror's file is writable even if the recorded one was not. */
static bool awaits_cover(const struct sim *s, const char *path)
{
	char *target = s->cfg->mirror ? view_realpath(path) : NULL;
	const struct input *f = target && !hosts_wrote(s, target) ? inputs_find(s->cfg->mirror, target) : NULL;

	free(target);
	return f && f->covered;
}

/* In place where that is allowed. Where it is not (a container's own mount, a file of another user) a file of the view's /dev
 * is put over it. */
static bool replace(struct sim *s, const char *path, const char *text, size_t len)
{
	char *own = xasprintf(SIMRUN_DEV "/%s", strrchr(path, '/') + 1);
	bool ok = !awaits_cover(s, path) && write_all(s, path, text, len);

	if (!ok && write_all(s, own, text, len) && !view_cover(path, own)) {
		mark_target(s, path);
		ok = true;
	}
	free(own);
	return ok;
}

struct ip_text hosts_ip_text(const struct ip *ip)
{
	struct ip_text t;

	inet_ntop(ip_is_v4(ip) ? AF_INET : AF_INET6, ip_is_v4(ip) ? ip->b + 12 : ip->b, t.text, sizeof t.text);
	return t;
}

static void add_line(struct sim *s, struct buf *out, const struct ip *ip, const char *name)
{
	buf_addf(out, "%s\t%s\n", hosts_ip_text(ip).text, name);
	name_server_add_host(s->net, name, ip);
}

/* The machine of a node that was given an address, for this node or by one of its name before. */
static struct machine *own_machine(struct sim *s, const struct node *n)
{
	list_each(m, &s->net->machines, struct machine, in_net)
		if (m != s->net->shared && !strcmp(m->name, n->name))
			return m;
	return NULL;
}

/* Nodes without an address have names of their own all the same, and programs look up what uname says (Java's getLocalHost). */
static void add_nodes(struct sim *s, struct buf *out)
{
	const struct ip loopback = ip4(INADDR_LOOPBACK);
	const struct machine *m = s->net->shared;

	add_line(s, out, &loopback, "localhost"); /* first: servers ask for the name of 127.0.0.1, and trust this one */
	for (unsigned i = 0; i < s->nnodes; i++) {
		const struct node *n = s->nodes[i];
		if (n->machine || own_machine(s, n) || n->hostname != n->name || (!i && m->has[true]) || strpbrk(n->name, " \t\n#"))
			continue;
		add_line(s, out, m->has[true] ? &m->ip[true] : &loopback, n->name);
	}
}

/* After the names themselves, so that a reverse lookup gives those. */
static void add_aliases(struct sim *s, struct buf *out, struct machine *m)
{
	const struct ip loopback = ip4(INADDR_LOOPBACK);

	list_each(a, &m->aliases, struct machine_alias, link) {
		if (m->has[true] || m == s->net->shared)
			add_line(s, out, m->has[true] ? &m->ip[true] : &loopback, a->name);
		if (m->has[false])
			add_line(s, out, &m->ip[false], a->name);
	}
}

/* A line of the host's. localhost has its address from our own lines already, and resolvers would give it twice. */
static void add_old_line(struct buf *out, const char *line, size_t len)
{
	static const char address[] = "127.0.0.1", blank[] = " \t";
	size_t at = sizeof address - 1, from = out->len;
	bool names = false;

	if (len <= at || memcmp(line, address, at) || !strchr(blank, line[at])) {
		buf_add(out, line, len);
		return;
	}
	buf_adds(out, address);
	while (at < len && line[at] != '\n' && line[at] != '#') {
		size_t gap = strspn(line + at, blank), word = strcspn(line + at + gap, " \t\n#");
		if (word != strlen("localhost") || memcmp(line + at + gap, "localhost", word)) {
			buf_add(out, line + at, gap + word);
			names |= word > 0;
		}
		at += gap + word;
	}
	buf_add(out, line + at, len - at);
	if (!names)
		out->len = from;
}

static void add_old(struct buf *out, const char *text, size_t len)
{
	while (len) {
		const char *end = memchr(text, '\n', len);
		size_t n = end ? (size_t)(end - text) + 1 : len;
		add_old_line(out, text, n);
		text += n;
		len -= n;
	}
}

static void write_hosts(struct sim *s)
{
	const char *resolv = s->cfg->name_server ? OUR_SERVER : NO_SERVER;
	const struct ip loopback6 = ip6_loopback();
	struct buf old = {0}, text = {0};
	char *begin, *end;

	view_read(HOSTS, &old);
	name_server_forget_hosts(s->net);
	/* First, so that nothing of the host's hides them. What guests have written besides stays. */
	buf_adds(&text, BLOCK_BEGIN);
	list_each(m, &s->net->machines, struct machine, in_net)
		for (int v4 = 1; v4 >= 0; v4--)
			if (m->has[v4])
				add_line(s, &text, &m->ip[v4], m->name);
	add_nodes(s, &text);
	list_each(m, &s->net->machines, struct machine, in_net)
		add_aliases(s, &text, m);
	name_server_add_host(s->net, "localhost", &loopback6);
	buf_adds(&text, BLOCK_END);
	begin = strstr(old.data, BLOCK_BEGIN);
	end = begin ? strstr(begin, BLOCK_END) : NULL;
	if (end) {
		end += strlen(BLOCK_END);
		add_old(&text, old.data, (size_t)(begin - old.data));
		add_old(&text, end, strlen(end));
	} else {
		add_old(&text, old.data, strlen(old.data));
	}
	if (!replace(s, HOSTS, text.data, text.len))
		sim_warn(s, "%s cannot be written: node names will not resolve", HOSTS);
	if (!s->resolv_written && !replace(s, RESOLV, resolv, strlen(resolv)))
		sim_warn(s, "%s cannot be written: programs may wait for a name server", RESOLV);
	s->resolv_written = true;
	buf_clear(&old);
	buf_clear(&text);
}

/* Returns whether a line that add_line() has written is for localhost or for the node itself. */
static bool is_own_line(const char *line, const struct node *n)
{
	const char *name = strchr(line, '\t');

	return !name || !strcmp(name + 1, "localhost") || !strcmp(name + 1, n->name) ||
	       (n->hostname && !strcmp(name + 1, n->hostname));
}

void hosts_write_own(struct sim *s, const struct node *n, char *path, size_t size)
{
	struct buf all = {}, own = {}, old = {};
	bool is_in_block = false;

	view_read(HOSTS, &all);
	for (char *rest = all.data, *line; (line = strsep(&rest, "\n")) && (*line || rest);) {
		const size_t start = own.len;

		if (is_in_block && !is_own_line(line, n))
			continue;
		buf_addf(&own, "%s\n", line);
		if (!strcmp(own.data + start, is_in_block ? BLOCK_END : BLOCK_BEGIN))
			is_in_block = !is_in_block;
	}
	snprintf(path, size, SIMRUN_DEV "/hosts.%u", n->index);
	view_read(path, &old);
	/* An unchanged file keeps its time, because Go reads the file again whenever that changes. */
	if (own.len && strcmp(old.data, own.data) != 0 && !write_all(s, path, own.data, own.len))
		sim_warn(s, "%s cannot be written: under the fault resolve, localhost does not resolve either", path);
	buf_clear(&all);
	buf_clear(&own);
	buf_clear(&old);
}

/* ---- nodes ---- */

/* The machine that has these addresses from now on, NULL after an error. */
static struct machine *give(struct sim *s, const char *name, const char *ips)
{
	struct machine *m = machine_get(s->net, name);
	struct ip ip[HOST_IPS_MAX];
	bool changed, any = false;
	struct err e = {0};
	int n = host_ips_parse(ips, ip, &e);

	if (n < 0) {
		sim_verdict(s, CLASS_HARNESS, "node %s: %s", name, e.msg);
		return NULL;
	}
	for (int i = 0; i < n; i++) {
		struct machine *other = machine_at(s->net, &ip[i]);
		bool v4 = ip_is_v4(&ip[i]);
		if (other == m)
			continue;
		if (other && other != s->net->shared) {
			sim_warn(s, "node %s was given the address of %s: it runs on the same machine", name, other->name);
			return other;
		}
		if (m->has[v4] && !m->moves) {
			sim_warn(s, "node %s was given a different address, which replaces its previous one", name);
		}
		if (machine_set_ip(s->net, m, &ip[i], &changed) < 0)
			BUG("address of %s", name);
		any = true;
	}
	if (any)
		write_hosts(s);
	return m;
}

/* Without a server in the file, as in 0.1.0, resolvers ask 127.0.0.1. A guest that serves there must still be asked first. */
static void prefer_guest_server(struct net *n)
{
	static const char both[] = "nameserver 127.0.0.1\n" OUR_SERVER;
	struct buf now = {0};

	view_read(RESOLV, &now);
	if (!strcmp(now.data, OUR_SERVER) && !replace(n->k->host, RESOLV, both, sizeof both - 1))
		sim_warn(n->k->host, "%s cannot be written: programs will not ask the name server on 127.0.0.1", RESOLV);
	buf_clear(&now);
}

void hosts_begin(struct sim *s)
{
	if (s->cfg->name_server)
		name_server_start(s->net, prefer_guest_server);
	write_hosts(s);
}

void hosts_give(struct sim *s, const char *name, const char *ips)
{
	give(s, name, ips);
}

bool hosts_move(struct sim *s, struct machine *m)
{
	if (!machine_move(s->net, m))
		return false;
	write_hosts(s);
	return true;
}

void hosts_alias(struct sim *s, struct machine *m, const char *name)
{
	if (machine_add_alias(s->net, m, name))
		write_hosts(s);
}

void hosts_node(struct sim *s, struct node *n, const char *ips)
{
	struct machine *m = ips && *ips ? give(s, n->name, ips) : own_machine(s, n);

	if (!m || m == s->net->shared) {
		if (!n->incarnation && n->hostname == n->name)
			write_hosts(s);
		return;
	}
	n->machine = m;
	if (!m->node || !strcmp(m->name, n->name))
		m->node = n;
	if (run_has(s->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES) && !strpbrk(n->name, " \t\n#"))
		hosts_alias(s, m, n->name); /* if it has the address of another node */
}
