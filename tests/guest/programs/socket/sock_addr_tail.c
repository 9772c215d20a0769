/*
 * What lies behind the path of a sockaddr_un or pads a sockaddr_in is whatever the stack held: here the number of the processor,
 * which differs between runs. It says nothing, to nobody.
 */
#include "sock.h"

#include <cpuid.h>

static unsigned char processor(void)
{
	unsigned a, b = 0, c, d;

	__get_cpuid(1, &a, &b, &c, &d);
	return (unsigned char)(b >> 24); /* the initial APIC id */
}

int main(void)
{
	struct sockaddr_un un;
	struct sockaddr_in in;
	struct msghdr h = {.msg_name = &in, .msg_namelen = sizeof in};
	struct iovec iov = {.iov_base = "x", .iov_len = 1};

	memset(&un, processor(), sizeof un);
	un.sun_family = AF_UNIX;
	strcpy(un.sun_path, "nobody");
	memset(&in, processor(), sizeof in);
	in.sin_family = AF_INET;
	in.sin_port = htons(9);
	in.sin_addr.s_addr = htonl(INADDR_LOOPBACK);

	workdir();
	int s = OK(socket(AF_UNIX, SOCK_STREAM, 0));
	CHECK_ERR(connect(s, (struct sockaddr *)&un, sizeof un), ENOENT);
	OK(bind(s, (struct sockaddr *)&un, sizeof un));
	CHECK_ERR(connect(s, (struct sockaddr *)&un, sizeof un), ECONNREFUSED);

	int u = OK(socket(AF_INET, SOCK_DGRAM, 0));
	h.msg_iov = &iov;
	h.msg_iovlen = 1;
	CHECK_EQ(OK(sendto(u, "x", 1, 0, (struct sockaddr *)&in, sizeof in)), 1);
	sendmsg(u, &h, 0); /* or it hears that the first was refused */
	return guest_ok();
}
