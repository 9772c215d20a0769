/* Sysctls validate and keep what root writes. Natively only those of private network and UTS namespaces are written. */
#include "proc_write.h"

#include <sched.h>
#include <sys/utsname.h>

#define IPV4 "/proc/sys/net/ipv4/"
#define SOMAXCONN "/proc/sys/net/core/somaxconn"
#define DOMAIN "/proc/sys/kernel/domainname"

static void numbers(void)
{
	int fd;

	CHECK_EQ(put(SOMAXCONN, " 0x400\n"), 7);
	CHECK_ERR(put(SOMAXCONN, "-1"), EINVAL);
	CHECK_ERR(put(SOMAXCONN, "12x"), EINVAL);
	CHECK_ERR(put(SOMAXCONN, "4294967296"), EINVAL);
	CHECK_ERR(put(SOMAXCONN, "\n"), EINVAL);
	CHECK_ERR(put(IPV4 "ip_default_ttl", "256"), EINVAL);
	fd = OK(open(SOMAXCONN, O_WRONLY));
	CHECK_EQ(pwrite(fd, "7", 1, 1), 1);
	OK(close(fd));
	CHECK(reads(SOMAXCONN, "1024\n"));
	OK(put(IPV4 "tcp_rmem", "5000 6000  7000\n"));
	OK(put(IPV4 "tcp_rmem", "4500"));
	CHECK(reads(IPV4 "tcp_rmem", "4500\t6000\t7000\n"));
	OK(put(IPV4 "ip_forward", "0"));
	OK(put(IPV4 "ip_forward", "1"));
	CHECK(reads(IPV4 "conf/all/forwarding", "1\n") && reads(IPV4 "conf/lo/forwarding", "1\n"));
}

static void strings(void)
{
	const int fd = OK(open(DOMAIN, O_WRONLY));
	struct utsname names;

	CHECK_EQ(write(fd, "exam", 4), 4);
	CHECK_EQ(write(fd, "ple\nmore", 8), 8);
	OK(close(fd));
	CHECK(reads(DOMAIN, "example\n"));
	OK(uname(&names));
	CHECK(!strcmp(names.domainname, "example"));
}

static void ordinary_user(void *arg)
{
	CHECK(reads(SOMAXCONN, "1024\n"));
	if (become_ordinary())
		CHECK_ERR(put(SOMAXCONN, "1"), EACCES);
}

int main(void)
{
	if (geteuid()) {
		CHECK_ERR(open(SOMAXCONN, O_WRONLY), EACCES);
		return guest_ok();
	}
	/* Not by native(): a run by hand has no SIMRUN_NATIVE, and must not write the host's sysctls either. */
	if (unshare(CLONE_NEWNET | CLONE_NEWUTS)) {
		char version[256];

		slurp("/proc/version", version, sizeof version);
		if (!strstr(version, "(simrun@simrun)"))
			guest_skip("no private namespaces");
	}
	if (native() && access(SOMAXCONN, W_OK))
		guest_skip("/proc/sys cannot be written");
	numbers();
	strings();
	CHECK_EXIT(child(ordinary_user, NULL), 0);
	return guest_ok();
}
