/*
 * Random operations on a whole network, checked against what must always hold:
 *
 *   - a stream's bytes arrive exactly once, in order, whatever closes, resets or waits meanwhile, and whatever links do;
 *   - when nobody reset a connection, everything that was written before the end arrives, and then the end;
 *   - every datagram arrives at most once, unchanged, and at least once, unless nobody was there or a link lost it;
 *   - the numbers of a flow keep their order (netsim/tcp/tcp.h);
 *   - whatever the order of closing, nothing is left over: no memory, port, name or socket;
 *   - the same seed does the same, also when somebody looks on; and what is captured can be read.
 *
 * NET_ROUNDS says how many seeds are tried.
 */
#include "tests/unit/netsim/frame_reader.h"

#include "netsim/link.h"

#include <stdlib.h>
#include <xxhash.h>

enum { PIPES = 6, STEPS = 400, LISTENERS = 2, UDPS = 4, FAULTS = 3 };

/* One end of a connection; byte i of what it sends is content(seed, i). */
struct side {
	struct file *f;    /* NULL: closed */
	uint64_t seed;
	uint64_t wrote, got; /* bytes of ours accepted; bytes of the other's read */
	bool wr_shut, saw_end, rd_shut;
};

struct pipe2 {
	struct side side[2];
	bool used, is_unix;
	bool reset; /* an end was closed in a way that loses data, or has said so */
};

struct world {
	struct netfix x;
	struct rng rng;
	struct pipe2 pipe[PIPES];
	struct file *listener[LISTENERS];
	struct file *udp[UDPS];
	uint64_t udp_sent, udp_got;
	struct link_fault fault[FAULTS];
	bool faulty[FAULTS];
	bool lossy; /* a link may have lost datagrams */
	uint64_t faults_felt;
	uint64_t next_seed;
	uint64_t finished; /* connections that ended whole */
	XXH64_hash_t trace; /* everything that was observed */
};

static char buf[300000];

static char content(uint64_t seed, uint64_t i)
{
	return (char)((seed * 31 + i) * 2654435761u >> 13);
}

static void saw(struct world *w, int64_t v)
{
	w->trace = XXH3_64bits_withSeed(&v, sizeof v, w->trace);
}

/* Of tests/fuzz/netsim.c: these bytes make the small choices, as long as they last. */
static const uint8_t *choices;
static size_t nchoices;

static uint64_t pick(struct world *w, uint64_t n)
{
	if (nchoices && n && n <= 256) {
		nchoices--;
		return *choices++ % n;
	}
	return rng_below(&w->rng, n);
}

static size_t some_length(struct world *w)
{
	static const size_t special[] = {1, 2, 100, 1460, 65483, 65536, 100000, 250000};

	return pick(w, 3) ? 1 + pick(w, 3000) : special[pick(w, ARRAY_LEN(special))];
}

static void check_flow(const struct flow *f)
{
	assert_true(f->read <= f->arrived || f->read <= f->written);
	assert_true(f->arrived <= f->sent);
	assert_true(f->sent <= f->written);
	assert_true(f->acked <= f->arrived);
	assert_true(f->sent <= f->edge);
	assert_true(f->edge <= f->edge_told);
	assert_true(!f->fin_sent || (f->fin_queued && f->sent == f->written));
	assert_true(!f->fin_arrived || (f->fin_sent && f->arrived == f->sent));
	assert_int_equal(f->buf.len, f->written - f->read);
}

static void check_everything(struct world *w)
{
	list_each(s, &w->x.n.socks, struct sock, in_net) {
		struct tcp *t = tcp_from_sock(s);
		if (t && t->conn) {
			check_flow(&t->conn->flow[0]);
			check_flow(&t->conn->flow[1]);
			assert_ptr_equal(t->conn->end[t->side], t);
		}
	}
}

/* ---- connections ---- */

static struct pipe2 *free_pipe(struct world *w)
{
	for (int i = 0; i < PIPES; i++)
		if (!w->pipe[i].used)
			return &w->pipe[i];
	return NULL;
}

