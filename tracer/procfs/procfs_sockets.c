/*
 * /proc/PID/net/tcp and its kin: the sockets of the process's machine. Scripts wait with ss, netstat or lsof until a server
 * listens, and those read them here. Formats: net/ipv4/tcp_ipv4.c, net/ipv4/udp.c, net/ipv6/tcp_ipv6.c, net/unix/af_unix.c.
 */
#include "tracer/procfs/procfs_rows.h"

#include "base/mem.h"
#include "netsim/machine.h"
#include "netsim/tcp/tcp.h"
#include "netsim/unix/unix.h"
#include "tracer/core/sim.h"

#include <arpa/inet.h>
#include <string.h>

enum { TCP_WIDTH = 149, UDP_WIDTH = 127 }; /* IPv4's lines are filled up with spaces */

static void add_address(struct buf *out, bool v6, const struct netaddr *a)
{
	uint32_t word[4];

	memcpy(word, a->ip.b, sizeof word);
	if (v6)
		buf_addf(out, " %08X%08X%08X%08X:%04X", word[0], word[1], word[2], word[3], a->port);
	else
		buf_addf(out, " %08X:%04X", ip_is_v4(&a->ip) ? htonl(ip_v4(&a->ip)) : 0, a->port);
}

static uint32_t bytes_of(struct sock *s, int64_t (*count)(struct sock *))
{
	int64_t n = count ? count(s) : 0;

	return n > 0 ? (uint32_t)n : 0;
}

static void add_socket(struct buf *out, unsigned n, int digits, bool v6, struct sock *s, unsigned state, uint32_t queued)
{
	static const struct netaddr nowhere;
	bool connected = s->remote.port && (s->has_peer || s->time_wait_ns || s->type == K_SOCK_DGRAM);

	buf_addf(out, "%*u:", digits, n);
	add_address(out, v6, &s->local);
	add_address(out, v6, connected ? &s->remote : &nowhere);
	buf_addf(out, " %02X %08X:%08X 00:00000000 00000000 %5u %8d %llu", state, state == TCP_LISTEN ? 0 : bytes_of(s, s->ops->outq),
		 queued, s->time_wait_ns ? 0 : s->cred.uid, 0, s->file ? (unsigned long long)s->file->ino : 0);
}

/* Ends a line that began at `start`. */
static void end_line(struct buf *out, size_t start, size_t width)
{
	while (out->len - start < width)
		buf_addc(out, ' ');
	buf_adds(out, "\n");
}

static const struct machine *machine_in(const struct procctx *x)
{
	return machine_of(x->sim->net, sim_node_of(x->sim, x->proc));
}

/* Listeners come first, as they stand in a table of their own. */
static void show_tcp(struct procctx *x, struct buf *out, uint16_t family)
{
	const struct machine *m = machine_in(x);
	bool v6 = family == K_AF_INET6;
	unsigned n = 0;

	for (int listening = 1; listening >= 0; listening--)
		list_each(s, &x->sim->net->socks, struct sock, in_net) {
			size_t start = out->len;
			struct tcp_facts f;
			if (s->family != family || s->type != K_SOCK_STREAM || s->machine != m)
				continue;
			tcp_facts(s, &f);
			if (f.state == TCP_CLOSE || (f.state == TCP_LISTEN) != listening)
				continue;
			add_socket(out, n++, 4, v6, s, f.state, listening ? f.nqueued : bytes_of(s, s->ops->inq));
			buf_adds(out, f.state == TCP_TIME_WAIT ? " 3 0000000000000000" : " 1 0000000000000000");
			if (f.state != TCP_TIME_WAIT)
				buf_adds(out, listening ? " 100 0 0 10 0" : " 20 4 30 10 -1");
			end_line(out, start, v6 ? 0 : TCP_WIDTH);
		}
}

void procfs_show_tcp(struct procctx *x, struct buf *out)
{
	buf_addf(out, "%-*s\n", TCP_WIDTH,
		 "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode");
	show_tcp(x, out, K_AF_INET);
}

void procfs_show_tcp6(struct procctx *x, struct buf *out)
{
	buf_adds(out, "  sl  local_address                         remote_address                        st tx_queue rx_queue tr"
		      " tm->when retrnsmt   uid  timeout inode\n");
	show_tcp(x, out, K_AF_INET6);
}

static void show_udp(struct procctx *x, struct buf *out, uint16_t family)
{
	const struct machine *m = machine_in(x);
	bool v6 = family == K_AF_INET6;

	list_each(s, &x->sim->net->socks, struct sock, in_net) {
		size_t start = out->len;
		if (s->family != family || s->protocol != K_IPPROTO_UDP || s->machine != m || !s->port)
			continue;
		/* The first number is the place in the kernel's table: the port, as far as there is room. */
		add_socket(out, s->local.port, 5, v6, s, s->remote.port ? TCP_ESTABLISHED : TCP_CLOSE, bytes_of(s, s->ops->inq));
		buf_adds(out, " 2 0000000000000000 0");
		end_line(out, start, v6 ? 0 : UDP_WIDTH);
	}
}

void procfs_show_udp(struct procctx *x, struct buf *out)
{
	buf_addf(out, "%-*s\n", UDP_WIDTH,
		 "   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops");
	show_udp(x, out, K_AF_INET);
}

void procfs_show_udp6(struct procctx *x, struct buf *out)
{
	buf_adds(out, "  sl  local_address                         remote_address                        st tx_queue rx_queue tr"
		      " tm->when retrnsmt   uid  timeout inode ref pointer drops\n");
	show_udp(x, out, K_AF_INET6);
}

/* unix_seq_show() */
void procfs_show_unix(struct procctx *x, struct buf *out)
{
	enum { ACCEPTCON = 1 << 16, UNCONNECTED = 1, CONNECTING = 2, CONNECTED = 3, DISCONNECTING = 4 };
	const struct machine *m = machine_in(x);

	buf_adds(out, "Num       RefCount Protocol Flags    Type St Inode Path\n");
	list_each(s, &x->sim->net->socks, struct sock, in_net) {
		bool connected;
		if (s->family != K_AF_UNIX || s->machine != m)
			continue;
		connected = unix_of(s)->state == UNIX_CONNECTED;
		buf_addf(out, "0000000000000000: %08X 00000000 %08X %04X %02X %5llu", connected ? 3 : 2, s->listening ? ACCEPTCON : 0,
			 s->type, s->file ? (connected ? CONNECTED : UNCONNECTED) : (connected ? CONNECTING : DISCONNECTING),
			 s->file ? (unsigned long long)s->file->ino : 0);
		if (s->local.pathlen)
			buf_addc(out, ' ');
		for (unsigned i = 0; i < s->local.pathlen && (!i || s->local.path[i] || !s->local.path[0]); i++)
			buf_addc(out, s->local.path[i] ? s->local.path[i] : '@');
		buf_adds(out, "\n");
	}
}
