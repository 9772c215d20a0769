/* What a process may take from another of its user: memory by process_vm_readv and _writev, descriptors by pidfd_getfd. */
#include "guest.h"

#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>

enum { FAR = 60 };

static int ready[2], done[2];
static char *area; /* at one address in both, private to each */

static void other(void *arg)
{
	int fd = file_with("theirs", "from the other");

	OK(dup2(fd, FAR));
	strcpy(area + PAGE - 4, "remote");
	tell(ready[1]);
	await(done[0]);
	CHECK_EQ(strcmp(area + PAGE - 4, "REMOTE"), 0);
}

static ssize_t take(pid_t pid, char *to, char *from, size_t len)
{
	struct iovec mine[2] = {{to, 2}, {to + 2, len - 2}}, theirs = {from, len};

	return process_vm_readv(pid, mine, 2, &theirs, 1, 0);
}

int main(void)
{
	char buf[32] = "";

	workdir();
	OK(pipe(ready));
	OK(pipe(done));
	area = mmap(NULL, 3 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	CHECK(area != MAP_FAILED);
	OK(munmap(area + 2 * PAGE, PAGE));
	pid_t pid = child(other, NULL);
	await(ready[0]);

	if (take(pid, buf, area + PAGE - 4, 7) == -1 && errno == EPERM && getenv("SIMRUN_NATIVE")) {
		tell(done[1]); /* forbidden to all but debuggers, natively: ptrace(2), ptrace_scope */
		return guest_ok();
	}
	CHECK_EQ(strcmp(buf, "remote"), 0);
	CHECK_EQ(take(pid, buf, area + 2 * PAGE - 3, 7), 3); /* up to the hole */
	CHECK_ERR(take(pid, buf, area + 2 * PAGE, 7), EFAULT);
	CHECK_ERR(take(1 << 30, buf, area, 7), ESRCH);
	CHECK_EQ(take(getpid(), buf, area, 7), 7); /* is an address of our own there? */
	CHECK_ERR(take(getpid(), buf, area + 2 * PAGE, 7), EFAULT);
	struct iovec mine = {"REMOTE", 7}, theirs = {area + PAGE - 4, 7};
	CHECK_EQ(process_vm_writev(pid, &mine, 1, &theirs, 1, 0), 7);
	CHECK_ERR(process_vm_writev(pid, &mine, 1, &theirs, 1, 1), EINVAL);

	char mem[64];
	snprintf(mem, sizeof mem, "/proc/%d/mem", pid);
	int m = OK(open(mem, O_RDWR));
	CHECK_EQ(pread(m, buf, 7, (intptr_t)area + PAGE - 4), 7);
	CHECK_EQ(strcmp(buf, "REMOTE"), 0);
	CHECK_EQ(pread(m, buf, 7, (intptr_t)area + 2 * PAGE - 3), 3);
	CHECK_ERR(pread(m, buf, 7, (intptr_t)area + 2 * PAGE), EIO);
	CHECK_EQ(pwrite(m, "R", 1, (intptr_t)area + PAGE - 4), 1);
	OK(close(m));

	int pidfd = OK(syscall(SYS_pidfd_open, pid, 0)), fd = OK(syscall(SYS_pidfd_getfd, pidfd, FAR, 0));
	CHECK_EQ(fcntl(fd, F_GETFD), FD_CLOEXEC);
	CHECK_EQ(pread(fd, buf, sizeof buf, 0), 14);
	OK(lseek(fd, 5, SEEK_SET)); /* one open file */
	CHECK_ERR(syscall(SYS_pidfd_getfd, pidfd, FAR + 1, 0), EBADF);
	CHECK_ERR(syscall(SYS_pidfd_getfd, pidfd, FAR, 1), EINVAL);
	CHECK_ERR(syscall(SYS_pidfd_getfd, fd, FAR, 0), EBADF);
	tell(done[1]);
	CHECK_EQ(wait_status(pid), 0);
	CHECK_ERR(syscall(SYS_pidfd_getfd, pidfd, FAR, 0), ESRCH);
	return guest_ok();
}
