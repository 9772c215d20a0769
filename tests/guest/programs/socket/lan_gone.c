/* A peer that does not even answer ARP any more. That ends no connection, but is what one ends with when it has sent data in vain. */
#include "lan.h"

/* Natively the neighbour would be remembered for longer than the shortened retries take. */
static void forget_neighbour(void)
{
	if (native())
		lan_shell(lan_here, "for v in 4 6; do echo 100 > /proc/sys/net/ipv$v/neigh/eth0/retrans_time_ms; done; "
				    "ip neigh flush dev eth0");
}

int main(int argc, char **argv)
{
	lan_begin(argv);
	int v4 = lan_connection(PEER4), v6 = lan_connection(PEER6), hasty = lan_connection(PEER4), kept = lan_connection(PEER4);
	int64_t retries_ms = lan_retries_ms();

	set_int(hasty, IPPROTO_TCP, TCP_USER_TIMEOUT, 300);
	lan_power_off();
	tell(hasty);
	lan_ends(hasty, ETIMEDOUT); /* before ARP has asked again */

	forget_neighbour();
	lan_keep_alive(kept);
	int64_t start = mono_ns();
	tell(v4);
	tell(v6);
	lan_ends(v4, EHOSTUNREACH);
	lan_took("tcp_retries2", start, retries_ms);
	lan_ends(v6, EHOSTUNREACH);
	lan_ends(kept, ETIMEDOUT); /* a probe lies before the window, so what ICMP says of it is not believed */
	CHECK_ERR(lan_connect(lan_socket(PEER4, SOCK_STREAM), PEER4), EHOSTUNREACH);
	return guest_ok();
}
