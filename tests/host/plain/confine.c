/*
 * confine [-no-landlock] [-old] COMMAND...: executes the command under a seccomp allowlist like Docker's default. It
 * allows the syscalls of Linux 6.13 but for those below, and fails every other number with EPERM. -old also
 * refuses what Docker 20.10 does.
 */
#include <errno.h>
#include <linux/sched.h>
#include <seccomp.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { FIRST_LSM_CALL = 459, LAST_LSM_CALL = 461, LAST_KNOWN = 466 };

/* The first four get rules of their own. SCMP_SYS() is negative for a syscall that the architecture lacks. */
static const int left_out[] = {
	SYS_socket,
	SYS_clone,
	SYS_clone3,
	SYS_personality,
	SYS_syslog,
	SCMP_SYS(uselib),
	SCMP_SYS(ustat),
	SCMP_SYS(sysfs),
	SYS_vhangup,
	SYS_pivot_root,
	SCMP_SYS(_sysctl),
	SYS_acct,
	SYS_settimeofday,
	SYS_mount,
	SYS_umount2,
	SYS_swapon,
	SYS_swapoff,
	SYS_reboot,
	SYS_sethostname,
	SYS_setdomainname,
	SCMP_SYS(iopl),
	SCMP_SYS(ioperm),
	SYS_lookup_dcookie,
	SYS_clock_settime,
	SCMP_SYS(vserver),
	SYS_mbind,
	SYS_set_mempolicy,
	SYS_get_mempolicy,
	SYS_kexec_load,
	SYS_add_key,
	SYS_request_key,
	SYS_keyctl,
	SYS_migrate_pages,
	SYS_unshare,
	SYS_move_pages,
	SYS_perf_event_open,
	SYS_fanotify_init,
	SYS_open_by_handle_at,
	SYS_setns,
	SYS_kcmp,
	SYS_finit_module,
	SYS_kexec_file_load,
	SYS_bpf,
	SYS_userfaultfd,
	SYS_pidfd_getfd,
	SYS_process_madvise,
	SYS_mount_setattr,
	SYS_quotactl_fd,
	SYS_set_mempolicy_home_node,
};

static bool within(int nr, int first, int last)
{
	return first <= nr && nr <= last;
}

static bool is_allowed(int nr, bool landlock)
{
	for (size_t i = 0; i < sizeof left_out / sizeof *left_out; i++)
		if (nr == left_out[i])
			return false;
	return !within(nr, SCMP_SYS(create_module), SCMP_SYS(security)) &&
	       !within(nr, SYS_rseq + 1, SYS_pidfd_send_signal - 1) && !within(nr, SYS_io_uring_setup, SYS_fspick) &&
	       !within(nr, FIRST_LSM_CALL, LAST_LSM_CALL) &&
	       (landlock || !within(nr, SYS_landlock_create_ruleset, SYS_landlock_restrict_self));
}

static bool old_docker_refuses(int nr)
{
	return within(nr, SYS_process_vm_readv, SYS_process_vm_writev) ||
	       within(nr, SYS_pkey_mprotect, SYS_pkey_free) || nr == SYS_name_to_handle_at || nr > SYS_futex_waitv;
}

static bool take_option(char ***words, const char *option)
{
	const bool given = **words && !strcmp(**words, option);

	*words += given;
	return given;
}

static int allow_if(scmp_filter_ctx filter, int nr, enum scmp_compare test, scmp_datum_t value)
{
	return seccomp_rule_add(filter, SCMP_ACT_ALLOW, nr, 1, SCMP_A0(test, value, 0));
}

int main(int argc, char **argv)
{
	static const unsigned personas[] = {0, 8, 0x20000, 0x20008, 0xffffffff};
	char **command = argv + (argc > 0);
	const bool landlock = !take_option(&command, "-no-landlock"), old = take_option(&command, "-old");
	scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));
	int rc = seccomp_attr_set(filter, SCMP_FLTATR_CTL_OPTIMIZE, 2);

	rc |= seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ALLOW); /* Docker has the same list for i386 */
	rc |= seccomp_attr_set(filter, SCMP_FLTATR_CTL_NNP, 0);
	for (int nr = 0; nr <= LAST_KNOWN; nr++)
		if (is_allowed(nr, landlock) && !(old && old_docker_refuses(nr)))
			rc |= seccomp_rule_add(filter, SCMP_ACT_ALLOW, nr, 0);
	for (size_t i = 0; i < sizeof personas / sizeof *personas; i++)
		rc |= allow_if(filter, SYS_personality, SCMP_CMP_EQ, personas[i]);
	rc |= allow_if(filter, SYS_socket, SCMP_CMP_LT, AF_ALG) | allow_if(filter, SYS_socket, SCMP_CMP_GT, AF_VSOCK);
	rc |= allow_if(filter, SYS_clone, SCMP_CMP_MASKED_EQ,
		       CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID |
			       CLONE_NEWNET);
	rc |= seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SYS_clone3, 0);
	if (!rc && *command && !seccomp_load(filter))
		execvp(*command, command);
	perror("confine");
	return 125;
}
