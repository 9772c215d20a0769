/* What TCP of netsim does by the clock: keepalive, lingering, data that wait for more. */
#include "tests/unit/netsim/net_fixture.h"

#include "netsim/link.h"
#include "netsim/machine.h"

static char back[64];

static void set(struct file *f, enum sock_opt opt, int v)
{
	sock_of(f)->opt[opt] = v;
	sock_of(f)->ops->option(sock_of(f), opt);
}

static void keep_alive(struct file *f, int idle, int interval, int count)
{
	set(f, OPT_TCP_KEEPIDLE, idle);
	set(f, OPT_TCP_KEEPINTVL, interval);
	set(f, OPT_TCP_KEEPCNT, count);
	set(f, OPT_KEEPALIVE, 1);
}

static bool everywhere(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	return true;
}

static uint64_t lost;
static struct link_fault cut = {.does = LINK_CUTS, .covers = everywhere, .count = &lost};

static void test_a_living_peer_answers(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];

	connection(x, 0, 1, c);
	keep_alive(c[0], 10, 5, 3);
	assert_int_equal(x->n.nkeep, 1);
	assert_int_equal(net_idle_timers(&x->n), 1);
	pass(x, 1000 * NS_PER_S);
	assert_int_equal(s_error(c[0]), 0);
	assert_true(x->k.clock.now_ns - tcp_file(c[0])->heard_ns <= 10 * NS_PER_S);
	/* Whoever did not ask for it sends nothing. */
	assert_false(timer_armed(&tcp_file(c[1])->keep));
	set(c[0], OPT_KEEPALIVE, 0);
	assert_int_equal(x->n.nkeep, 0);
	pass(x, NS_PER_S);
	assert_int_equal(x->k.clock.len, 0);
	s_close(x, c[0]);
	s_close(x, c[1]);
}

static void test_a_silent_peer_is_given_up(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];
	int64_t began;

	connection(x, 0, 1, c);
	keep_alive(c[0], 10, 5, 3);
	began = x->k.clock.now_ns;
	link_fault_add(&x->n, &cut);
	assert_int_equal(net_idle_timers(&x->n), 0);
	/* Probes at 10, 15 and 20 s; at 25 s there have been enough. */
	pass(x, began + 25 * NS_PER_S - NS_PER_MS - x->k.clock.now_ns);
	assert_int_equal(lost, 3);
	assert_int_equal(s_poll(x, c[0]), POLLOUT);
	pass(x, 2 * NS_PER_MS);
	assert_int_equal(s_poll(x, c[0]), POLLIN | POLLOUT | POLLERR | POLLHUP | POLLRDHUP);
	assert_int_equal(s_recv(x, c[0], back, 1), -ETIMEDOUT);
	assert_int_equal(s_recv(x, c[0], back, 1), 0);
	/* The other end knows nothing of it until it speaks. */
	link_fault_remove(&x->n, &cut);
	pass(x, 1000 * NS_PER_S);
	assert_int_equal(s_recv(x, c[1], back, 1), -EAGAIN);
	assert_int_equal(s_send(x, c[1], "x", 1), 1);
	settle(x);
	assert_int_equal(s_recv(x, c[1], back, 1), -ECONNRESET);
	s_close(x, c[0]);
	s_close(x, c[1]);
}

static void test_a_short_silence_does_no_harm(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];

	connection(x, 0, 1, c);
	keep_alive(c[0], 10, 5, 3);
	keep_alive(c[1], 10, 5, 3);
	pass(x, 5 * NS_PER_S);
	link_fault_add(&x->n, &cut);
	pass(x, 13 * NS_PER_S);
	link_fault_remove(&x->n, &cut);
	pass(x, 1000 * NS_PER_S);
	assert_int_equal(s_error(c[0]) | s_error(c[1]), 0);
	/* Nor does one in which an acknowledgement was lost: the probe tells the same. */
	assert_int_equal(s_send(x, c[0], "x", 1), 1);
	pass(x, net_link(&x->n, &x->node[0], &x->node[1])->latency_ns);
	link_fault_add(&x->n, &cut);
	pass(x, 19 * NS_PER_S);
	link_fault_remove(&x->n, &cut);
	pass(x, 100 * NS_PER_S);
	assert_int_equal(s_error(c[0]) | s_error(c[1]), 0);
	assert_int_equal(sock_of(c[0])->ops->outq(sock_of(c[0])), 0);
	s_close(x, c[0]);
	s_close(x, c[1]);
}

static bool to_first_node(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	return node_index(to) == 0;
}

