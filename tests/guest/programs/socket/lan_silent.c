/* A peer that falls silent: ETIMEDOUT by tcp_retries2 or TCP_USER_TIMEOUT if data are not acknowledged, else by keepalive, else never. */
#include "lan.h"

int main(int argc, char **argv)
{
	lan_begin(argv);
	int v4 = lan_connection(PEER4), v6 = lan_connection(PEER6), hasty = lan_connection(PEER4);
	int kept = lan_connection(PEER4), idle = lan_connection(PEER4);
	int64_t retries_ms = lan_retries_ms();

	set_int(hasty, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
	lan_partition();
	lan_keep_alive(kept);
	int64_t start = mono_ns();
	tell(v4);
	tell(v6);
	tell(hasty);
	lan_ends(hasty, ETIMEDOUT);
	lan_took("TCP_USER_TIMEOUT", start, 1000);
	lan_ends(v4, ETIMEDOUT);
	lan_took("tcp_retries2", start, retries_ms);
	/* Who writes first is told in the reader's place, and gets no SIGPIPE. */
	CHECK(poll_one(v6, POLLIN, -1) & POLLERR);
	CHECK_ERR(write(v6, "x", 1), ETIMEDOUT);
	CHECK_EQ(get_int(v6, SOL_SOCKET, SO_ERROR), 0);
	lan_ends(kept, ETIMEDOUT);
	CHECK_EQ(poll_one(idle, POLLIN | POLLOUT, 0), POLLOUT);
	return guest_ok();
}
