/* Each datagram that a UDP socket sends gives a new edge of EPOLLOUT, but no SIGIO. */
#include "sock.h"

#include <sys/epoll.h>

int main(void)
{
	struct sockaddr_in to = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	struct epoll_event event = {.events = EPOLLOUT | EPOLLET};
	const int receiver = OK(socket(AF_INET, SOCK_DGRAM, 0)), sender = OK(socket(AF_INET, SOCK_DGRAM, 0));
	const int epoll = OK(epoll_create1(0));
	socklen_t size = sizeof to;

	OK(bind(receiver, (struct sockaddr *)&to, sizeof to));
	OK(getsockname(receiver, (struct sockaddr *)&to, &size));
	OK(fcntl(sender, F_SETOWN, getpid()));
	OK(fcntl(sender, F_SETFL, O_ASYNC));
	OK(epoll_ctl(epoll, EPOLL_CTL_ADD, sender, &event));
	for (int i = 0; i < 3; i++) {
		CHECK_EQ(epoll_wait(epoll, &event, 1, 5000), 1);
		CHECK_EQ(event.events, EPOLLOUT);
		CHECK_EQ(epoll_wait(epoll, &event, 1, 0), 0);
		CHECK_EQ(sendto(sender, "x", 1, 0, (struct sockaddr *)&to, sizeof to), 1);
	}
	return guest_ok();
}