/* Sends a byte every 90 ms while the fault stops the acknowledgements, and returns how many have arrived by its end. */
static int heard_of_deaf_sender(struct netfix *x, enum link_does does)
{
	enum { MESSAGES = 50 };
	struct link_fault deaf = {.does = does, .covers = to_first_node, .count = &lost};
	struct file *c[2];
	int heard;

	connection(x, 0, 1, c);
	set(c[0], OPT_TCP_NODELAY, 1);
	link_fault_add(&x->n, &deaf);
	for (int i = 0; i < MESSAGES; i++) {
		assert_int_equal(s_send(x, c[0], "x", 1), 1);
		pass(x, 90 * NS_PER_MS);
	}
	heard = (int)sock_of(c[1])->ops->inq(sock_of(c[1]));
	/* The rest and the end of the stream follow the first acknowledgement. */
	s_close(x, c[0]);
	link_fault_remove(&x->n, &deaf);
	pass(x, 10 * NS_PER_S);
	assert_int_equal(s_recv(x, c[1], back, MESSAGES + 1), MESSAGES);
	assert_int_equal(s_recv(x, c[1], back, 1), 0);
	s_close(x, c[1]);
	return heard;
}

static void test_a_deaf_sender_falls_silent(void **state)
{
	struct netfix *x = *state;

	assert_int_equal(heard_of_deaf_sender(x, LINK_CUTS), 3);
	assert_int_equal(heard_of_deaf_sender(x, LINK_CLOGS), 3);
	x->n.senders_await_ack = false;
	assert_int_equal(heard_of_deaf_sender(x, LINK_CUTS), 50);
}

/* Returns the error of a sender with a TCP_USER_TIMEOUT of 2 s, after the fault has lasted so long. Its byte arrives anyway. */
static int error_after_late_data(struct netfix *x, struct link_fault fault, int64_t for_ns)
{
	struct file *c[2];
	int error;

	connection(x, 0, 1, c);
	set(c[0], OPT_TCP_USER_TIMEOUT, 2000);
	fault.covers = everywhere;
	fault.count = &lost;
	link_fault_add(&x->n, &fault);
	assert_int_equal(s_send(x, c[0], "x", 1), 1);
	pass(x, for_ns);
	link_fault_remove(&x->n, &fault);
	pass(x, 100 * NS_PER_S);
	error = -s_error(c[0]);
	assert_int_equal(s_recv(x, c[1], back, 1), 1);
	s_close(x, c[0]);
	s_close(x, c[1]);
	return error;
}

static void test_late_data_time_out(void **state)
{
	const struct link_fault clog = {.does = LINK_CLOGS}, slow = {.does = LINK_DELAYS, .delay_ns = 3 * NS_PER_S};
	struct netfix *x = *state;

	assert_int_equal(error_after_late_data(x, clog, 1900 * NS_PER_MS), 0);
	assert_int_equal(error_after_late_data(x, clog, 2100 * NS_PER_MS), ETIMEDOUT);
	assert_int_equal(error_after_late_data(x, slow, NS_PER_S), ETIMEDOUT);
	x->n.times_out_without_loss = false;
	assert_int_equal(error_after_late_data(x, clog, 10 * NS_PER_S), 0);
}

static void test_a_peer_that_knows_nothing(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];

	connection(x, 0, 1, c);
	keep_alive(c[0], 10, 5, 3);
	net_reset_node(&x->n, &x->node[1]);
	s_close(x, c[1]);
	pass(x, 9 * NS_PER_S);
	assert_int_equal(s_recv(x, c[0], back, 1), -EAGAIN);
	pass(x, 2 * NS_PER_S);
	assert_int_equal(s_recv(x, c[0], back, 1), -ECONNRESET);
	s_close(x, c[0]);
}

/* Data that were not acknowledged are looked after by the time-outs of TCP itself; TCP_USER_TIMEOUT counts instead of probes. */
static void test_other_timeouts(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];

	connection(x, 0, 1, c);
	keep_alive(c[0], 1, 1, 1);
	link_fault_add(&x->n, &cut);
	s_send(x, c[0], "x", 1);
	pass(x, 100 * NS_PER_S);
	assert_int_equal(s_error(c[0]), 0);
	link_fault_remove(&x->n, &cut);
	pass(x, 100 * NS_PER_S);
	assert_int_equal(s_recv(x, c[1], back, 8), 1);
	set(c[0], OPT_TCP_USER_TIMEOUT, 30000);
	link_fault_add(&x->n, &cut);
	pass(x, 29 * NS_PER_S);
	assert_int_equal(s_error(c[0]), 0);
	pass(x, 3 * NS_PER_S);
	assert_int_equal(s_error(c[0]), -ETIMEDOUT);
	link_fault_remove(&x->n, &cut);
	s_close(x, c[0]);
	s_close(x, c[1]);
}

/* With data under way it ends the connection when it is over, not with the next try, though the link be whole again: of 0.2, 0.6,
 * 1.4, 3, 6.2 … 25.4 s the last one comes too late. */
static void test_user_timeout_with_data(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];

	connection(x, 0, 1, c);
	set(c[0], OPT_TCP_USER_TIMEOUT, 20000);
	link_fault_add(&x->n, &cut);
	s_send(x, c[0], "x", 1);
	pass(x, 15 * NS_PER_S);
	link_fault_remove(&x->n, &cut);
	pass(x, 4900 * NS_PER_MS);
	assert_int_equal(s_error(c[0]), 0);
	pass(x, 200 * NS_PER_MS);
	assert_int_equal(s_error(c[0]), -ETIMEDOUT);
	s_close(x, c[0]);
	s_close(x, c[1]);
}

