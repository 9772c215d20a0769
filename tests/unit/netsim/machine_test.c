/* Machines with addresses of their own: spaces of ports, routes, who is reached. */
#include "tests/unit/netsim/net_fixture.h"

#include "netsim/group.h"
#include "netsim/link.h"
#include "netsim/machine.h"

enum { A1 = 0x0a000001, A2 = 0x0a000002, A9 = 0x0a000009, SHARED = 0x0a0000fe };

static struct machine *give(struct netfix *x, unsigned node, const char *name, uint32_t a)
{
	struct machine *m = machine_get(&x->n, name);
	struct ip ip = ip4(a);
	bool changed;

	assert_int_equal(machine_set_ip(&x->n, m, &ip, &changed), 0);
	x->node[node].machine = m;
	m->node = &x->node[node];
	return m;
}

/* Node 0 on the shared machine, 1 and 2 on their own. */
static int setup(void **state)
{
	netfix_setup(state);
	give(*state, 1, "n1", A1);
	give(*state, 2, "n2", A2);
	return 0;
}

static struct file *listener_at(struct netfix *x, unsigned node, uint32_t ip)
{
	struct file *f = open_sock(x, node, K_AF_INET, K_SOCK_STREAM);

	assert_int_equal(s_bind(f, v4(ip, 80)), 0);
	assert_int_equal(sock_of(f)->ops->listen(sock_of(f), 5), 0);
	return f;
}

static int connect_result(struct netfix *x, struct file *f, struct netaddr to, int64_t after_ns)
{
	int rc = s_connect(f, to);

	if (rc != -EINPROGRESS)
		return rc;
	pass(x, after_ns);
	rc = s_connect(f, to);
	return rc;
}

static void without_power_nobody_answers(void **state)
{
	struct netfix *x = *state;
	struct file *l = listener_at(x, 1, 0), *c = open_sock(x, 0, K_AF_INET, K_SOCK_STREAM), *late, *early, *again;
	char back[8];

	assert_int_equal(connect_result(x, c, v4(A1, 80), NS_PER_S), 0);
	assert_false(net_power_lost(&x->n, &x->node[0])); /* of the shared machine */
	early = open_sock(x, 0, K_AF_INET, K_SOCK_STREAM);
	assert_int_equal(s_connect(early, v4(A1, 80)), -EINPROGRESS); /* its SYN is under way */
	assert_true(net_power_lost(&x->n, &x->node[1]));
	assert_false(net_power_lost(&x->n, &x->node[1]));
	s_close(x, l);
	/* No FIN, no reset, no refusal; others are not concerned. */
	assert_int_equal(s_send(x, c, "x", 1), 1);
	pass(x, 2 * NS_PER_S);
	assert_int_equal(s_recv(x, c, back, 8), -EAGAIN);
	late = open_sock(x, 0, K_AF_INET, K_SOCK_STREAM);
	assert_int_equal(connect_result(x, late, v4(A1, 80), 4 * NS_PER_S), -EHOSTUNREACH);
	assert_int_equal(s_connect(early, v4(A1, 80)), -EHOSTUNREACH);
	again = open_sock(x, 0, K_AF_INET, K_SOCK_STREAM);
	assert_int_equal(connect_result(x, again, v4(A2, 80), NS_PER_S), -ECONNREFUSED);
	/* Back, it knows nothing of the connection, and nobody listens. */
	net_power_back(&x->n, &x->node[1]);
	pass(x, 20 * NS_PER_S);
	assert_int_equal(s_recv(x, c, back, 8), -ECONNRESET);
	assert_int_equal(connect_result(x, late, v4(A1, 80), NS_PER_S), -ECONNREFUSED);
	s_close(x, c);
	s_close(x, early);
	s_close(x, late);
	s_close(x, again);
}

