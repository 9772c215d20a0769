/* A sender cannot tell packets that are stuck from lost ones, so the same timeouts end its connections. */
#include "lan.h"

int main(int argc, char **argv)
{
	lan_begin(argv);
	int patient = lan_connection(PEER4), hasty = lan_connection(PEER4), late = lan_connection(PEER4);
	int closing = lan_connection(PEER4), idle = lan_connection(PEER4);
	int64_t retries_ms = lan_retries_ms(), start;

	set_int(hasty, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
	set_int(closing, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
	set_int(idle, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
	lan_clog();
	start = mono_ns();
	tell(patient);
	tell(hasty);
	tell(late);
	OK(shutdown(closing, SHUT_WR));
	nap_ms(100);
	set_int(late, IPPROTO_TCP, TCP_USER_TIMEOUT, 2000);
	lan_ends(hasty, ETIMEDOUT);
	lan_took("TCP_USER_TIMEOUT", start, 1000);
	lan_ends(closing, ETIMEDOUT);
	lan_ends(late, ETIMEDOUT);
	lan_took("TCP_USER_TIMEOUT after the send", start, 2000);
	lan_ends(patient, ETIMEDOUT);
	lan_took("tcp_retries2", start, retries_ms);
	CHECK_EQ(poll_one(idle, POLLIN | POLLOUT, 0), POLLOUT);
	return guest_ok();
}