/* Set at the listener, it holds for what is accepted; and it ends with the connection. */
static void test_inherited(void **state)
{
	struct netfix *x = *state;
	struct file *l = listener(x, 1, 5), *f = open_sock(x, 0, K_AF_INET, K_SOCK_STREAM), *a;
	int rc;

	keep_alive(l, 7, 5, 3);
	keep_alive(f, 7, 5, 3);
	assert_int_equal(x->n.nkeep, 0);
	assert_int_equal(s_connect(f, lo4(s_port(l))), -EINPROGRESS);
	settle(x);
	a = s_accept(l, &rc);
	assert_int_equal(x->n.nkeep, 2);
	pass(x, 100 * NS_PER_S);
	s_close(x, a);
	s_close(x, f);
	s_close(x, l);
	pass(x, 200 * NS_PER_S);
	assert_int_equal(x->n.nkeep, 0);
	assert_true(list_empty(&x->n.socks));
}

static void test_lingering(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];

	connection(x, 0, 1, c);
	assert_false(sock_of(c[0])->ops->lingers(sock_of(c[0])));
	set(c[0], OPT_LINGER, 1);
	assert_false(sock_of(c[0])->ops->lingers(sock_of(c[0]))); /* with no time it is a reset */
	set(c[0], OPT_LINGER_S, 5);
	s_send(x, c[0], "last", 4);
	assert_true(sock_of(c[0])->ops->lingers(sock_of(c[0])));
	assert_int_equal(s_send(x, c[0], "x", 1), -EPIPE);
	settle(x);
	assert_false(sock_of(c[0])->ops->lingers(sock_of(c[0])));
	assert_int_equal(s_recv(x, c[1], back, 8), 4);
	assert_int_equal(s_recv(x, c[1], back, 8), 0);
	s_close(x, c[0]);
	s_close(x, c[1]);
	/* Data that were not read: no orderly end. */
	connection(x, 0, 1, c);
	set(c[0], OPT_LINGER, 1);
	set(c[0], OPT_LINGER_S, 5);
	s_send(x, c[1], "x", 1);
	settle(x);
	assert_false(sock_of(c[0])->ops->lingers(sock_of(c[0])));
	s_close(x, c[0]);
	settle(x);
	assert_int_equal(s_error(c[1]), -ECONNRESET);
	s_close(x, c[1]);
}

/* RFC 896: a small segment waits for the acknowledgement of the one before it. */
static void test_nagle(void **state)
{
	struct netfix *x = *state;
	struct file *c[2];
	int64_t one_way = net_link(&x->n, &x->node[0], &x->node[1])->latency_ns;

	for (int nodelay = 0; nodelay < 2; nodelay++) {
		connection(x, 0, 1, c);
		set(c[0], OPT_TCP_NODELAY, nodelay);
		s_send(x, c[0], "a", 1);
		pass(x, 1000);
		s_send(x, c[0], "b", 1);
		s_send(x, c[0], "c", 1);
		pass(x, one_way);
		assert_int_equal(s_recv(x, c[1], back, 8), nodelay ? 3 : 1);
		pass(x, 2 * one_way - 1001);
		assert_int_equal(s_recv(x, c[1], back, 8), -EAGAIN);
		pass(x, 1);
		assert_int_equal(s_recv(x, c[1], back, 8), nodelay ? -EAGAIN : 2);
		assert_false(timer_armed(&tcp_file(c[0])->uncork));
		s_close(x, c[0]);
		s_close(x, c[1]);
	}
}

static void test_cork(void **state)
{
	static char bulk[3 * TCP_MSS + 5];
	struct netfix *x = *state;
	struct file *c[2];

	connection(x, 0, 1, c);
	set(c[0], OPT_TCP_CORK, 1);
	assert_int_equal(s_send(x, c[0], bulk, sizeof bulk), sizeof bulk);
	settle(x);
	assert_int_equal(sock_of(c[1])->ops->inq(sock_of(c[1])), 3 * TCP_MSS);
	pass(x, 200 * NS_PER_MS);
	assert_int_equal(sock_of(c[1])->ops->inq(sock_of(c[1])), sizeof bulk);
	/* It does not outlive the connection. */
	s_send(x, c[0], "x", 1);
	assert_true(timer_armed(&tcp_file(c[0])->uncork));
	set(c[0], OPT_LINGER, 1);
	s_close(x, c[0]);
	pass(x, NS_PER_S);
	assert_int_equal(x->k.clock.len, 0);
	s_close(x, c[1]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NETUNIT(test_a_living_peer_answers), NETUNIT(test_a_silent_peer_is_given_up),
		NETUNIT(test_a_short_silence_does_no_harm), NETUNIT(test_late_data_time_out),
		NETUNIT(test_a_peer_that_knows_nothing),
		NETUNIT(test_other_timeouts), NETUNIT(test_inherited), NETUNIT(test_lingering), NETUNIT(test_nagle),
		NETUNIT(test_user_timeout_with_data), NETUNIT(test_inherited), NETUNIT(test_lingering), NETUNIT(test_nagle),
		NETUNIT(test_cork), NETUNIT(test_a_deaf_sender_falls_silent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
