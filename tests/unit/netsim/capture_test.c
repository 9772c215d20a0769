/* Captures say what was sent and what arrived: read back, they give the bytes of streams and datagrams. */
#include "tests/unit/netsim/frame_reader.h"

#include "netsim/link.h"
#include "netsim/machine.h"

enum { BYTES = 300000, NODE_A = 0, NODE_B = 1 };

/* What the packets of one direction that a node saw amount to. */
struct stream {
	uint8_t data[BYTES];
	uint64_t marked, packets, syns, fins, resets;
	bool mark[BYTES];
	uint32_t first;
};

struct view {
	uint16_t port; /* of the receiver */
	struct stream by[2]; /* as seen at the sender, and at the receiver */
};

static void on_packet(struct reader *r, const struct seen *p)
{
	struct view *v = r->ctx;
	struct stream *s = &v->by[p->node->index == NODE_A ? 0 : 1];

	if (p->protocol != 6 || p->dst_port != v->port)
		return;
	s->packets++;
	s->syns += !!(p->flags & SEEN_SYN);
	s->fins += !!(p->flags & SEEN_FIN);
	s->resets += !!(p->flags & SEEN_RST);
	if (s->packets == 1)
		s->first = p->seq + !!(p->flags & SEEN_SYN);
	assert_true(p->whole);
	for (size_t i = 0; i < p->len; i++) {
		size_t at = p->seq + i - s->first;
		assert_true(at < BYTES);
		s->data[at] = p->data[i];
		s->marked += !s->mark[at];
		s->mark[at] = true;
	}
}

static bool always(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	(void)lf, (void)from, (void)to;
	return true;
}

static char content(size_t i)
{
	return (char)(i * 2654435761u >> 11);
}

/* A writes, B reads; whatever the links do, both saw all of it, and the end. */
static void stream_through(struct netfix *x, struct link_fault *lf, struct view *v, struct reader *r)
{
	static char out[BYTES], in[BYTES];
	struct file *l = listener(x, NODE_B, 10), *a = open_sock(x, NODE_A, K_AF_INET, K_SOCK_STREAM), *b;
	size_t wrote = 0, got = 0;
	int64_t n;
	int rc;

	*v = (struct view){.port = s_port(l)};
	r->ctx = v;
	r->on_packet = on_packet;
	reader_begin(r, x);
	for (size_t i = 0; i < BYTES; i++)
		out[i] = content(i);
	sock_of(a)->opt[OPT_TCP_NODELAY] = 1; /* many segments */
	assert_int_equal(s_connect(a, lo4(s_port(l))), -EINPROGRESS);
	settle(x);
	b = s_accept(l, &rc);
	assert_int_equal(rc, 0);
	if (lf)
		link_fault_add(&x->n, lf);
	for (int round = 0; round < 100000 && got < BYTES; round++) {
		n = s_send(x, a, out + wrote, MIN((size_t)BYTES - wrote, (size_t)3000));
		wrote += n > 0 ? (size_t)n : 0;
		pass(x, NS_PER_MS);
		n = s_recv(x, b, in + got, BYTES - got);
		got += n > 0 ? (size_t)n : 0;
	}
	assert_int_equal(got, BYTES);
	s_close(x, a);
	pass(x, 10 * NS_PER_S);
	s_close(x, b);
	pass(x, 200 * NS_PER_S);
	if (lf)
		link_fault_remove(&x->n, lf);
	s_close(x, l);
	capture_end(&x->n);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(v->by[i].marked, BYTES);
		assert_memory_equal(v->by[i].data, out, BYTES);
		assert_int_equal(v->by[i].resets, 0);
		assert_true(v->by[i].syns >= 1 && v->by[i].fins >= 1);
	}
}

static void test_stream(void **state)
{
	static struct view v;
	struct reader r = {0};

	stream_through(*state, NULL, &v, &r);
	assert_int_equal(v.by[0].packets, v.by[1].packets);
	assert_int_equal(v.by[0].syns, 1);
	assert_int_equal(v.by[0].fins, 1);
	assert_int_equal(r.cut, 0);
}