static void begin(struct world *w, struct pipe2 *p, struct file *a, struct file *b)
{
	*p = (struct pipe2){.used = true};
	p->side[0] = (struct side){.f = a, .seed = ++w->next_seed};
	p->side[1] = (struct side){.f = b, .seed = ++w->next_seed};
}

static void set_buffers(struct world *w, struct file *f)
{
	struct sock *s = sock_of(f);

	if (pick(w, 2))
		return;
	s->opt[OPT_SNDBUF] = (int)(4608 + pick(w, 100000));
	s->opt[OPT_RCVBUF] = (int)(2304 + pick(w, 100000));
	s->sndbuf_locked = s->rcvbuf_locked = true;
}

static bool links_are_well(const struct world *w)
{
	return list_empty(&w->x.n.link_faults);
}

static void step_connect(struct world *w)
{
	struct pipe2 *p = free_pipe(w);
	struct file *l = w->listener[pick(w, LISTENERS)], *a, *b;
	int rc;

	if (!p || !links_are_well(w))
		return;
	a = open_sock(&w->x, (unsigned)pick(w, NET_NODES), K_AF_INET, K_SOCK_STREAM);
	set_buffers(w, a);
	s_connect(a, lo4(s_port(l)));
	settle(&w->x);
	b = s_accept(l, &rc);
	assert_int_equal(rc, 0);
	assert_int_equal(s_connect(a, lo4(s_port(l))), 0);
	begin(w, p, a, b);
}

static void step_unix_pair(struct world *w)
{
	struct pipe2 *p = free_pipe(w);
	struct file *a, *b;

	if (!p)
		return;
	a = open_sock(&w->x, 0, K_AF_UNIX, K_SOCK_STREAM);
	b = open_sock(&w->x, 0, K_AF_UNIX, K_SOCK_STREAM);
	unix_pair(sock_of(a), sock_of(b));
	begin(w, p, a, b);
	p->is_unix = true;
}

static struct side *some_side(struct world *w, struct pipe2 **p)
{
	for (int i = 0; i < 20; i++) {
		struct side *s;
		*p = &w->pipe[pick(w, PIPES)];
		s = &(*p)->side[pick(w, 2)];
		if (s->f)
			return s;
	}
	return NULL;
}

static void step_write(struct world *w)
{
	struct pipe2 *p;
	struct side *s = some_side(w, &p);
	size_t n = some_length(w);
	int64_t rc;

	if (!s)
		return;
	for (size_t i = 0; i < n; i++)
		buf[i] = content(s->seed, s->wrote + i);
	rc = s_send(&w->x, s->f, buf, n);
	saw(w, rc);
	if (rc > 0) {
		assert_true((size_t)rc <= n);
		assert_false(s->wr_shut);
		s->wrote += (uint64_t)rc;
	} else if (rc != -EAGAIN && rc != -EPIPE) {
		assert_true(rc == -ECONNRESET || rc == -ETIMEDOUT);
		p->reset = true;
	}
}

/* What one side reads next is what the other wrote next. */
static int64_t read_some(struct world *w, struct pipe2 *p, struct side *s, size_t n, uint32_t flags)
{
	struct side *from = &p->side[s == &p->side[0]];
	struct sock_msg m = {0};
	int64_t rc = s_recv_flags(s->f, buf, n, flags, &m);

	saw(w, rc);
	if (rc > 0) {
		assert_true(s->got + (uint64_t)rc <= from->wrote);
		for (int64_t i = 0; i < rc; i++)
			assert_int_equal(buf[i], content(from->seed, s->got + (uint64_t)i));
		if (!(flags & K_MSG_PEEK))
			s->got += (uint64_t)rc;
	} else if (rc == 0) {
		s->saw_end = true;
		/* The end means that everything was read, unless something went wrong before or this side wants no more. */
		if (!p->reset && !s->rd_shut && !(from->f && !from->wr_shut && !from->rd_shut))
			assert_int_equal(s->got, from->wrote);
	} else if (rc != -EAGAIN) {
		assert_true(rc == -ECONNRESET || rc == -EPIPE || rc == -ETIMEDOUT);
		p->reset = true;
	}
	return rc;
}

