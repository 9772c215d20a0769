/* SO_PEERGROUPS: the supplementary groups of who is at the other end, as dbus-daemon asks for them. */
#include "guest.h"

#include <grp.h>
#include <sys/socket.h>

int main(void)
{
	gid_t mine[64], peer[64] = {0};
	int sv[2];

	setgroups(2, (gid_t[]){1234, 99}); /* for root only */
	int n = (int)OK(getgroups(64, mine));
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, sv));
	socklen_t len = sizeof peer;
	OK(getsockopt(sv[0], SOL_SOCKET, SO_PEERGROUPS, peer, &len));
	CHECK_EQ(len, (size_t)n * sizeof *peer);
	CHECK_EQ(memcmp(peer, mine, len), 0);
	if (n) {
		len = 1;
		CHECK_ERR(getsockopt(sv[0], SOL_SOCKET, SO_PEERGROUPS, peer, &len), ERANGE);
		CHECK_EQ(len, (size_t)n * sizeof *peer);
	}
	len = sizeof peer;
	CHECK_ERR(getsockopt(OK(socket(AF_INET, SOCK_STREAM, 0)), SOL_SOCKET, SO_PEERGROUPS, peer, &len), ENODATA);
	return guest_ok();
}
