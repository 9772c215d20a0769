/* Options about multicast groups: ip(7), ipv6(7), RFC 3678. In each, Linux's order of checks is kept (do_ip_setsockopt(),
 * do_ipv6_setsockopt()). */
#include "tracer/sys/net/sockopt.h"

#include "base/mem.h"
#include "netsim/group.h"

#include <netinet/in.h>
#include <string.h>

#ifndef IPV6_MULTICAST_ALL
#define IPV6_MULTICAST_ALL 29
#endif

static struct ip ip_of(struct in_addr a)
{
	return ip4(ntohl(a.s_addr));
}

static bool is_stream(const struct optcall *o)
{
	return o->s->type == SOCK_STREAM;
}

/* Copies what the option must have; less: EINVAL. Nothing of what lies behind it is looked at. */
static int take(const struct optcall *o, void *to, size_t least)
{
	if (o->len < least)
		return -EINVAL;
	return copy_in(o->c, to, o->val, least) ? -EFAULT : 0;
}

/* ---- IPv4 ---- */

/* struct ip_mreqn, or struct ip_mreq, which is the same without an index; or, for an interface, an address alone. */
static int read_mreqn(const struct optcall *o, bool address_alone, struct ip_mreqn *r)
{
	*r = (struct ip_mreqn){0};
	if (o->len >= sizeof *r)
		return take(o, r, sizeof *r);
	if (address_alone && o->len < sizeof(struct ip_mreq))
		return take(o, &r->imr_address, sizeof r->imr_address);
	return take(o, r, sizeof(struct ip_mreq));
}

static int set_interface(const struct optcall *o)
{
	struct sock *s = o->s;
	struct ip_mreqn r;
	struct ip address;
	int index, rc;

	if (is_stream(o))
		return -EINVAL;
	rc = read_mreqn(o, true, &r);
	if (rc)
		return rc;
	address = ip_of(r.imr_address);
	index = r.imr_ifindex;
	if (!index && !ip_is_any(&address)) {
		index = group_iface_at(s->machine, &address);
		if (!index)
			return -EADDRNOTAVAIL;
	}
	if (index && !group_has_iface(s->machine, index))
		return -EADDRNOTAVAIL;
	s->opt[OPT_IP_MULTICAST_IF] = index;
	s->opt[OPT_IP_MULTICAST_IF_ADDR] = (int32_t)ip_v4(&address);
	return 0;
}

static int set_membership(const struct optcall *o)
{
	struct group_ref ref;
	struct ip_mreqn r;
	int rc;

	if (is_stream(o))
		return -EPROTO;
	rc = read_mreqn(o, false, &r);
	if (rc)
		return rc;
	ref = (struct group_ref){ip_of(r.imr_multiaddr), ip_of(r.imr_address), r.imr_ifindex};
	return o->name == IP_ADD_MEMBERSHIP ? group_join(o->s, &ref) : group_leave(o->s, &ref);
}

static int set_source(const struct optcall *o)
{
	struct ip_mreq_source r;
	struct group_ref ref;
	struct ip source;
	int rc;

	if (o->len != sizeof r)
		return -EINVAL;
	rc = take(o, &r, sizeof r);
	if (rc)
		return rc;
	if (is_stream(o))
		return -EPROTO;
	ref = (struct group_ref){ip_of(r.imr_multiaddr), ip_of(r.imr_interface), 0};
	source = ip_of(r.imr_sourceaddr);
	return group_source(o->s, &ref, &source,
			    o->name == IP_BLOCK_SOURCE		   ? GROUP_BLOCK
			    : o->name == IP_UNBLOCK_SOURCE	   ? GROUP_UNBLOCK
			    : o->name == IP_ADD_SOURCE_MEMBERSHIP ? GROUP_JOIN_SOURCE
								   : GROUP_LEAVE_SOURCE);
}

/* Options of one byte may be given as such. */
static int read_small(const struct optcall *o, int *out)
{
	uint8_t byte = 0;
	int rc;

	if (o->len >= sizeof *out)
		return take(o, out, sizeof *out);
	rc = take(o, &byte, 1);
	*out = byte;
	return rc;
}