static void step_read(struct world *w)
{
	struct pipe2 *p;
	struct side *s = some_side(w, &p);

	if (s)
		read_some(w, p, s, some_length(w), pick(w, 4) ? 0 : K_MSG_PEEK);
}

static void step_drain(struct world *w)
{
	struct pipe2 *p;
	struct side *s = some_side(w, &p);

	while (s && read_some(w, p, s, sizeof buf, 0) > 0)
		if (pick(w, 2))
			settle(&w->x);
}

static void step_shutdown(struct world *w)
{
	struct pipe2 *p;
	struct side *s = some_side(w, &p);
	int how = (int)pick(w, 3);

	if (!s || pick(w, 3))
		return;
	saw(w, s_shutdown(s->f, how));
	s->wr_shut |= how != K_SHUT_RD;
	s->rd_shut |= how != K_SHUT_WR;
	/* Data that comes in after a full shutdown is answered with a reset; a unix socket's peer cannot write any more. */
	if (s->rd_shut)
		p->reset = true;
}

static void close_side(struct world *w, struct pipe2 *p, struct side *s)
{
	struct side *other = &p->side[s == &p->side[0]];

	if (pick(w, 4) == 0) {
		sock_of(s->f)->opt[OPT_LINGER] = 1;
		p->reset |= !p->is_unix;
	}
	/* What the other end wrote and this one has not read leads to a reset, now or when it arrives. */
	if (s->got < other->wrote || other->f)
		p->reset |= s->got < other->wrote || !other->wr_shut;
	s_close(&w->x, s->f);
	s->f = NULL;
	if (!other->f)
		p->used = false;
}

static void step_close(struct world *w)
{
	struct pipe2 *p;
	struct side *s = some_side(w, &p);

	if (s && pick(w, 3) == 0)
		close_side(w, p, s);
}

static void step_pass(struct world *w)
{
	switch (pick(w, 8)) {
	case 0:
		pass(&w->x, 100 * NS_PER_S);
		break;
	case 1 ... 3:
		settle(&w->x);
		break;
	default:
		pass(&w->x, (int64_t)pick(w, NS_PER_MS));
	}
}

/* Both sides say nothing more, everything is read: then all has arrived, and the end with it. */
static void step_finish(struct world *w)
{
	struct pipe2 *p = &w->pipe[pick(w, PIPES)];

	if (!p->used || p->reset || !p->side[0].f || !p->side[1].f || !links_are_well(w))
		return;
	pass(&w->x, 130 * NS_PER_S); /* retransmissions of what was lost before */
	for (int i = 0; i < 2; i++) {
		s_shutdown(p->side[i].f, K_SHUT_WR);
		p->side[i].wr_shut = true;
	}
	for (int rounds = 0; rounds < 100000 && !(p->side[0].saw_end && p->side[1].saw_end); rounds++) {
		for (int i = 0; i < 2; i++)
			read_some(w, p, &p->side[i], 1 + pick(w, 60000), 0);
		pass(&w->x, 500 * NS_PER_US);
	}
	assert_true(p->side[0].saw_end && p->side[1].saw_end);
	assert_int_equal(p->side[0].got, p->side[1].wrote);
	assert_int_equal(p->side[1].got, p->side[0].wrote);
	w->finished++;
	close_side(w, p, &p->side[0]);
	close_side(w, p, &p->side[1]);
}

/* Descriptors travel, also of sockets that have descriptors in their own queues. */
static void step_pass_descriptor(struct world *w)
{
	struct pipe2 *p, *q;
	struct side *via = some_side(w, &p), *what = some_side(w, &q);
	struct scm scm = {.nfiles = 1};
	char byte;
	struct sock_msg m = {.data = &byte, .len = 1, .scm = &scm};

	if (!via || !what || !p->is_unix || p == q)
		return;
	byte = content(via->seed, via->wrote);
	scm.files[0] = file_ref(what->f);
	if (sock_of(via->f)->ops->send(sock_of(via->f), &m) == 1)
		via->wrote++;
	scm_drop(&w->x.k, &scm);
}

/* ---- links ---- */

static bool covers_some(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	unsigned which = *(const unsigned *)lf->ctx;

	return from->index + to->index == which + 1; /* one pair of the three nodes */
}

