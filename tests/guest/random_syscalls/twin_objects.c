/*
 * Descriptors of everything that is no file: pipes, sockets, events; and what asks for readiness. No terminals: natively
 * what is written to one arrives later.
 */
#include "twin.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <termios.h>

static void op_pipe(void)
{
	int p[2] = { -1, -1 }, f = (int)PICK(0, 0, O_CLOEXEC, O_DIRECT, 1) | O_NONBLOCK;

	asked("pipe2(%#o)", f);
	if (result(pipe2(once_in(20) ? BAD : p, f)) == 0) {
		wrote("%d %d", p[0], p[1]);
		made_fd(p[0]);
		made_fd(p[1]);
	}
}

static void op_socketpair(void)
{
	int p[2], t = (int)PICK(SOCK_STREAM, SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET, 9), d = (int)PICK(AF_UNIX, AF_UNIX, AF_UNIX, AF_INET, 99);

	asked("socketpair(%d, %d)", d, t);
	if (result(socketpair(d, t | SOCK_NONBLOCK, d == AF_UNIX ? (int)PICK(0, 0, 0, 1, 7) : 0, p)) == 0) {
		wrote("%d %d", p[0], p[1]);
		made_fd(p[0]);
		made_fd(p[1]);
	}
}

static void op_socket(void)
{
	int d = (int)PICK(AF_UNIX, AF_INET, AF_INET6, AF_INET), t = (int)PICK(SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET, 8), p = (int)PICK(0, 0, 6, 17);

	asked("socket(%d, %d, %d)", d, t, p);
	made_fd((int)result(socket(d, t | SOCK_NONBLOCK, p)));
}

static void op_eventfd(void)
{
	unsigned v = (unsigned)PICK(0, 1, 3, UINT32_MAX);
	int f = (int)PICK(0, 0, EFD_SEMAPHORE, EFD_CLOEXEC, 8) | EFD_NONBLOCK;

	asked("eventfd(%u, %#o)", v, f);
	made_fd((int)result(eventfd(v, f)));
}

static void op_event_rw(void)
{
	int fd = some_fd();
	uint64_t v = (uint64_t)PICK(0, 1, 5, -1, -2);

	if (once_in(2)) {
		asked("write8(%d, %lld)", fd, (long long)v);
		result(write(fd, &v, 8));
		return;
	}
	asked("read8(%d)", fd);
	v = 0;
	if (result(read(fd, &v, (size_t)PICK(8, 8, 8, 4))) > 0)
		wrote("%llx", (unsigned long long)v);
}

static void op_timerfd(void)
{
	struct itimerspec t = { .it_value = { PICK(0, 1000, -1), PICK(0, 5, 1000000000) } }, old;
	int fd = some_fd(), c = (int)PICK(CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_PROCESS_CPUTIME_ID, 77);

	switch (below(3)) {
	case 0:
		asked("timerfd_create(%d)", c);
		made_fd((int)result(timerfd_create(c, (int)PICK(TFD_NONBLOCK, TFD_NONBLOCK, TFD_NONBLOCK | TFD_CLOEXEC, 1))));
		return;
	case 1:
		c = (int)PICK(0, 0, TFD_TIMER_CANCEL_ON_SET, 8);
		asked("timerfd_settime(%d, %d, %ld.%ld)", fd, c, t.it_value.tv_sec, t.it_value.tv_nsec);
		if (result(timerfd_settime(fd, c, &t, &old)) == 0)
			wrote("%d", old.it_value.tv_sec > 0);
		return;
	default:
		asked("timerfd_gettime(%d)", fd);
		if (result(timerfd_gettime(fd, &t)) == 0)
			wrote("%d %ld", t.it_value.tv_sec > 0, t.it_interval.tv_sec);
	}
}

static void op_signalfd(void)
{
	sigset_t set;
	int fd = once_in(2) ? -1 : some_fd(), f = (int)PICK(SFD_NONBLOCK, SFD_NONBLOCK, SFD_NONBLOCK | SFD_CLOEXEC, 1);
	struct signalfd_siginfo si;

	if (once_in(3)) {
		asked("readsig(%d)", fd);
		if (result(read(fd, &si, sizeof(si))) == sizeof(si))
			wrote("%u %d", si.ssi_signo, si.ssi_code);
		return;
	}
	sigemptyset(&set);
	sigaddset(&set, (int)PICK(SIGUSR1, SIGUSR2, SIGRTMIN));
	asked("signalfd(%d, %#o)", fd, f);
	made_fd((int)result(signalfd(fd, &set, f)));
}

