/* What servers do for speed: sendfile to a connection, splice from one to another, SO_BUSY_POLL. */
#include "sock.h"

#include <sys/sendfile.h>

int main(void)
{
	int a[2], b[2], p[2], us = 50;
	off_t at = 2;
	char buf[8];

	workdir();
	int file = file_with("f", "0123456789");
	tcp_pair(a);
	tcp_pair(b);
	OK(pipe(p));
	CHECK_EQ(sendfile(a[0], file, &at, 100), 8);
	CHECK_EQ(at, 10);
	CHECK_EQ(splice(a[1], NULL, p[1], NULL, 100, 0), 8);
	CHECK_EQ(splice(p[0], NULL, b[0], NULL, 100, 0), 8);
	recv_all(b[1], buf, 8);
	CHECK(!memcmp(buf, "23456789", 8));

	set_nonblock(b[1]);
	CHECK_ERR(splice(b[1], NULL, p[1], NULL, 100, 0), EAGAIN);
	OK(shutdown(a[0], SHUT_WR));
	CHECK_EQ(splice(a[1], NULL, p[1], NULL, 100, 0), 0);
	on_signal(SIGPIPE, SIG_IGN, 0);
	CHECK_ERR(sendfile(a[0], file, NULL, 1), EPIPE);

	/* Older kernels want a privilege for it, so callers know EPERM. */
	set_int(b[0], SOL_SOCKET, SO_BUSY_POLL, 0);
	bool on = setsockopt(b[0], SOL_SOCKET, SO_BUSY_POLL, &us, sizeof us) == 0;
	CHECK(on || errno == EPERM);
	CHECK_EQ(get_int(b[0], SOL_SOCKET, SO_BUSY_POLL), on ? us : 0);
	return guest_ok();
}
