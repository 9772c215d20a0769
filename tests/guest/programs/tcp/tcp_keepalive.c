/* Keepalive: a peer that is there answers for as long as it is; one that is silent is given up with ETIMEDOUT. */
#include "sock.h"

#include <linux/filter.h>

static void keep_alive(int fd)
{
	set_int(fd, IPPROTO_TCP, TCP_KEEPIDLE, 1);
	set_int(fd, IPPROTO_TCP, TCP_KEEPINTVL, 1);
	set_int(fd, IPPROTO_TCP, TCP_KEEPCNT, 1);
	set_int(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
}

static unsigned heard_ms_ago(int fd)
{
	struct tcp_info i;
	socklen_t len = sizeof i;

	OK(getsockopt(fd, IPPROTO_TCP, TCP_INFO, &i, &len));
	return i.tcpi_last_ack_recv;
}

/* Natively a filter that takes nothing makes the peer deaf. Under simrun that is for losses of power and partitions, which
 * other tests have. */
static void silent(int sv[2])
{
	struct sock_filter nothing = {BPF_RET | BPF_K, 0, 0, 0};
	struct sock_fprog prog = {1, &nothing};
	int64_t start = mono_ns();
	char c;

	if (setsockopt(sv[1], SOL_SOCKET, SO_ATTACH_FILTER, &prog, sizeof prog) < 0) {
		CHECK_EQ(errno, EPERM);
		guest_skip("this kernel lets only root attach a filter to a TCP socket");
	}
	CHECK_ERR(read(sv[0], &c, 1), ETIMEDOUT);
	CHECK_EQ(read(sv[0], &c, 1), 0);
	CHECK_ERR(send(sv[0], &c, 1, MSG_NOSIGNAL), EPIPE);
	CHECK(mono_ns() - start >= 1900 * NS_PER_MS);
}

int main(void)
{
	int alive[2], idle[2], deaf[2];

	tcp_pair(alive);
	tcp_pair(idle);
	tcp_pair(deaf);
	nap_ms(200);
	keep_alive(alive[0]);
	keep_alive(deaf[0]);
	CHECK(heard_ms_ago(alive[0]) >= 190);
	if (native())
		silent(deaf);
	else
		nap_ms(2200);
	CHECK(heard_ms_ago(alive[0]) < 2000);
	CHECK(heard_ms_ago(idle[0]) >= 2000);
	CHECK_EQ(write(alive[1], "x", 1), 1);
	CHECK_EQ(poll_one(alive[0], POLLIN, -1), POLLIN);
	return guest_ok();
}