static void op_memfd(void)
{
	unsigned f = (unsigned)PICK(0, MFD_CLOEXEC, MFD_ALLOW_SEALING, MFD_ALLOW_SEALING, 0x100);

	asked("memfd(%u)", f);
	made_fd((int)result(memfd_create("m", f)));
}

static void op_inotify(void)
{
	int fd = some_fd(), wd;
	const char *p = some_path();
	unsigned mask = (unsigned)PICK(IN_ALL_EVENTS, IN_CREATE | IN_DELETE, IN_MODIFY, 0, IN_ONESHOT | IN_ATTRIB, IN_MASK_ADD | IN_MOVE,
				       IN_ONLYDIR | IN_ALL_EVENTS, IN_DONT_FOLLOW | IN_OPEN);
	char raw[4096];
	int64_t n;

	switch (below(4)) {
	case 0:
		asked("inotify_init1");
		made_fd((int)result(inotify_init1((int)PICK(IN_NONBLOCK, IN_NONBLOCK, IN_NONBLOCK | IN_CLOEXEC, 1))));
		return;
	case 1:
		asked("inotify_add_watch(%d, %.20s, %#x)", fd, p == BAD ? "BAD" : p, mask);
		result(inotify_add_watch(fd, p, mask));
		return;
	case 2:
		wd = (int)PICK(1, 2, 3, 0, -1);
		asked("inotify_rm_watch(%d, %d)", fd, wd);
		result(inotify_rm_watch(fd, wd));
		return;
	default:
		fd = looks_like_file(fd) ? 900 : fd;
		asked("readnotes(%d)", fd);
		n = result(read(fd, raw, (size_t)PICK(4096, 4096, 16, 10)));
		if (fcntl(fd, F_GETFL) >= 0 && n > 0 && ioctl(fd, FIONREAD, &wd) == 0)
			wrote_bytes(raw, n);
	}
}

static void op_epoll(void)
{
	int ep = some_fd(), fd = some_fd(), op = (int)PICK(EPOLL_CTL_ADD, EPOLL_CTL_ADD, EPOLL_CTL_MOD, EPOLL_CTL_DEL, 7), n;
	struct epoll_event ev = { .events = (uint32_t)PICK(EPOLLIN, EPOLLOUT, EPOLLIN | EPOLLOUT, (int64_t)EPOLLET | EPOLLIN,
							  EPOLLONESHOT | EPOLLIN | EPOLLOUT, EPOLLEXCLUSIVE | EPOLLIN, 0),
				  .data.u64 = (uint64_t)fd }, got[8];

	switch (below(4)) {
	case 0:
		asked("epoll_create1");
		made_fd((int)result(epoll_create1((int)PICK(0, EPOLL_CLOEXEC, 1))));
		return;
	case 1:
	case 2:
		asked("epoll_ctl(%d, %d, %d, %#x)", ep, op, fd, ev.events);
		result(epoll_ctl(ep, op, fd, &ev));
		return;
	default:
		n = (int)PICK(8, 8, 2, 0, -1);
		asked("epoll_wait(%d, %d)", ep, n);
		n = (int)result(epoll_wait(ep, got, n, 0));
		for (int i = 0; i < n; i++)
			wrote("%llu:%#x", (unsigned long long)got[i].data.u64, got[i].events);
	}
}

static void op_poll(void)
{
	struct pollfd p[6];
	int n = (int)below(7);

	for (int i = 0; i < n; i++)
		p[i] = (struct pollfd){ some_fd(), (short)PICK(POLLIN, POLLOUT, POLLIN | POLLOUT | POLLPRI | POLLRDHUP, 0), 0 };
	asked("poll(%d)", n);
	result(poll(p, (nfds_t)n, 0));
	for (int i = 0; i < n; i++)
		wrote("%d:%#x:%#x", p[i].fd, p[i].events, p[i].revents);
}

static void op_select(void)
{
	struct timeval none = { 0, 0 };
	fd_set r, w;
	int n = (int)PICK(20, 50, 0, -1, 1024);

	FD_ZERO(&r);
	FD_ZERO(&w);
	for (int i = 0; i < 3; i++) {
		FD_SET(3 + below(16), &r);
		FD_SET(3 + below(16), &w);
	}
	asked("select(%d) %lx %lx", n, *(long *)&r, *(long *)&w);
	if (result(select(n, &r, &w, NULL, &none)) >= 0)
		wrote("%lx %lx", *(long *)&r, *(long *)&w);
}

