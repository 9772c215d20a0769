/* Links as they are without faults: what rules make of latency, bandwidth, losses. */
#include "tests/unit/netsim/net_fixture.h"

#include <stdio.h>
#include <stdlib.h>

enum { PACKETS = 2000, BYTES = 200000 };

static struct path_rule rule(const char *from, const char *to, unsigned set, struct path path)
{
	struct path_rule r = {.set = set, .path = path};

	strcpy(r.from, from);
	strcpy(r.to, to);
	return r;
}

static int setup(void **state)
{
	struct netfix *x;

	netfix_setup(state);
	x = *state;
	for (unsigned i = 1; i < NET_NODES; i++)
		snprintf(x->node[i].name, sizeof x->node[i].name, "n%u", i);
	return 0;
}

/* Sends datagrams from node 0 to node 1, a millisecond apart; how many arrive, and when: sums of their times under way. */
struct sent {
	unsigned arrived, disordered;
	int64_t least_ns, most_ns, mean_ns;
};

static struct sent send_datagrams(struct netfix *x, size_t len, int64_t every_ns)
{
	struct file *a = open_sock(x, 0, K_AF_INET, K_SOCK_DGRAM), *b = open_sock(x, 1, K_AF_INET, K_SOCK_DGRAM);
	struct sent r = {.least_ns = INT64_MAX};
	int64_t sum = 0, stamp, *data = test_calloc(1, len + 8), last = 0;
	struct sock_msg m;

	sock_of(b)->opt[OPT_RCVBUF] = 1 << 30;
	assert_int_equal(s_bind(b, lo4(99)), 0);
	for (unsigned i = 0; i <= PACKETS + 200 + (unsigned)(2 * NS_PER_S / every_ns); i++) {
		if (i < PACKETS) {
			*data = x->k.clock.now_ns;
			assert_int_equal(s_sendto(a, data, len, lo4(99)), len);
		}
		/* Arrivals are looked for often, so that they are known to a twentieth. */
		for (int k = 0; k < 20; k++) {
			pass(x, every_ns / 20);
			m = (struct sock_msg){0};
			while (s_recv_flags(b, &stamp, sizeof stamp, K_MSG_DONTWAIT, &m) > 0) {
				int64_t took = x->k.clock.now_ns - stamp;
				r.arrived++;
				r.disordered += stamp < last;
				last = MAX(last, stamp);
				r.least_ns = MIN(r.least_ns, took);
				r.most_ns = MAX(r.most_ns, took);
				sum += took;
				m = (struct sock_msg){0};
			}
		}
	}
	r.mean_ns = r.arrived ? sum / r.arrived : 0;
	s_close(x, a);
	s_close(x, b);
	test_free(data);
	return r;
}

static void assert_about(int64_t got, int64_t want, int64_t percent)
{
	if (llabs(got - want) > want * percent / 100)
		fail_msg("%lld is not within %lld %% of %lld", (long long)got, (long long)percent, (long long)want);
}

static void distributions(void **state)
{
	static const struct {
		enum path_distribution d;
		int64_t a, b, mean, least, most;
	} row[] = { /* microseconds */
		{PATH_PAIR, 5000, 5000, 5000, 5000, 5000},
		{PATH_UNIFORM, 2000, 8000, 5000, 2000, 8000},
		{PATH_EXPONENTIAL, 2000, 5000, 5000, 2000, 60000},
		{PATH_PARETO, 2000, 5000, 5000, 2000, 500000},
		{PATH_NORMAL, 2000, 5000, 5000, 2000, 12000},
	};

	for (size_t i = 0; i < ARRAY_LEN(row); i++) {
		struct netfix *x;
		struct path_rule r = rule("*", "*", PATH_SET_LATENCY,
					  (struct path){.distribution = row[i].d, .a_ns = row[i].a * NS_PER_US, .b_ns = row[i].b * NS_PER_US});
		struct sent s;
		if (i) {
			netfix_teardown(state);
			setup(state);
		}
		x = *state;
		net_set_paths(&x->n, &r, 1);
		assert_true(net_plain(&x->n));
		s = send_datagrams(x, 100, NS_PER_MS);
		assert_int_equal(s.arrived, PACKETS);
		assert_about(s.mean_ns, row[i].mean * NS_PER_US, 8);
		assert_true(s.least_ns >= row[i].least * NS_PER_US);
		assert_true(s.most_ns <= row[i].most * NS_PER_US + 50 * NS_PER_US);
		assert_int_equal(s.disordered != 0, row[i].d != PATH_PAIR);
	}
}

static void each_direction_is_its_own(void **state)
{
	struct netfix *x = *state;
	struct path_rule r[] = {
		rule("*", "*", PATH_SET_LATENCY, (struct path){.a_ns = 10 * NS_PER_MS, .b_ns = 10 * NS_PER_MS}),
		rule("n*", "n2", PATH_SET_LATENCY, (struct path){.a_ns = 20 * NS_PER_MS, .b_ns = 20 * NS_PER_MS}),
		rule("driver", "n1", PATH_SET_LOSS, (struct path){.loss = 1000000}),
	};

	net_set_paths(&x->n, r, ARRAY_LEN(r));
	assert_int_equal(net_link(&x->n, &x->node[1], &x->node[2])->latency_ns, 20 * NS_PER_MS);
	assert_int_equal(net_link(&x->n, &x->node[2], &x->node[1])->latency_ns, 10 * NS_PER_MS);
	assert_int_equal(net_link(&x->n, NULL, &x->node[2])->latency_ns, 10 * NS_PER_MS);
	assert_int_equal(net_link(&x->n, NULL, &x->node[1])->path.loss, 1000000);
	assert_int_equal(net_link(&x->n, &x->node[1], NULL)->path.loss, 0);
	assert_int_equal(net_link(&x->n, &x->node[1], &x->node[1])->latency_ns, 0);
}