static void ports_are_a_machines_own(void **state)
{
	struct netfix *x = *state;
	struct file *f[3], *c, *again = open_sock(x, 1, K_AF_INET, K_SOCK_STREAM);
	struct netaddr peer;

	for (unsigned i = 0; i < 3; i++)
		f[i] = listener_at(x, i, 0);
	assert_int_equal(s_bind(again, v4(A1, 80)), -EADDRINUSE);
	/* Each reaches its own by the loopback, and the others by their addresses. */
	for (unsigned from = 0; from < 3; from++) {
		static const uint32_t to[] = {SHARED, A1, A2};
		for (unsigned i = 0; i < 4; i++) {
			unsigned reached = i < 3 ? i : from;
			struct sock *child;
			c = open_sock(x, from, K_AF_INET, K_SOCK_STREAM);
			assert_int_equal(connect_result(x, c, i < 3 ? v4(to[i], 80) : lo4(80), 10 * NS_PER_MS), 0);
			assert_int_equal(sock_of(f[reached])->ops->accept(sock_of(f[reached]), &child), 0);
			assert_ptr_equal(net_peer_node(sock_of(c), NULL), &x->node[reached]);
			assert_int_equal(child->ops->name(child, true, &peer), 0);
			assert_int_equal(ip_v4(&peer.ip), i == 3 ? 0x7f000001 : to[from]);
			child->ops->close(child);
			file_unref(&x->k, c);
		}
	}
	for (unsigned i = 0; i < 3; i++)
		file_unref(&x->k, f[i]);
	file_unref(&x->k, again);
}

static void only_own_addresses_can_be_bound(void **state)
{
	struct netfix *x = *state;
	static const struct {
		unsigned node;
		uint32_t ip;
		int rc;
	} row[] = {
		{1, A1, 0}, {1, 0x7f000003, 0}, {1, A2, -EADDRNOTAVAIL}, {1, SHARED, -EADDRNOTAVAIL}, {0, SHARED, 0},
		{0, A1, -EADDRNOTAVAIL}, {2, A9, -EADDRNOTAVAIL},
	};

	for (size_t i = 0; i < ARRAY_LEN(row); i++) {
		struct file *f = open_sock(x, row[i].node, K_AF_INET, i % 2 ? K_SOCK_DGRAM : K_SOCK_STREAM);
		assert_int_equal(s_bind(f, v4(row[i].ip, 0)), row[i].rc);
		file_unref(&x->k, f);
	}
}

static void who_is_not_reached(void **state)
{
	struct netfix *x = *state;
	struct file *f = open_sock(x, 1, K_AF_INET, K_SOCK_STREAM), *g = open_sock(x, 1, K_AF_INET6, K_SOCK_STREAM);
	struct netaddr six = {.family = K_AF_INET6, .ip.b = {0xfd, [15] = 9}, .port = 80};
	struct file *lo = open_sock(x, 1, K_AF_INET, K_SOCK_STREAM);

	/* Nobody listens: refused, after a round trip. Another network: at once. An address that nobody has: after the time
	 * that three requests for it take. */
	assert_int_equal(connect_result(x, f, v4(A2, 81), 10 * NS_PER_MS), -ECONNREFUSED);
	assert_int_equal(s_connect(f, v4(0x08080808, 80)), -ENETUNREACH);
	assert_int_equal(s_connect(g, six), -ENETUNREACH);
	assert_int_equal(connect_result(x, f, v4(A9, 80), 2 * NS_PER_S), -EALREADY);
	pass(x, 2 * NS_PER_S);
	assert_int_equal(s_connect(f, v4(A9, 80)), -EHOSTUNREACH);
	/* A loopback address stays at home. */
	assert_int_equal(s_bind(lo, lo4(0)), 0);
	assert_int_equal(s_connect(lo, v4(A2, 80)), -EINVAL);
	file_unref(&x->k, f);
	file_unref(&x->k, g);
	file_unref(&x->k, lo);
}

static void a_machine_that_comes_later_is_reached(void **state)
{
	struct netfix *x = *state;
	struct file *f = open_sock(x, 1, K_AF_INET, K_SOCK_STREAM), *l;

	assert_int_equal(s_connect(f, v4(A9, 80)), -EINPROGRESS);
	give(x, 0, "n9", A9);
	l = listener_at(x, 0, 0);
	pass(x, 5 * NS_PER_S);
	assert_int_equal(s_connect(f, v4(A9, 80)), 0);
	file_unref(&x->k, f);
	file_unref(&x->k, l);
}

