/* A container's address, names and published ports. All networks of a project become one. */
#include "adapters/compose/translation.h"

#include "base/mem.h"
#include "run/config/node/settings.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEFAULT_SUBNET "172.18.0.0/16"
#define OF_SERVICE "service:"

/* ---- the project ---- */

static bool is_on(const json_t *service, const char *network)
{
	const json_t *networks = json_object_get(service, "networks");

	return json_object_size(networks) ? json_object_get(networks, network) != NULL : !strcmp(network, "default");
}

static bool share_network(const json_t *a, const json_t *b)
{
	const char *name;
	json_t *attachment;

	json_object_foreach(json_object_get(a, "networks"), name, attachment)
		if (is_on(b, name))
			return true;
	return is_on(a, "default") && is_on(b, "default");
}

static bool is_sidecar(const json_t *service)
{
	const char *mode = text_at(service, "network_mode");

	return mode && !strncmp(mode, OF_SERVICE, strlen(OF_SERVICE));
}

static void note_isolation(struct translation *t)
{
	const char *a, *b;
	json_t *first, *second;

	json_object_foreach(t->services, a, first)
		json_object_foreach(t->services, b, second)
			if (!is_sidecar(first) && !is_sidecar(second) && !share_network(first, second)) {
				translation_note(t, "all networks are joined, so %s can reach %s, unlike in Docker", a,
						 b);
				return;
			}
}

int network_prepare(struct translation *t)
{
	static const struct key_policy of_network = {
		"networks.", "name|ipam|driver|internal|attachable|enable_ipv4|enable_ipv6|external",
		"driver_opts|labels"};
	static const struct key_policy of_attachment = {
		"networks.", "aliases|ipv4_address|ipv6_address",
		"priority|gw_priority|mac_address|link_local_ips|driver_opts|interface_name"};
	const char *name, *network;
	json_t *service, *j;

	json_object_foreach(json_object_get(t->project, "networks"), network, j)
		if (keys_check(t, NULL, j, &of_network) < 0)
			return -1;
	json_object_foreach(t->services, name, service)
		json_object_foreach(json_object_get(service, "networks"), network, j) {
			if (keys_check(t, name, j, &of_attachment) < 0)
				return -1;
			if (text_at(j, "ipv4_address"))
				json_object_set_new(t->addresses, text_at(j, "ipv4_address"), json_true());
		}
	note_isolation(t);
	return 0;
}

/* ---- addresses ---- */

/* The IPv4 range that the container's networks declare, or the default. */
static const char *subnet_of(const struct container *c)
{
	const char *name;
	json_t *network, *pool;
	size_t i;

	json_object_foreach(json_object_get(c->t->project, "networks"), name, network)
		json_array_foreach(json_object_get(json_object_get(network, "ipam"), "config"), i, pool) {
			const char *range = text_at(pool, text_at(pool, "ip_range") ? "ip_range" : "subnet");

			if (range && !strchr(range, ':') && is_on(c->service, name))
				return range;
		}
	return DEFAULT_SUBNET;
}

/* As in Docker, the first address of a subnet is the gateway's. */
static int choose_address(struct container *c, char out[INET_ADDRSTRLEN])
{
	const char *subnet = subnet_of(c), *slash = strchrnul(subnet, '/');
	const unsigned long bits = *slash ? strtoul(slash + 1, NULL, 10) : 0;
	const uint32_t size = bits >= 1 && bits <= 30 ? UINT32_C(1) << (32 - bits) : 0;
	struct in_addr base;

	snprintf(out, INET_ADDRSTRLEN, "%.*s", (int)(slash - subnet), subnet);
	if (!size || inet_pton(AF_INET, out, &base) != 1)
		return keys_refuse(c->t, c->name, "networks", "invalid subnet '%.100s'", subnet);
	for (uint32_t host = 2; host < size - 1; host++) {
		const struct in_addr address = {htonl((ntohl(base.s_addr) & ~(size - 1)) + host)};

		inet_ntop(AF_INET, &address, out, INET_ADDRSTRLEN);
		if (!json_object_get(c->t->addresses, out))
			return json_object_set_new(c->t->addresses, out, json_true());
	}
	return keys_refuse(c->t, c->name, "networks", "no address is left in %s; widen it", subnet);
}

static int fixed_address(struct container *c, const char *key, const char **out)
{
	const char *name;
	json_t *attachment;

	*out = NULL;
	json_object_foreach(json_object_get(c->service, "networks"), name, attachment) {
		if (*out && text_at(attachment, key))
			return keys_refuse(c->t, c->name, key, "a node has one address of each family; keep one");
		if (text_at(attachment, key))
			*out = text_at(attachment, key);
	}
	return 0;
}

static int translate_address(struct container *c)
{
	char chosen[INET_ADDRSTRLEN];
	const char *v4, *v6;

	if (fixed_address(c, "ipv4_address", &v4) < 0 || fixed_address(c, "ipv6_address", &v6) < 0 ||
	    (!v4 && choose_address(c, chosen) < 0))
		return -1;
	return json_object_set_new(c->node, "ip",
				   json_sprintf("%s%s%s", v4 ? v4 : chosen, v6 ? "," : "", v6 ? v6 : ""));
}

/* ---- names ---- */

static void add_alias(struct container *c, const char *name)
{
	const char *hostname = text_at(c->node, "hostname");

	if (name && strcmp(name, text_at(c->node, "name")) != 0 && !(hostname && !strcmp(name, hostname)))
		add_unique(c->node, "aliases", json_string(name));
}

static bool has_fixed_address(const json_t *service, const char *address)
{
	const char *name;
	json_t *attachment;

	json_object_foreach(json_object_get(service, "networks"), name, attachment) {
		const char *fixed = text_at(attachment, strchr(address, ':') ? "ipv6_address" : "ipv4_address");

		if (fixed && !strcmp(fixed, address))
			return true;
	}
	return false;
}

