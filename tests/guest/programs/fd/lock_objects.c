/* Locks on what is no file: a device, the ends of a pipe, a socket. They conflict, wait, and go when the last one closes. */
#include "guest.h"

#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/socket.h>

static int device[2], ends[2];
static pid_t parent;

static struct flock byte_lock(short type)
{
	return (struct flock){.l_type = type, .l_whence = SEEK_SET, .l_start = 271828, .l_len = 1};
}

static void locked_out(void *arg)
{
	struct flock l = byte_lock(F_WRLCK);

	OK(fcntl(device[1], F_GETLK, &l));
	CHECK_EQ(l.l_type, F_WRLCK);
	CHECK_EQ(l.l_pid, parent);
	l = byte_lock(F_WRLCK);
	CHECK_ERR(fcntl(device[0], F_SETLK, &l), EAGAIN);
}

static void let_in(void *arg)
{
	struct flock l = byte_lock(F_WRLCK);

	OK(fcntl(device[0], F_SETLK, &l));
}

/* The parent holds the lock by the other end, and gives it up after a while. */
static void waits(void *arg)
{
	close(ends[1]);
	OK(flock(ends[0], LOCK_EX));
	_exit(7);
}

int main(void)
{
	struct timespec nap = {0, 20 * NS_PER_MS};
	struct flock l = byte_lock(F_WRLCK);
	int e = OK(eventfd(0, 0)), s[2];
	pid_t pid;

	parent = getpid();
	for (int i = 0; i < 2; i++)
		device[i] = OK(open("/dev/null", O_RDWR));
	OK(fcntl(device[0], F_SETLK, &l));
	CHECK_EXIT(child(locked_out, NULL), 0);
	close(device[1]); /* any close of the device loses the process's locks on it */
	CHECK_EXIT(child(let_in, NULL), 0);

	OK(pipe(ends));
	OK(flock(ends[1], LOCK_EX));
	CHECK_ERR(flock(ends[0], LOCK_EX | LOCK_NB), EWOULDBLOCK);
	pid = child(waits, NULL);
	nanosleep(&nap, NULL);
	CHECK_EQ(waitpid(pid, NULL, WNOHANG), 0);
	close(ends[1]);
	CHECK_EXIT(pid, 7);

	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, s));
	OK(flock(s[0], LOCK_EX));
	OK(flock(s[1], LOCK_EX | LOCK_NB)); /* each end is an inode of its own */
	OK(flock(e, LOCK_UN));
	return guest_ok();
}