static void step_fault(struct world *w)
{
	static const unsigned pairs[] = {0, 1, 2};
	static const enum link_does kinds[] = {LINK_CUTS, LINK_CLOGS, LINK_LOSES, LINK_DELAYS, LINK_LOSES_SYN};
	unsigned i = (unsigned)pick(w, FAULTS);
	struct link_fault *lf = &w->fault[i];

	if (w->faulty[i]) {
		link_fault_remove(&w->x.n, lf);
	} else {
		*lf = (struct link_fault){.does = kinds[pick(w, ARRAY_LEN(kinds))],
					  .covers = covers_some,
					  .ctx = (void *)(uintptr_t)&pairs[pick(w, 3)],
					  .chance = 300000,
					  .delay_ns = NS_PER_MS,
					  .jitter_ns = 5 * NS_PER_MS,
					  .bytes_per_s = pick(w, 2) ? 1000000 : 0,
					  .rng = &w->rng,
					  .count = &w->faults_felt};
		w->lossy |= lf->does == LINK_CUTS || lf->does == LINK_LOSES;
		link_fault_add(&w->x.n, lf);
	}
	w->faulty[i] ^= true;
}

static void mend_links(struct world *w)
{
	for (int i = 0; i < FAULTS; i++)
		if (w->faulty[i])
			link_fault_remove(&w->x.n, &w->fault[i]);
	memset(w->faulty, 0, sizeof w->faulty);
}

/* ---- datagrams ---- */

struct payload {
	uint64_t seed;
	uint32_t len;
	uint32_t from;
};

static void step_udp_send(struct world *w)
{
	unsigned from = (unsigned)pick(w, UDPS), to = (unsigned)pick(w, UDPS + 1);
	struct payload *h = (void *)buf;
	size_t n = sizeof *h + pick(w, 5000);

	*h = (struct payload){.seed = ++w->next_seed, .len = (uint32_t)n, .from = s_port(w->udp[from])};
	for (size_t i = sizeof *h; i < n; i++)
		buf[i] = content(h->seed, i);
	assert_int_equal(s_sendto(w->udp[from], buf, n, lo4(to < UDPS ? s_port(w->udp[to]) : 1)), n);
	w->udp_sent += to < UDPS;
}

static void udp_read(struct world *w, struct file *f)
{
	struct payload h;
	struct sock_msg m = {0};
	int64_t n;

	while ((n = s_recv_flags(f, buf, sizeof buf, 0, &m)) > 0) {
		memcpy(&h, buf, sizeof h);
		saw(w, (int64_t)h.seed);
		assert_int_equal(n, h.len);
		assert_int_equal(m.name.port, h.from);
		for (int64_t i = sizeof h; i < n; i++)
			assert_int_equal(buf[i], content(h.seed, (uint64_t)i));
		w->udp_got++;
	}
	assert_int_equal(n, -EAGAIN);
}

static void step_udp_read(struct world *w)
{
	for (int i = 0; i < UDPS; i++)
		udp_read(w, w->udp[i]);
}

/* ---- */

static void set_up(struct world *w, uint64_t seed)
{
	memset(w, 0, sizeof *w);
	netfix_init(&w->x, seed);
	w->x.n.buffers_follow_linux = w->x.n.resends_dropped_data = true;
	rng_init(&w->rng, seed, "random operations");
	for (int i = 0; i < LISTENERS; i++) {
		w->listener[i] = listener(&w->x, (unsigned)i, 100);
		set_buffers(w, w->listener[i]);
	}
	for (int i = 0; i < UDPS; i++) {
		w->udp[i] = open_sock(&w->x, (unsigned)i % NET_NODES, K_AF_INET, K_SOCK_DGRAM);
		assert_int_equal(s_bind(w->udp[i], lo4(0)), 0);
		sock_of(w->udp[i])->opt[OPT_RCVBUF] = 50 << 20; /* nothing is dropped */
	}
}