/* The address in NAME=ADDRESS, or in NAME:ADDRESS as older versions of Compose print it. */
static const char *address_in(const char *host)
{
	const char *end = host + strcspn(host, "=:");

	return end + (*end != 0);
}

/* The names that other services give this one become its aliases, for all nodes. */
static void add_names_from(struct container *c, const json_t *other)
{
	const size_t n = strlen(c->name);
	json_t *entry;
	size_t i;

	json_array_foreach(json_object_get(other, "links"), i, entry) {
		const char *link = json_string_value(entry);

		if (link && !strncmp(link, c->name, n) && link[n] == ':')
			add_alias(c, link + n + 1);
	}
	json_array_foreach(json_object_get(other, "extra_hosts"), i, entry) {
		const char *host = json_string_value(entry);
		char *name = host ? xstrndup(host, strcspn(host, "=:")) : NULL;

		if (host && has_fixed_address(c->service, address_in(host)))
			add_alias(c, name);
		free(name);
	}
}

static int check_extra_hosts(struct container *c)
{
	json_t *entry, *other;
	const char *name;
	size_t i;

	json_array_foreach(json_object_get(c->service, "extra_hosts"), i, entry) {
		const char *host = json_string_value(entry);
		bool found = false;

		if (!host)
			return keys_malformed(c->t, c->name, "extra_hosts");
		json_object_foreach(c->t->services, name, other)
			found |= has_fixed_address(other, address_in(host));
		if (!found)
			return keys_refuse(c->t, c->name, "extra_hosts",
					   "'%.200s' is not the fixed address of a service; remove it", host);
	}
	return 0;
}

static void translate_names(struct container *c)
{
	const char *project = text_at(c->t->project, "name"), *name;
	char *generated = project ? xasprintf("%s-%s-%u", project, c->name, c->number) : NULL;
	json_t *j, *alias;
	size_t i;

	if (text_at(c->service, "hostname"))
		json_object_set(c->node, "hostname", json_object_get(c->service, "hostname"));
	add_alias(c, c->name);
	if (text_at(c->service, "container_name"))
		add_alias(c, text_at(c->service, "container_name"));
	else if (generated && !plain_name_check(generated, "name", &(struct err){0}))
		add_alias(c, generated);
	json_object_foreach(json_object_get(c->service, "networks"), name, j)
		json_array_foreach(json_object_get(j, "aliases"), i, alias)
			add_alias(c, json_string_value(alias));
	json_object_foreach(c->t->services, name, j)
		add_names_from(c, j);
	free(generated);
}

/* ---- ports ---- */

/* Of a range, each replica takes the next port. A port that Docker would choose at random cannot be in a script. */
static int translate_port(struct container *c, json_t *port)
{
	static const struct key_policy policy = {"ports.", "target|published|protocol|host_ip|mode|name|app_protocol",
						 NULL};
	const json_t *published = json_object_get(port, "published"), *target = json_object_get(port, "target");
	const char *protocol = text_at(port, "protocol"), *range = json_string_value(published);
	const long long first = range ? strtoll(range, NULL, 10) : json_integer_value(published);
	const long long last = range && strchr(range, '-') ? strtoll(strchr(range, '-') + 1, NULL, 10) : first;

	if (keys_check(c->t, c->name, port, &policy) < 0)
		return -1;
	if (!json_is_integer(target) || first < 0 || last > UINT16_MAX || first > last)
		return keys_malformed(c->t, c->name, "ports");
	if (protocol && strcmp(protocol, "tcp") != 0)
		keys_ignore(c->t, c->name, "ports other than TCP");
	else if (!first)
		keys_ignore(c->t, c->name, "ports without a published number");
	else if (first + c->number - 1 > last)
		return keys_refuse(c->t, c->name, "ports", "replicas cannot share the port %lld; publish a range",
				   last);
	else
		add_unique(c->node, "ports",
			   json_sprintf("%lld:%lld", first + c->number - 1, json_integer_value(target)));
	return 0;
}

/* A node without an address is on the script's machine, which stands for the host. */
static int translate_mode(struct container *c)
{
	const char *mode = text_at(c->service, "network_mode"), *name = c->name;
	const json_t *owner = c->service;

	for (size_t steps = 0; is_sidecar(owner); steps++) {
		name = mode + strlen(OF_SERVICE);
		owner = json_object_get(c->t->services, name);
		if (!owner || !service_replicas(owner) || steps == json_object_size(c->t->services))
			return keys_refuse(c->t, c->name, "network_mode",
					   "'%.100s' is no service with a network; correct it", name);
		mode = text_at(owner, "network_mode");
	}
	if (mode && !strcmp(mode, "host"))
		return 0;
	if (mode && strcmp(mode, "bridge") != 0 && strcmp(mode, "default") != 0)
		return keys_refuse(c->t, c->name, "network_mode",
				   "'%.100s' is not supported; use bridge, host or service:NAME", mode);
	if (owner == c->service)
		return translate_address(c);
	return json_object_set_new(c->node, "network_of", service_node_name(name, owner, 1));
}

int network_translate(struct container *c)
{
	json_t *port;
	size_t i;

	if (check_extra_hosts(c) < 0 || translate_mode(c) < 0)
		return -1;
	translate_names(c);
	if (!json_object_get(c->node, "ip") && json_array_size(json_object_get(c->service, "ports"))) {
		keys_ignore(c->t, c->name, "ports on a shared network");
		return 0;
	}
	json_array_foreach(json_object_get(c->service, "ports"), i, port)
		if (translate_port(c, port) < 0)
			return -1;
	return 0;
}