static int set_ttl(const struct optcall *o)
{
	int v, rc;

	if (is_stream(o))
		return -EINVAL;
	rc = read_small(o, &v);
	if (rc)
		return rc;
	if (v < -1 || v > 255)
		return -EINVAL;
	o->s->opt[OPT_IP_MULTICAST_TTL] = v == -1 ? 1 : v;
	return 0;
}

static int set_all4(const struct optcall *o)
{
	int v, rc = read_small(o, &v);

	if (rc)
		return rc;
	if (v != 0 && v != 1)
		return -EINVAL;
	o->s->opt[OPT_IP_MULTICAST_ALL] = v;
	return 0;
}

/* ---- either ---- */

/* An address of the option's level, as struct group_req and struct group_source_req hold it. */
static bool read_address(const struct optcall *o, const struct sockaddr_storage *ss, struct ip *out)
{
	const struct sockaddr_in *in = (const void *)ss;
	const struct sockaddr_in6 *in6 = (const void *)ss;

	if (ss->ss_family != (o->level == IPPROTO_IP ? AF_INET : AF_INET6))
		return false;
	if (o->level == IPPROTO_IP)
		*out = ip_of(in->sin_addr);
	else
		memcpy(out->b, &in6->sin6_addr, 16);
	return true;
}

/* The parts that are looked at; the padding may hold anything. */
static int read_group(const struct optcall *o, size_t least, struct group_ref *ref, struct ip *source)
{
	struct sockaddr_storage ss = {0};
	uint64_t at = o->val + offsetof(struct group_source_req, gsr_group);
	uint32_t index;

	if (o->len < least)
		return -EINVAL;
	if (copy_in(o->c, &index, o->val, sizeof index) || copy_in(o->c, &ss, at, sizeof(struct sockaddr_in6)))
		return -EFAULT;
	*ref = (struct group_ref){.address = ip4(0), .iface = (int)index};
	if (!read_address(o, &ss, &ref->group))
		return o->level == IPPROTO_IP ? -EINVAL : -EADDRNOTAVAIL;
	if (!source)
		return 0;
	at = o->val + offsetof(struct group_source_req, gsr_source);
	if (copy_in(o->c, &ss, at, sizeof(struct sockaddr_in6)))
		return -EFAULT;
	return read_address(o, &ss, source) ? 0 : -EADDRNOTAVAIL;
}

static int set_group(const struct optcall *o)
{
	struct group_ref ref;
	struct ip source;
	int rc;

	if (o->name == MCAST_JOIN_GROUP || o->name == MCAST_LEAVE_GROUP) {
		rc = read_group(o, sizeof(struct group_req), &ref, NULL);
		if (!rc && is_stream(o))
			rc = -EPROTO;
		return rc ? rc : o->name == MCAST_JOIN_GROUP ? group_join(o->s, &ref) : group_leave(o->s, &ref);
	}
	rc = read_group(o, sizeof(struct group_source_req), &ref, &source);
	if (!rc && is_stream(o))
		rc = -EPROTO;
	if (rc)
		return rc;
	return group_source(o->s, &ref, &source,
			    o->name == MCAST_BLOCK_SOURCE	 ? GROUP_BLOCK
			    : o->name == MCAST_UNBLOCK_SOURCE	 ? GROUP_UNBLOCK
			    : o->name == MCAST_JOIN_SOURCE_GROUP ? GROUP_JOIN_SOURCE
								 : GROUP_LEAVE_SOURCE);
}

/* ---- IPv6 ---- */

static int set_membership6(const struct optcall *o)
{
	struct ipv6_mreq r;
	struct group_ref ref;
	int rc;

	if (o->len < sizeof r)
		return -EINVAL;
	if (is_stream(o))
		return -EPROTO;
	rc = take(o, &r, sizeof r);
	if (rc)
		return rc;
	ref = (struct group_ref){.iface = (int)r.ipv6mr_interface};
	memcpy(ref.group.b, &r.ipv6mr_multiaddr, 16);
	if (ip_is_v4(&ref.group)) /* a mapped address is no group of IPv6's */
		return -EINVAL;
	return o->name == IPV6_JOIN_GROUP ? group_join(o->s, &ref) : group_leave(o->s, &ref);
}