static void tear_down(struct world *w)
{
	mend_links(w);
	pass(&w->x, 10 * NS_PER_S);
	step_udp_read(w);
	assert_true(w->udp_got <= w->udp_sent);
	assert_true(w->lossy || w->udp_got == w->udp_sent);
	for (int i = 0; i < PIPES; i++)
		for (int j = 0; j < 2; j++)
			s_close(&w->x, w->pipe[i].side[j].f);
	for (int i = 0; i < LISTENERS; i++)
		s_close(&w->x, w->listener[i]);
	for (int i = 0; i < UDPS; i++)
		s_close(&w->x, w->udp[i]);
	s_close(&w->x, open_sock(&w->x, 0, K_AF_UNIX, K_SOCK_STREAM)); /* circles are found then: see netsim/unix/unix_gc.c */
	pass(&w->x, 1000 * NS_PER_S);
	capture_end(&w->x.n);
	for (unsigned i = 0; i < NET_NODES; i++)
		assert_int_equal(net_count_node_connections(&w->x.n, &w->x.node[i], NET_OPEN), 0);
	assert_true(list_empty(&w->x.n.socks));
	assert_true(list_empty(&w->x.n.dgrams));
	assert_int_equal(vclock_next(&w->x.k.clock), VCLOCK_NEVER);
	net_clear(&w->x.n);
	assert_int_equal(arena_used(w->x.k.arena), w->x.arena_at_start);
	kern_clear(&w->x.k);
}

static uint64_t run(uint64_t seed, struct reader *r, uint64_t *finished, uint64_t *felt)
{
	static void (*const steps[])(struct world *) = {
		step_connect,  step_unix_pair, step_write,    step_write,  step_write,		 step_write,	step_read,
		step_read,     step_drain,     step_shutdown, step_close,  step_pass,		 step_pass,	step_finish,
		step_udp_send, step_udp_send,  step_udp_read, step_drain,  step_pass_descriptor, step_fault,
	};
	static struct world w;

	set_up(&w, seed);
	if (r)
		reader_begin(r, &w.x);
	for (int i = 0; i < STEPS; i++) {
		steps[pick(&w, ARRAY_LEN(steps))](&w);
		check_everything(&w);
	}
	tear_down(&w);
	*finished += w.finished;
	*felt += w.faults_felt;
	return w.trace;
}

static void test_what_always_holds(void **state)
{
	const char *v = getenv("NET_ROUNDS");
	uint64_t rounds = v ? strtoull(v, NULL, 10) : 100, finished = 0, felt = 0, packets = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= rounds; seed++) {
		struct reader r = {0};
		uint64_t trace = run(seed, seed % 2 ? NULL : &r, &finished, &felt);
		if (seed <= 10)
			assert_int_equal(run(seed, seed % 2 ? &r : NULL, &finished, &felt), trace);
		packets += MIN(r.tcp, r.udp);
	}
	assert_true(finished > rounds); /* the steps do reach it */
	assert_true(felt > rounds);
	assert_true(packets > 10 * rounds);
}

/* With this seed, one end gives up while the other end's data are being lost. */
static void test_sender_outlives_receiver(void **state)
{
	uint64_t finished = 0, felt = 0;

	(void)state;
	run(0x4800000000000cff, NULL, &finished, &felt);
}

/* The network ends with everything in every state: net_clear() alone gives all of it back, files apart. */
static void test_clear_in_the_middle(void **state)
{
	static struct world w;

	(void)state;
	for (uint64_t seed = 1; seed <= 50; seed++) {
		set_up(&w, seed);
		for (int i = 0; i < 100; i++)
			switch (pick(&w, 5)) {
			case 0:
				step_connect(&w);
				break;
			case 1:
				step_write(&w);
				break;
			case 2:
				step_udp_send(&w);
				break;
			case 3:
				step_close(&w);
				break;
			case 4:
				s_connect(open_sock(&w.x, 1, K_AF_INET, K_SOCK_STREAM), lo4(s_port(w.listener[0])));
			}
		net_clear(&w.x.n);
		assert_int_equal(vclock_next(&w.x.k.clock), VCLOCK_NEVER);
		kern_clear(&w.x.k);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_what_always_holds),
		cmocka_unit_test(test_sender_outlives_receiver),
		cmocka_unit_test(test_clear_in_the_middle),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