static void op_fcntl(void)
{
	int fd = some_fd(), c = (int)PICK(F_GETFD, F_SETFD, F_GETFL, F_SETFL, F_GETPIPE_SZ, F_SETPIPE_SZ, F_GET_SEALS, F_ADD_SEALS, F_GETOWN,
					  F_GETSIG, F_SETSIG, 99, F_GETLEASE);
	int64_t v = 0;
	char link[32], memfd[64] = "";

	if (c == F_SETFD)
		v = PICK(0, 1, 3);
	if (c == F_SETFL)
		v = PICK(O_NONBLOCK, O_NONBLOCK | O_APPEND, O_NONBLOCK | O_RDWR);
	if (c == F_SETPIPE_SZ)
		v = PICK(4096, 8192, 65536, 5000, 0, -1);
	if (c == F_ADD_SEALS)
		v = PICK(1, 2, 4, 8, 16, 64);
	if (c == F_SETSIG)
		v = PICK(0, 10, 65, -1);
	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	if ((c == F_ADD_SEALS || c == F_GET_SEALS) && (readlink(link, memfd, sizeof(memfd)) < 7 || strncmp(memfd, "/memfd:", 7)))
		fd = 900; /* the files of a tmpfs have seals, others have not */
	asked("fcntl(%d, %d, %lld)", fd, c, (long long)v);
	result(fcntl(fd, c, (long)v));
}

static void op_lock(void)
{
	int fd = some_fd(), c = (int)PICK(F_SETLK, F_SETLK, F_GETLK, F_OFD_SETLK, F_OFD_SETLK, F_OFD_GETLK), op;
	struct flock l = { .l_type = (short)PICK(F_RDLCK, F_WRLCK, F_UNLCK, 9), .l_whence = (short)PICK(SEEK_SET, SEEK_CUR, SEEK_END, 5),
			   .l_start = PICK(0, 10, 100, -5), .l_len = PICK(0, 10, 50, -3) };

	if (looks_like_file(fd))
		fd = 900;
	if (l.l_whence == SEEK_END && !is_file(fd))
		l.l_whence = SEEK_SET; /* how long a directory is */
	if (c == F_OFD_GETLK && l.l_type == F_UNLCK)
		c = F_GETLK; /* only newer kernels know it */
	if (once_in(3)) {
		op = (int)PICK(LOCK_SH, LOCK_EX, LOCK_UN, LOCK_SH | LOCK_EX, 0) | LOCK_NB;
		asked("flock(%d, %d)", fd, op);
		result(flock(fd, op));
		return;
	}
	asked("lock(%d, %d, %d, %d, %lld, %lld)", fd, c, l.l_type, l.l_whence, (long long)l.l_start, (long long)l.l_len);
	if (result(fcntl(fd, c, &l)) == 0 && (c == F_GETLK || c == F_OFD_GETLK)) {
		wrote("%d", l.l_type);
		if (l.l_type != F_UNLCK)
			wrote("%d %lld %lld %d", l.l_whence, (long long)l.l_start, (long long)l.l_len, l.l_pid == -1);
	}
}

static void op_ioctl(void)
{
	int fd = some_fd(), v = 77;
	unsigned long c = (unsigned long)PICK(FIONREAD, FIONREAD, FIOCLEX, FIONCLEX, TIOCGWINSZ, TCGETS, TIOCGPTN, TIOCOUTQ, 0x1234, FIOASYNC);
	char space[256] = { 0 };
	struct stat st;

	if (fstat(fd, &st) == 0 && !S_ISFIFO(st.st_mode) && !S_ISSOCK(st.st_mode) && !is_file(fd) && c != FIOCLEX && c != TCGETS)
		c = FIOCLEX;
	if (c == TCGETS && fstat(fd, &st) == 0 && !is_file(fd) && !S_ISFIFO(st.st_mode))
		c = FIOCLEX; /* what says ENOTTY, and what EINVAL, differs between kernels */
	asked("ioctl(%d, %#lx)", fd, c);
	if (result(ioctl(fd, c, space)) == 0 && (c == FIONREAD || c == TIOCOUTQ)) {
		memcpy(&v, space, sizeof(v));
		if (c == FIONREAD)
			wrote("%d", v);
	}
}

