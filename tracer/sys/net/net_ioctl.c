/* ioctl requests of sockets: queue sizes, and what netdevice(7) tells about interfaces. */
#include "tracer/sys/net/sys_net.h"

#include "base/mem.h"
#include "netsim/machine.h"
#include "netsim/tcp/tcp.h"
#include "netsim/udp.h"
#include "tracer/core/sim.h"

#include <linux/sockios.h>
#include <net/if.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/ioctl.h>

enum { QLEN = 1000, ARPHRD_LO = 772, ARPHRD_ETH = 1 };

static void put_in(struct ifreq *r, const struct ip *ip)
{
	struct sockaddr_in in = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(ip_v4(ip))};

	memcpy(&r->ifr_addr, &in, sizeof in);
}

/* NULL: the interface has no IPv4 address. */
static const struct iface_addr *v4_of(const struct iface *f)
{
	return f->naddrs && ip_is_v4(&f->addr[0].ip) ? &f->addr[0] : NULL;
}

static int ask_address(uint32_t cmd, const struct iface *f, struct ifreq *r)
{
	const struct iface_addr *a = v4_of(f);
	struct ip ip;

	if (!a)
		return -EADDRNOTAVAIL;
	ip = cmd == SIOCGIFNETMASK ? iface_netmask(a) : cmd != SIOCGIFBRDADDR ? a->ip : f->loopback ? ip4(0) : iface_broadcast(a);
	put_in(r, &ip);
	return 0;
}

/* Fills in what was asked about an interface. 0 or -errno. */
static int ask(uint32_t cmd, const struct iface *f, struct ifreq *r)
{
	memset(&r->ifr_ifru, 0, sizeof r->ifr_ifru);
	switch (cmd) {
	case SIOCGIFFLAGS:
		r->ifr_flags = (short)(IFF_UP | IFF_RUNNING | (f->loopback ? IFF_LOOPBACK : IFF_BROADCAST | IFF_MULTICAST));
		return 0;
	case SIOCGIFADDR:
	case SIOCGIFDSTADDR:
	case SIOCGIFBRDADDR:
	case SIOCGIFNETMASK:
		return ask_address(cmd, f, r);
	case SIOCGIFMETRIC:
	case SIOCGIFMAP:
		return 0;
	case SIOCGIFMTU:
		r->ifr_mtu = (int)f->mtu;
		return 0;
	case SIOCGIFHWADDR:
		r->ifr_hwaddr.sa_family = f->loopback ? ARPHRD_LO : ARPHRD_ETH;
		memcpy(r->ifr_hwaddr.sa_data, f->mac, sizeof f->mac);
		return 0;
	case SIOCGIFINDEX:
		r->ifr_ifindex = f->index;
		return 0;
	case SIOCGIFTXQLEN:
		r->ifr_qlen = QLEN;
		return 0;
	default:
		return -EOPNOTSUPP; /* SIOCETHTOOL and its like */
	}
}

static struct verdict interface(struct call *c, const struct sock *s, uint32_t cmd, uint64_t arg)
{
	struct iface f[IFACES_MAX];
	unsigned n = machine_ifaces(s->machine, f), i = 0;
	struct ifreq r;
	int rc;

	/* The union behind the name may hold anything: not hashed. */
	if (copy_in_raw(c, &r, arg, sizeof r))
		return FAIL(EFAULT);
	if (cmd == SIOCGIFNAME) {
		while (i < n && f[i].index != r.ifr_ifindex)
			i++;
		if (i == n)
			return FAIL(ENODEV);
		memset(r.ifr_name, 0, sizeof r.ifr_name);
		memcpy(r.ifr_name, f[i].name, strlen(f[i].name));
		return REPLY(copy_out(c, arg, r.ifr_name, sizeof r.ifr_name));
	}
	r.ifr_name[IFNAMSIZ - 1] = 0;
	call_note(c, "%s", r.ifr_name);
	while (i < n && strcmp(r.ifr_name, f[i].name))
		i++;
	if (i == n)
		return FAIL(ENODEV);
	rc = ask(cmd, &f[i], &r);
	return rc ? REPLY(rc) : REPLY(copy_out(c, arg + offsetof(struct ifreq, ifr_ifru), &r.ifr_ifru, sizeof r.ifr_ifru));
}

/* SIOCGIFCONF: the interfaces that have an IPv4 address, as many as there is room for. Without a buffer only the length. */
static struct verdict list(struct call *c, const struct sock *s, uint64_t arg)
{
	struct iface f[IFACES_MAX];
	unsigned n = machine_ifaces(s->machine, f);
	int32_t len = 0;
	struct {
		int32_t len, pad;
		uint64_t buf;
	} conf;