static void losses_and_copies(void **state)
{
	struct netfix *x = *state;
	struct path_rule r = rule("*", "*", PATH_SET_LOSS | PATH_SET_DUPLICATE | PATH_SET_REORDER | PATH_SET_LATENCY,
				  (struct path){.loss = 200000, .a_ns = NS_PER_MS, .b_ns = NS_PER_MS});
	struct sent s;

	net_set_paths(&x->n, &r, 1);
	s = send_datagrams(x, 100, NS_PER_MS);
	assert_about(s.arrived, PACKETS * 8 / 10, 6);
	assert_int_equal(s.disordered, 0);
	netfix_teardown(state);
	setup(state);
	x = *state;
	r.path.loss = 0;
	r.path.duplicate = 100000;
	r.path.reorder = 300000;
	net_set_paths(&x->n, &r, 1);
	s = send_datagrams(x, 100, NS_PER_MS);
	assert_about(s.arrived, PACKETS * 11 / 10, 3);
	assert_true(s.disordered > PACKETS / 20);
}

static void bandwidth(void **state)
{
	struct netfix *x = *state;
	struct path_rule r = rule("*", "*", PATH_SET_BANDWIDTH | PATH_SET_LATENCY,
				  (struct path){.bytes_per_s = 1000000, .a_ns = NS_PER_MS, .b_ns = NS_PER_MS});
	struct sent s;

	net_set_paths(&x->n, &r, 1);
	/* 1,000 bytes each 2 ms: half of it; each takes its millisecond. */
	s = send_datagrams(x, 960, 2 * NS_PER_MS);
	assert_int_equal(s.arrived, PACKETS);
	assert_about(s.mean_ns, 2 * NS_PER_MS, 6);
	netfix_teardown(state);
	setup(state);
	x = *state;
	net_set_paths(&x->n, &r, 1);
	/* Four times what goes through: the queue grows to a second, and then three of four are dropped. */
	s = send_datagrams(x, 960, NS_PER_MS / 4);
	assert_about(s.arrived, PACKETS * 3 / 4, 3);
	assert_about(s.most_ns, NS_PER_S, 2);
}

/* Whatever the link does, no byte of a stream is lost, doubled or moved; it only takes longer. */
static int64_t transfer(struct netfix *x)
{
	struct file *f[2];
	uint8_t *out = test_calloc(1, BYTES), *in = test_calloc(1, BYTES);
	int64_t from;
	size_t sent = 0, got = 0;
	int rc;

	for (size_t i = 0; i < BYTES; i++)
		out[i] = (uint8_t)(i * 7 + i / 251);
	struct file *l = listener(x, 2, 10);

	f[0] = open_sock(x, 1, K_AF_INET, K_SOCK_STREAM);
	assert_int_equal(s_connect(f[0], lo4(s_port(l))), -EINPROGRESS);
	pass(x, 10 * NS_PER_S);
	f[1] = s_accept(l, &rc);
	assert_int_equal(rc, 0);
	s_close(x, l);
	from = x->k.clock.now_ns;
	while (got < BYTES) {
		int64_t n = sent < BYTES ? s_send(x, f[0], out + sent, MIN((size_t)5000, BYTES - sent)) : 0;
		sent += n > 0 ? (size_t)n : 0;
		pass(x, NS_PER_MS);
		n = s_recv(x, f[1], in + got, BYTES - got);
		got += n > 0 ? (size_t)n : 0;
		assert_true(x->k.clock.now_ns - from < 1000 * NS_PER_S);
	}
	assert_memory_equal(out, in, BYTES);
	s_close(x, f[0]);
	s_close(x, f[1]);
	test_free(out);
	test_free(in);
	return x->k.clock.now_ns - from;
}

static void streams(void **state)
{
	static const struct path path[] = {
		{.a_ns = 1000, .b_ns = 1000},
		{.a_ns = 1000, .b_ns = 1000, .loss = 20000},
		{.a_ns = 1000, .b_ns = 1000, .reorder = 300000, .duplicate = 500000},
		{.a_ns = 1000, .b_ns = 1000, .bytes_per_s = 100000},
		{.distribution = PATH_EXPONENTIAL, .a_ns = 1000, .b_ns = 5 * NS_PER_MS, .jitter_ns = 9 * NS_PER_MS},
	};
	int64_t took[ARRAY_LEN(path)];

	for (size_t i = 0; i < ARRAY_LEN(path); i++) {
		struct netfix *x;
		struct path_rule r = rule("n*", "n*", 63, path[i]);
		if (i) {
			netfix_teardown(state);
			setup(state);
		}
		x = *state;
		net_set_paths(&x->n, &r, 1);
		took[i] = transfer(x);
	}
	assert_true(took[1] > took[0] && took[2] >= took[0] && took[4] > took[0]);
	assert_about(took[3], 2 * NS_PER_S, 10);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, netfix_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(distributions), TEST(each_direction_is_its_own), TEST(losses_and_copies), TEST(bandwidth), TEST(streams),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