static socklen_t some_address(struct sockaddr_storage *a)
{
	struct sockaddr_un *u = (void *)a;
	const char *p;

	memset(a, 0, sizeof(*a));
	u->sun_family = AF_UNIX;
	p = some_path();
	if (once_in(4)) {
		u->sun_path[1] = (char)PICK('A', 'B');
		return 4;
	}
	if (once_in(10))
		u->sun_family = (sa_family_t)PICK(AF_INET, 0, AF_UNSPEC);
	snprintf(u->sun_path, 100, "%s", p == BAD ? "s" : p);
	return once_in(8) ? (socklen_t)PICK(2, 1, 3, 200, 110) : (socklen_t)(3 + strlen(u->sun_path));
}

static void show_address(const struct sockaddr_storage *a, socklen_t len)
{
	wrote("%u", a->ss_family);
	if (a->ss_family == AF_UNIX)
		wrote("%u %d %.30s", len, len > 3 && !((const char *)a)[2], len > 2 ? (const char *)a + 2 : "");
}

static void op_address(void)
{
	struct sockaddr_storage a;
	int fd = some_fd(), n;
	socklen_t len = some_address(&a);

	switch (below(7)) {
	case 0:
	case 1:
		asked("bind(%d, %.30s, %u)", fd, ((struct sockaddr_un *)&a)->sun_path, len);
		n = bind(fd, (void *)&a, len);
		errno = errno == EADDRINUSE || errno == ENOENT || errno == ENOTDIR ? EINVAL : errno; /* of a second name: any */
		result(n);
		return;
	case 2:
		n = (int)PICK(0, 1, 5, -1);
		asked("listen(%d, %d)", fd, n);
		result(listen(fd, n));
		return;
	case 3:
		asked("connect(%d, %.30s, %u)", fd, ((struct sockaddr_un *)&a)->sun_path, len);
		if (a.ss_family == AF_INET) /* what lies beyond this machine is as its routes are */
			((struct sockaddr_in *)&a)->sin_addr.s_addr = htonl(INADDR_LOOPBACK);
		n = connect(fd, (void *)&a, len);
		errno = errno == EISCONN ? EINVAL : errno; /* connected, and a bad address: either */
		result(n);
		return;
	case 4:
		asked("accept4(%d)", fd);
		len = sizeof(a);
		made_fd((int)result(accept4(fd, NULL, NULL, (int)PICK(SOCK_NONBLOCK, SOCK_NONBLOCK, SOCK_NONBLOCK | 1))));
		return;
	case 5:
		asked("getsockname(%d)", fd);
		len = (socklen_t)PICK(128, 2, 0);
		if (result(getsockname(fd, (void *)&a, &len)) == 0 && len >= 2)
			show_address(&a, len);
		return;
	default:
		asked("getpeername(%d)", fd);
		len = 128;
		if (result(getpeername(fd, (void *)&a, &len)) == 0 && len >= 2)
			show_address(&a, len);
	}
}