	if (copy_in_raw(c, &conf, arg, sizeof conf))
		return FAIL(EFAULT);
	for (unsigned i = 0; i < n; i++) {
		const struct iface_addr *a = v4_of(&f[i]);
		struct ifreq r = {0};
		if (!a || (conf.buf && conf.len - len < (int32_t)sizeof r))
			continue;
		memcpy(r.ifr_name, f[i].name, strlen(f[i].name));
		put_in(&r, &a->ip);
		if (conf.buf && copy_out(c, conf.buf + (uint64_t)len, &r, sizeof r))
			return FAIL(EFAULT);
		len += (int32_t)sizeof r;
	}
	return REPLY(copy_out(c, arg, &len, sizeof len));
}

static struct verdict give_int(struct call *c, uint64_t arg, int64_t v)
{
	int32_t n = (int32_t)v;

	return v < 0 ? REPLY(v) : REPLY(copy_out(c, arg, &n, sizeof n));
}

static struct verdict set_owner(struct call *c, struct file *f, uint64_t arg)
{
	int32_t pid;

	if (copy_in(c, &pid, arg, sizeof pid))
		return FAIL(EFAULT);
	return fd_set_owner(c, f, pid);
}

/* What of SIOCOUTQ has not been sent yet. */
static struct verdict unsent(struct call *c, struct sock *s, uint64_t arg)
{
	struct tcp_facts f;
	int64_t all;

	if (s->protocol != IPPROTO_TCP || !s->ops->outq)
		return FAIL(ENOTTY);
	all = s->ops->outq(s);
	if (all < 0)
		return REPLY(all);
	tcp_facts(s, &f);
	return give_int(c, arg, (int64_t)f.notsent);
}

/* SIOCGSTAMP and its variants, which give the fraction of a second in units of unit_ns. TCP keeps no stamp. */
static struct verdict last_stamp(struct call *c, struct sock *s, int64_t unit_ns, uint64_t arg)
{
	int64_t ns, stamp[2];

	if (!run_has(c->sim->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES))
		return FAIL(ENOENT);
	if (s->family != AF_INET && s->family != AF_INET6)
		return FAIL(ENOTTY);
	ns = s->type == SOCK_DGRAM ? udp_last_stamp(s) : -ENOENT;
	if (ns < 0)
		return REPLY(ns);
	stamp[0] = ns / NS_PER_S;
	stamp[1] = ns % NS_PER_S / unit_ns;
	return REPLY(copy_out(c, arg, stamp, sizeof stamp));
}

struct verdict net_ioctl(struct call *c, struct file *f, uint32_t cmd, uint64_t arg)
{
	struct sock *s = sock_of(f);

	if (!s)
		return FAIL(ENOTTY);
	switch (cmd) {
	case SIOCOUTQ:
		return s->ops->outq ? give_int(c, arg, s->ops->outq(s)) : FAIL(ENOTTY);
	case SIOCOUTQNSD:
		return unsent(c, s, arg);
	case SIOCATMARK:
		return s->type == SOCK_STREAM ? give_int(c, arg, 0) : FAIL(ENOTTY);
	case FIOSETOWN:
	case SIOCSPGRP:
		return set_owner(c, f, arg);
	case FIOGETOWN:
	case SIOCGPGRP:
		return give_int(c, arg, (uint32_t)f->owner);
	case SIOCGSTAMP_OLD:
	case SIOCGSTAMPNS_OLD:
		return last_stamp(c, s, cmd == SIOCGSTAMP_OLD ? NS_PER_US : 1, arg);
	case SIOCGSTAMP_NEW:
	case SIOCGSTAMPNS_NEW:
		if (!run_has(c->sim->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES))
			return call_refuse(c, ENOTTY, "ioctl 0x%x on %s", cmd, f->ops->kind);
		return last_stamp(c, s, cmd == SIOCGSTAMP_NEW ? NS_PER_US : 1, arg);
	case SIOCGIFCONF:
		return list(c, s, arg);
	case SIOCGIFNAME:
	case SIOCGIFFLAGS:
	case SIOCGIFADDR:
	case SIOCGIFDSTADDR:
	case SIOCGIFBRDADDR:
	case SIOCGIFNETMASK:
	case SIOCGIFMETRIC:
	case SIOCGIFMTU:
	case SIOCGIFHWADDR:
	case SIOCGIFINDEX:
	case SIOCGIFTXQLEN:
	case SIOCGIFMAP:
	case SIOCETHTOOL:
		return interface(c, s, cmd, arg);
	case SIOCSIFFLAGS:
	case SIOCSIFADDR:
	case SIOCSIFNETMASK:
	case SIOCSIFMTU:
	case SIOCADDRT:
	case SIOCDELRT:
		return FAIL(EPERM); /* needs CAP_NET_ADMIN */
	default:
		return call_refuse(c, ENOTTY, "ioctl 0x%x on %s", cmd, f->ops->kind);
	}
}
