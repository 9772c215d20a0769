/* SO_PEERCRED names the process that connected or listened; SCM_CREDENTIALS the one that sent. */
#include "sock.h"

static int sv[2];

static void connects(void *arg)
{
	int s = unix_connect("s", SOCK_STREAM);
	struct ucred uc;
	socklen_t len = sizeof uc;

	OK(getsockopt(s, SOL_SOCKET, SO_PEERCRED, &uc, &len));
	CHECK_EQ(uc.pid, getppid());
	tell(s);
	char c;
	CHECK_EQ(read(s, &c, 1), 0);
}

static void sends(void *arg)
{
	tell(sv[1]);
}

static void waits(void *arg)
{
	sleep_forever();
}

union control {
	char buf[CMSG_SPACE(sizeof(struct ucred))];
	struct cmsghdr head;
};

/* Of the next message. */
static struct ucred sender(void)
{
	union control u;
	struct ucred uc;
	char ch;
	struct iovec v = {&ch, 1};
	struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = &u, .msg_controllen = sizeof u};

	CHECK_EQ(recvmsg(sv[0], &m, 0), 1);
	struct cmsghdr *cm = CMSG_FIRSTHDR(&m);
	CHECK(cm && cm->cmsg_level == SOL_SOCKET && cm->cmsg_type == SCM_CREDENTIALS);
	memcpy(&uc, CMSG_DATA(cm), sizeof uc);
	return uc;
}

/* Sends in the name of another process. */
static ssize_t names(pid_t pid)
{
	union control u = {.head = {CMSG_LEN(sizeof(struct ucred)), SOL_SOCKET, SCM_CREDENTIALS}};
	struct ucred uc = {pid, getuid(), getgid()};
	struct iovec v = {"x", 1};
	struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = &u, .msg_controllen = sizeof u};

	memcpy(CMSG_DATA(&u.head), &uc, sizeof uc);
	return sendmsg(sv[1], &m, 0);
}

int main(void)
{
	struct ucred uc;
	socklen_t len = sizeof uc;

	workdir();
	int l = unix_listener("s", SOCK_STREAM);
	pid_t pid = child(connects, NULL);
	int c = OK(accept(l, NULL, NULL));
	OK(getsockopt(c, SOL_SOCKET, SO_PEERCRED, &uc, &len));
	CHECK_EQ(uc.pid, pid);
	CHECK_EQ(uc.uid, geteuid());
	CHECK_EQ(uc.gid, getegid());
	await(c);
	OK(close(c));
	CHECK_EXIT(pid, 0);

	OK(socketpair(AF_UNIX, SOCK_DGRAM, 0, sv));
	OK(getsockopt(sv[0], SOL_SOCKET, SO_PEERCRED, &uc, &len));
	CHECK_EQ(uc.pid, getpid());
	tell(sv[1]); /* nobody wants to know yet who sends */
	set_int(sv[0], SOL_SOCKET, SO_PASSCRED, 1);
	uc = sender();
	CHECK_EQ(uc.pid, 0);
	CHECK_EQ(uc.uid, 65534);
	pid = child(sends, NULL);
	uc = sender();
	CHECK_EQ(uc.pid, pid);
	CHECK_EQ(uc.uid, getuid());
	CHECK_EXIT(pid, 0);
	if (geteuid() == 0) { /* who may say so may name another, if there is one */
		CHECK_ERR(names(1 << 22), ESRCH);
		pid = child(waits, NULL);
		CHECK_EQ(names(pid), 1);
		CHECK_EQ(sender().pid, pid);
		OK(kill(pid, SIGKILL));
		CHECK_KILLED(pid, SIGKILL);
	}
	return guest_ok();
}