/* What is lost is in the sender's capture, and again when it is sent again. */
static void test_losses(void **state)
{
	struct netfix *x = *state;
	static struct view v;
	struct reader r = {0};
	struct rng rng;
	uint64_t count = 0;
	struct link_fault lf = {.does = LINK_LOSES, .covers = always, .chance = 200000, .rng = &rng, .count = &count};

	rng_init(&rng, 5, "losses");
	stream_through(x, &lf, &v, &r);
	assert_true(count > 50);
	assert_true(v.by[0].packets > v.by[1].packets + 20);
}

/* A reset that something between the ends made up arrives at both. */
static void test_forged_reset(void **state)
{
	struct netfix *x = *state;
	static struct view v;
	struct reader r = {.ctx = &v, .on_packet = on_packet};
	uint64_t count = 0;
	struct link_fault lf = {.does = LINK_RESETS, .covers = always, .bytes = 3, .left = 1, .count = &count};
	struct file *f[2];

	reader_begin(&r, x);
	connection(x, NODE_A, NODE_B, f);
	v = (struct view){.port = sock_of(f[1])->local.port};
	link_fault_add(&x->n, &lf);
	s_send(x, f[0], "hello", 5);
	settle(x);
	link_fault_remove(&x->n, &lf);
	assert_int_equal(v.by[1].resets, 1);
	s_close(x, f[0]);
	s_close(x, f[1]);
	capture_end(&x->n);
}

static struct netaddr fd00(uint8_t last, uint16_t port)
{
	return (struct netaddr){.family = K_AF_INET6, .ip = {{0xfd, [15] = last}}, .port = port};
}

static void own_machine(struct netfix *x, unsigned node, const char *name, struct ip ip)
{
	struct machine *m = machine_get(&x->n, name);
	bool changed;

	assert_int_equal(machine_set_ip(&x->n, m, &ip, &changed), 0);
	x->node[node].machine = m;
	m->node = &x->node[node];
}

/* Datagrams that do not fit into a packet of an Ethernet, in both families, and what says that nobody took them. */
static void test_datagrams(void **state)
{
	struct netfix *x = *state;
	struct reader r = {0};
	static char data[65507];
	struct file *a, *b;

	own_machine(x, NODE_A, "a", ip4(0x0a000001));
	own_machine(x, NODE_B, "b", ip4(0x0a000002));
	own_machine(x, NODE_A, "a", fd00(1, 0).ip);
	own_machine(x, NODE_B, "b", fd00(2, 0).ip);
	reader_begin(&r, x);
	a = open_sock(x, NODE_A, K_AF_INET, K_SOCK_DGRAM);
	b = open_sock(x, NODE_A, K_AF_INET6, K_SOCK_DGRAM);
	assert_int_equal(s_sendto(a, data, 100, v4(0x0a000002, 9)), 100);
	assert_int_equal(s_sendto(b, data, 100, fd00(2, 9)), 100);
	assert_int_equal(s_sendto(b, data, 100, fd00(1, 9)), 100); /* to itself */
	settle(x);
	assert_int_equal(r.udp, 5);
	assert_int_equal(r.icmp, 5);
	assert_int_equal(r.frames, 10);
	assert_int_equal(s_sendto(a, data, sizeof data, v4(0x0a000002, 9)), sizeof data);
	assert_int_equal(s_sendto(b, data, sizeof data, fd00(2, 9)), sizeof data);
	assert_int_equal(s_sendto(a, data, sizeof data, v4(0x0a000001, 9)), sizeof data);
	settle(x);
	/* 1480 bytes a piece, or 1448: 65515 and the UDP header. To itself there is room. */
	assert_int_equal(r.fragments, 2 * (45 + 46));
	assert_int_equal(r.udp, 6);
	assert_int_equal(r.icmp, 5 + 5);
	s_close(x, a);
	s_close(x, b);
	capture_end(&x->n);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NETUNIT(test_stream),
		NETUNIT(test_losses),
		NETUNIT(test_forged_reset),
		NETUNIT(test_datagrams),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