static void datagrams_find_their_machine(void **state)
{
	struct netfix *x = *state;
	struct file *a = open_sock(x, 1, K_AF_INET, K_SOCK_DGRAM), *b = open_sock(x, 2, K_AF_INET, K_SOCK_DGRAM);
	struct file *here = open_sock(x, 1, K_AF_INET, K_SOCK_DGRAM);
	char got[8];
	struct sock_msg m = {.data = (char[]){"hello"}, .len = 5, .has_name = true, .name = v4(A2, 53)};
	struct sock_msg r = {.data = got, .len = sizeof got, .flags = K_MSG_DONTWAIT};

	assert_int_equal(s_bind(b, v4(0, 53)), 0);
	assert_int_equal(s_bind(here, v4(0, 53)), 0);
	assert_int_equal(sock_of(a)->ops->send(sock_of(a), &m), 5);
	settle(x);
	assert_int_equal(sock_of(b)->ops->recv(sock_of(b), &r), 5);
	assert_int_equal(ip_v4(&r.name.ip), A1);
	assert_int_equal(sock_of(here)->ops->recv(sock_of(here), &r), -EAGAIN);
	m.name = v4(A9, 53); /* nobody: sent, and never heard of again */
	assert_int_equal(sock_of(a)->ops->send(sock_of(a), &m), 5);
	settle(x);
	m.name = v4(0xc0a80001, 53);
	assert_int_equal(sock_of(a)->ops->send(sock_of(a), &m), -ENETUNREACH);
	file_unref(&x->k, a);
	file_unref(&x->k, b);
	file_unref(&x->k, here);
}

static struct file *group_sock(struct netfix *x, unsigned node, uint32_t group)
{
	struct file *f = open_sock(x, node, K_AF_INET, K_SOCK_DGRAM);
	struct group_ref r = {.group = ip4(group), .address = ip4(0)};

	sock_of(f)->opt[OPT_REUSEADDR] = sock_of(f)->opt[OPT_BROADCAST] = 1;
	sock_of(f)->opt[OPT_IP_MULTICAST_ALL] = 0;
	assert_int_equal(s_bind(f, v4(0, 53)), 0);
	if (group)
		assert_int_equal(group_join(sock_of(f), &r), 0);
	return f;
}

/* How many datagrams wait at each socket; they are read. */
static void assert_heard(struct netfix *x, struct file **f, unsigned n, const int *expected)
{
	char got[8];

	settle(x);
	for (unsigned i = 0; i < n; i++) {
		struct sock_msg r = {.data = got, .len = sizeof got, .flags = K_MSG_DONTWAIT};
		int heard = 0;
		while (sock_of(f[i])->ops->recv(sock_of(f[i]), &r) == 1)
			heard++;
		assert_int_equal(heard, expected[i]);
	}
}

static void groups_reach_their_members(void **state)
{
	enum { G = 0xefc00001, H = 0xefc00002, ALL = 0xffffffff };
	struct netfix *x = *state;
	struct file *f[] = {group_sock(x, 0, G), group_sock(x, 1, G), group_sock(x, 1, H), group_sock(x, 2, 0)};
	struct sock *two = sock_of(f[3]);
	struct group_ref r = {.group = ip4(G), .address = ip4(0)};
	struct ip source = ip4(A2);

	s_sendto(f[3], "x", 1, v4(G, 53));
	assert_heard(x, f, 4, (int[]){1, 1, 0, 0});
	s_sendto(f[1], "x", 1, v4(G, 53)); /* itself as well, unless it says otherwise */
	assert_heard(x, f, 4, (int[]){1, 1, 0, 0});
	sock_of(f[1])->opt[OPT_IP_MULTICAST_LOOP] = 0;
	s_sendto(f[1], "x", 1, v4(G, 53));
	assert_heard(x, f, 4, (int[]){1, 0, 0, 0});
	s_sendto(f[1], "x", 1, v4(ALL, 53));
	s_sendto(f[0], "x", 1, v4(0x0affffff, 53));
	assert_heard(x, f, 4, (int[]){2, 2, 2, 2});
	/* Its own machine only. */
	two->opt[OPT_IP_MULTICAST_TTL] = 0;
	s_sendto(f[3], "x", 1, v4(G, 53));
	two->opt[OPT_IP_MULTICAST_TTL] = 1;
	two->opt[OPT_IP_MULTICAST_IF] = IFACE_LO;
	s_sendto(f[3], "x", 1, v4(G, 53));
	two->opt[OPT_IP_MULTICAST_IF] = 0;
	assert_heard(x, f, 4, (int[]){0, 0, 0, 0});
	/* Not from there. */
	assert_int_equal(group_source(sock_of(f[1]), &r, &source, GROUP_BLOCK), 0);
	s_sendto(f[3], "x", 1, v4(G, 53));
	assert_heard(x, f, 4, (int[]){1, 0, 0, 0});
	assert_int_equal(group_leave(sock_of(f[0]), &r), 0);
	s_sendto(f[1], "x", 1, v4(G, 53));
	assert_heard(x, f, 4, (int[]){0, 0, 0, 0});
	/* Without power nothing is heard. */
	assert_true(net_power_lost(&x->n, &x->node[1]));
	s_sendto(f[0], "x", 1, v4(ALL, 53));
	assert_heard(x, f, 1, (int[]){1});
	for (unsigned i = 0; i < 4; i++)
		file_unref(&x->k, f[i]);
}