static void op_transfer(void)
{
	int fd = some_fd(), f = (int)PICK(0, 0, 0, MSG_PEEK, MSG_TRUNC, MSG_EOR, MSG_WAITALL) | MSG_DONTWAIT;
	char *b = some_buffer(), space[CMSG_SPACE(4 * sizeof(int))] = "a";
	size_t n = some_size();
	struct iovec v = { b == BAD ? space : b, b == BAD ? 1 : n };
	struct msghdr m = { .msg_iov = &v, .msg_iovlen = 1 };
	int64_t rc;

	switch (below(6)) {
	case 0:
		if (b == BAD) /* which of two faults is named first, the address or the connection, is nobody's concern */
			b = space;
		n = b == space ? 3 : n;
		asked("send(%d, %zu, %#x)", fd, n, f & ~MSG_WAITALL);
		result(send(fd, b, n, (f & ~MSG_WAITALL) | MSG_NOSIGNAL));
		return;
	case 1:
		asked("recv(%d, %s%zu, %#x)", fd, b == BAD ? "BAD " : "", n, f & ~MSG_EOR);
		rc = result(recv(fd, b, n, f & ~MSG_EOR));
		wrote_bytes(b, rc < (int64_t)n ? rc : (int64_t)n);
		return;
	case 2: {
		int pass[2] = { some_fd(), some_fd() };
		for (int i = 0; i < 2; i++)
			pass[i] = fcntl(pass[i], F_GETFD) < 0 ? 0 : pass[i];
		struct cmsghdr *c = (void *)space;
		size_t count = below(3);

		memset(space, 0, sizeof(space));
		m.msg_control = space;
		m.msg_controllen = CMSG_SPACE(count * sizeof(int));
		c->cmsg_level = SOL_SOCKET;
		c->cmsg_type = SCM_RIGHTS;
		c->cmsg_len = CMSG_LEN(count * sizeof(int));
		memcpy(CMSG_DATA(c), pass, count * sizeof(int));
		asked("sendmsg(%d, %zu, %zu of %d %d)", fd, n, count, pass[0], pass[1]);
		result(sendmsg(fd, &m, MSG_DONTWAIT | MSG_NOSIGNAL));
		return;
	}
	case 3: {
		m.msg_control = space;
		m.msg_controllen = (size_t)PICK(sizeof(space), sizeof(space), CMSG_SPACE(4), 0);
		asked("recvmsg(%d, %zu, %zu)", fd, n, m.msg_controllen);
		rc = result(recvmsg(fd, &m, MSG_DONTWAIT));
		if (rc >= 0) {
			wrote("%#x %zu", m.msg_flags, m.msg_controllen);
			for (struct cmsghdr *c = CMSG_FIRSTHDR(&m); c; c = CMSG_NXTHDR(&m, c)) {
				wrote("%d:%zu", c->cmsg_type, c->cmsg_len);
				if (c->cmsg_type != SCM_RIGHTS)
					continue;
				for (size_t i = 0; i < (c->cmsg_len - CMSG_LEN(0)) / sizeof(int); i++) {
					wrote("%d", ((int *)CMSG_DATA(c))[i]);
					made_fd(((int *)CMSG_DATA(c))[i]);
				}
			}
		}
		return;
	}
	case 4:
		f = (int)PICK(SHUT_RD, SHUT_WR, SHUT_RDWR, 5);
		asked("shutdown(%d, %d)", fd, f);
		result(shutdown(fd, f));
		return;
	default:
		f = (int)PICK(0, 0, SPLICE_F_MOVE, 64);
		rc = some_fd();
		asked("tee(%d, %lld, %zu, %d)", fd, (long long)rc, n, f);
		result(tee(fd, (int)rc, n, (unsigned)f | SPLICE_F_NONBLOCK));
	}
}

static void op_sockopt(void)
{
	int fd = some_fd(), level = (int)PICK(SOL_SOCKET, SOL_SOCKET, SOL_SOCKET, IPPROTO_TCP, IPPROTO_IP, 99);
	int name = level == IPPROTO_TCP ? (int)PICK(TCP_NODELAY, TCP_KEEPIDLE, TCP_KEEPCNT, TCP_MAXSEG * 0 + TCP_NODELAY) :
		   (int)PICK(SO_REUSEADDR, SO_TYPE, SO_ERROR, SO_KEEPALIVE, SO_BROADCAST, SO_ACCEPTCONN, SO_DOMAIN, SO_PROTOCOL, SO_PASSCRED,
			     SO_RCVLOWAT, SO_OOBINLINE, SO_REUSEPORT, 999);
	int v = (int)PICK(0, 1, 2), got[4] = { -7 };
	socklen_t len = (socklen_t)PICK(4, 4, 4, 1, 0, 16);

	if (level == IPPROTO_IP)
		name = (int)PICK(IP_TTL, IP_TOS);
	if (once_in(2)) {
		asked("setsockopt(%d, %d, %d, %d, %u)", fd, level, name, v, len);
		result(setsockopt(fd, level, name, &v, len));
		return;
	}
	asked("getsockopt(%d, %d, %d, %u)", fd, level, name, len);
	if (result(getsockopt(fd, level, name, got, &len)) == 0)
		wrote("%u %d", len, len == 4 ? got[0] : got[0] & 255);
}

const struct op object_ops[] = {
	{ "pipe", op_pipe, 5 },	      { "socketpair", op_socketpair, 6 }, { "socket", op_socket, 6 },
	{ "eventfd", op_eventfd, 3 }, { "event_rw", op_event_rw, 5 },	  { "timerfd", op_timerfd, 5 },
	{ "signalfd", op_signalfd, 4 }, { "memfd", op_memfd, 3 },	  { "inotify", op_inotify, 7 },
	{ "epoll", op_epoll, 14 },    { "poll", op_poll, 5 },		  { "select", op_select, 3 },
	{ "fcntl", op_fcntl, 8 },     { "lock", op_lock, 8 },		  { "ioctl", op_ioctl, 5 },
	{ "address", op_address, 14 }, { "transfer", op_transfer, 18 },	  { "sockopt", op_sockopt, 7 },
	{ 0 },
};
