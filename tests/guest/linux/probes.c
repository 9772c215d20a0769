/* Makes requests that simrun refuses: probes from which callers fall back, and one that deserves a warning. */
#include "guest.h"

#include <linux/sched.h>
#include <sys/socket.h>
#include <sys/syscall.h>

int main(void)
{
	enum { PROTOCOL_MPTCP = 262, NR_MSEAL = 462 };
	struct clone_args args = {.flags = CLONE_CLEAR_SIGHAND, .exit_signal = SIGCHLD};

	CHECK_ERR(socket(AF_INET6, SOCK_STREAM, PROTOCOL_MPTCP), EPROTONOSUPPORT);
	CHECK_ERR(syscall(SYS_clone3, &args, sizeof args), EINVAL);
	CHECK_ERR(syscall(NR_MSEAL, 0, 0, 0), ENOSYS);
	CHECK_ERR(syscall(SYS_fanotify_init, 0, 0), ENOSYS);
	return guest_ok();
}