/* A machine without an address: its nodes hear each other over the loopback interface. */
static void groups_of_a_machine_alone(void **state)
{
	struct netfix *x = *state;
	struct file *f[] = {group_sock(x, 0, 0xefc00001), group_sock(x, 1, 0xefc00001), group_sock(x, 2, 0)};

	s_sendto(f[2], "x", 1, v4(0xefc00001, 53));
	s_sendto(f[0], "x", 1, v4(0xffffffff, 53));
	s_sendto(f[1], "x", 1, v4(0x7fffffff, 53));
	assert_heard(x, f, 3, (int[]){3, 3, 2});
	for (unsigned i = 0; i < 3; i++)
		file_unref(&x->k, f[i]);
}

static void addresses_are_checked(void **state)
{
	struct netfix *x = *state;
	static const uint32_t bad[] = {0, 0x7f000001, 0xe0000001, 0xffffffff, 0x0a000000, 0x0affffff, 0xc0a80000, 0x00000001};
	struct machine *m = machine_get(&x->n, "n3");
	struct ip ip;
	bool changed;

	for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
		ip = ip4(bad[i]);
		assert_int_equal(machine_set_ip(&x->n, m, &ip, &changed), -EINVAL);
	}
	ip = ip4(A1);
	assert_int_equal(machine_set_ip(&x->n, m, &ip, &changed), -EADDRINUSE);
	/* The shared machine makes room. */
	ip = ip4(SHARED);
	assert_int_equal(machine_set_ip(&x->n, m, &ip, &changed), 0);
	assert_true(changed);
	assert_int_equal(ip_v4(&x->n.shared->ip[1]), SHARED - 1);
}

static void abstract_names_are_a_machines_own(void **state)
{
	struct netfix *x = *state;
	struct file *a = open_sock(x, 1, K_AF_UNIX, K_SOCK_DGRAM), *b = open_sock(x, 2, K_AF_UNIX, K_SOCK_DGRAM);
	struct file *c = open_sock(x, 1, K_AF_UNIX, K_SOCK_DGRAM), *d = open_sock(x, 0, K_AF_UNIX, K_SOCK_DGRAM);

	assert_int_equal(s_bind(a, abstract("name")), 0);
	assert_int_equal(s_bind(b, abstract("name")), 0);
	assert_int_equal(s_bind(c, abstract("name")), -EADDRINUSE);
	assert_int_equal(s_connect(c, abstract("name")), 0);
	assert_int_equal(s_connect(d, abstract("name")), -ECONNREFUSED);
	file_unref(&x->k, a);
	file_unref(&x->k, b);
	file_unref(&x->k, c);
	file_unref(&x->k, d);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, netfix_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(ports_are_a_machines_own), TEST(only_own_addresses_can_be_bound), TEST(who_is_not_reached),
		TEST(without_power_nobody_answers),
		TEST(a_machine_that_comes_later_is_reached), TEST(datagrams_find_their_machine), TEST(addresses_are_checked),
		TEST(abstract_names_are_a_machines_own), TEST(groups_reach_their_members),
		cmocka_unit_test_setup_teardown(groups_of_a_machine_alone, netfix_setup, netfix_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