/* -1: not in the range. Streams have none of these. */
static int set_int6(const struct optcall *o)
{
	int v, rc = take(o, &v, sizeof v);

	if (rc)
		return rc;
	if (o->name == IPV6_MULTICAST_ALL) {
		o->s->opt[OPT_V6_MULTICAST_ALL] = !!v;
		return 0;
	}
	if (is_stream(o))
		return -ENOPROTOOPT;
	if (o->name == IPV6_MULTICAST_IF) {
		if (v && !group_has_iface(o->s->machine, v))
			return -ENODEV;
		o->s->opt[OPT_V6_MULTICAST_IF] = v;
		return 0;
	}
	if (v < -1 || v > 255)
		return -EINVAL;
	o->s->opt[OPT_V6_MULTICAST_HOPS] = v == -1 ? 1 : v;
	return 0;
}

/* ---- the options ---- */

static const struct group_option {
	int level, name;
	int (*set)(const struct optcall *o);
} options[] = {
	{IPPROTO_IP, IP_MULTICAST_IF, set_interface},
	{IPPROTO_IP, IP_MULTICAST_TTL, set_ttl},
	{IPPROTO_IP, IP_MULTICAST_ALL, set_all4},
	{IPPROTO_IP, IP_ADD_MEMBERSHIP, set_membership},
	{IPPROTO_IP, IP_DROP_MEMBERSHIP, set_membership},
	{IPPROTO_IP, IP_BLOCK_SOURCE, set_source},
	{IPPROTO_IP, IP_UNBLOCK_SOURCE, set_source},
	{IPPROTO_IP, IP_ADD_SOURCE_MEMBERSHIP, set_source},
	{IPPROTO_IP, IP_DROP_SOURCE_MEMBERSHIP, set_source},
	{IPPROTO_IPV6, IPV6_JOIN_GROUP, set_membership6},
	{IPPROTO_IPV6, IPV6_LEAVE_GROUP, set_membership6},
	{IPPROTO_IPV6, IPV6_MULTICAST_IF, set_int6},
	{IPPROTO_IPV6, IPV6_MULTICAST_HOPS, set_int6},
	{IPPROTO_IPV6, IPV6_MULTICAST_ALL, set_int6},
};

static bool is_group_option(int name)
{
	return name == MCAST_JOIN_GROUP || name == MCAST_LEAVE_GROUP || name == MCAST_JOIN_SOURCE_GROUP ||
	       name == MCAST_LEAVE_SOURCE_GROUP || name == MCAST_BLOCK_SOURCE || name == MCAST_UNBLOCK_SOURCE;
}

/* Of the sockets that have options of that level. */
static bool applies(const struct optcall *o)
{
	return (o->level == IPPROTO_IP && (o->s->family == AF_INET || o->s->family == AF_INET6)) ||
	       (o->level == IPPROTO_IPV6 && o->s->family == AF_INET6);
}

bool sockopt_set_group(const struct optcall *o, struct verdict *v)
{
	if (!applies(o))
		return false;
	if (is_group_option(o->name)) {
		*v = REPLY(set_group(o));
		return true;
	}
	for (size_t i = 0; i < ARRAY_LEN(options); i++)
		if (options[i].level == o->level && options[i].name == o->name) {
			*v = REPLY(options[i].set(o));
			return true;
		}
	return false;
}

bool sockopt_get_group(const struct optcall *o, struct verdict *v)
{
	uint32_t address = htonl((uint32_t)o->s->opt[OPT_IP_MULTICAST_IF_ADDR]);

	if (!applies(o) || o->level != IPPROTO_IP || o->name != IP_MULTICAST_IF)
		return false;
	*v = sockopt_give(o, &address, sizeof address);
	return true;
}
