/* Capabilities, and not the user id 0, override the permissions of files and IPC objects: capabilities(7). */
#include "privilege.h"

#include <grp.h>
#include <mqueue.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sem.h>

enum { GROUP = 4242 };

static void set_effective(uint32_t caps)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[2];

	OK(syscall(SYS_capget, &header, sets));
	sets[0].effective = caps;
	sets[1].effective = 0;
	OK(syscall(SYS_capset, &header, sets));
}

static void make_file(const char *name, mode_t mode, uid_t uid, gid_t gid)
{
	OK(close(file_with(name, "x")));
	OK(chown(name, uid, gid));
	OK(chmod(name, mode));
}

static void without_any(void *unused)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct none[2] = {0};
	struct stat st;

	OK(setgroups(1, &(gid_t){GROUP}));
	set_effective(0);
	CHECK_ERR(open("closed", O_RDONLY), EACCES);
	CHECK_ERR(truncate("closed", 0), EACCES);
	CHECK_ERR(creat("read-only/new", 0600), EACCES);
	CHECK_ERR(mkdir("read-only/new", 0700), EACCES);
	CHECK_ERR(rename("closed", "read-only/new"), EACCES);
	CHECK_ERR(stat("private/x", &st), EACCES);
	CHECK_ERR(chdir("private"), EACCES);
	CHECK_ERR(chmod("foreign", 0777), EPERM);
	CHECK_ERR(chown("closed", NOBODY, -1), EPERM);
	OK(close(OK(open("shared", O_RDONLY))));
	OK(close(OK(creat("own", 0600))));

	/* access() uses root's permitted capabilities. */
	OK(access("closed", R_OK));
	CHECK_ERR(syscall(SYS_faccessat2, AT_FDCWD, "closed", R_OK, AT_EACCESS), EACCES);
	OK(syscall(SYS_capset, &header, none));
	CHECK_ERR(access("closed", R_OK), EACCES);
	CHECK_ERR(access("/proc/version", W_OK), EACCES);
}

static void one_at_a_time(void *unused)
{
	set_effective(1U << CAP_DAC_OVERRIDE);
	OK(close(OK(open("closed", O_RDWR))));
	CHECK_ERR(chmod("foreign", 0600), EPERM);
	set_effective(1U << CAP_FOWNER);
	OK(chmod("foreign", 0600));
	CHECK_ERR(open("foreign", O_RDONLY), EACCES);
	CHECK_ERR(chown("foreign", 1, 1), EPERM);
	set_effective(1U << CAP_CHOWN);
	OK(chown("foreign", 1, 1));
}

static void kept_by_another_user(void *unused)
{
	OK(prctl(PR_SET_KEEPCAPS, 1));
	drop_root();
	CHECK_ERR(open("closed", O_RDONLY), EACCES);
	set_effective(1U << CAP_DAC_OVERRIDE);
	OK(close(OK(open("closed", O_RDONLY))));
	CHECK_ERR(access("closed", R_OK), EACCES);
}

static void other_objects(void *unused)
{
	const int set = OK(semget(IPC_PRIVATE, 1, 0));
	char queue[32];

	snprintf(queue, sizeof queue, "/caps-%d", getpid());
	OK(mq_open(queue, O_CREAT | O_RDWR, 0, NULL));
	OK(setrlimit(RLIMIT_MEMLOCK, &(struct rlimit){0, 0}));
	set_effective(0);
	CHECK_ERR(semctl(set, 0, GETVAL), EACCES);
	CHECK_ERR(mq_open(queue, O_RDONLY), EACCES);
	CHECK_ERR(mlock(queue, 1), EPERM);
	OK(semctl(set, 0, IPC_RMID));
	OK(mq_unlink(queue));
}

int main(void)
{
	workdir();
	if (!has_cap(CAP_DAC_OVERRIDE)) {
		OK(close(OK(creat("closed", 0))));
		CHECK_ERR(open("closed", O_RDONLY), EACCES);
		return guest_ok();
	}
	OK(chmod(".", 0755));
	make_file("closed", 0, 0, 0);
	make_file("foreign", 0600, NOBODY, NOBODY);
	make_file("shared", 0040, NOBODY, GROUP);
	OK(mkdir("read-only", 0555));
	OK(mkdir("private", 0));
	CHECK_EXIT(child(without_any, NULL), 0);
	CHECK_EXIT(child(one_at_a_time, NULL), 0);
	CHECK_EXIT(child(kept_by_another_user, NULL), 0);
	CHECK_EXIT(child(other_objects, NULL), 0);

	/* The children have changed nothing for their parent. */
	OK(close(OK(open("closed", O_RDWR))));
	OK(chmod("foreign", 0644));
	OK(chown("foreign", 0, 0));
	return guest_ok();
}
