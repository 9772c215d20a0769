/* The flags of chattr(1): set, shown and inherited; what immutable and append-only files refuse. */
#include "guest.h"
#include "privilege.h"

#include <linux/fs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

static int flags_of(const char *path)
{
	int fd = OK(open(path, O_RDONLY)), flags;

	OK(ioctl(fd, FS_IOC_GETFLAGS, &flags));
	OK(close(fd));
	return flags & ~FS_EXTENT_FL;
}

static int set_flags(const char *path, int flags)
{
	flags |= FS_EXTENT_FL;
	return ioctl(OK(open(path, O_RDONLY)), FS_IOC_SETFLAGS, &flags);
}

static void check_protected(void)
{
	CHECK_ERR(open("f", O_WRONLY), EPERM);
	CHECK_ERR(open("f", O_WRONLY | O_APPEND | O_TRUNC), EPERM);
	CHECK_ERR(truncate("f", 0), EPERM);
	CHECK_ERR(unlink("f"), EPERM);
	CHECK_ERR(rename("f", "g"), EPERM);
	CHECK_ERR(rename("d/old", "f"), EPERM);
	CHECK_ERR(link("f", "g"), EPERM);
	CHECK_ERR(chmod("f", 0600), EPERM);
	CHECK_ERR(chown("f", 1, 1), EPERM);
	CHECK_ERR(utimensat(AT_FDCWD, "f", (struct timespec[2]){0}, 0), EPERM);
	CHECK_ERR(setxattr("f", "user.a", "", 0, 0), EPERM);
}

static void check_files(void *arg)
{
	int fd = OK(open("f", O_RDWR));

	OK(set_flags("f", FS_IMMUTABLE_FL));
	check_protected();
	CHECK_ERR(open("f", O_WRONLY | O_APPEND), EPERM);
	CHECK_ERR(write(fd, "x", 1), EPERM);
	CHECK_ERR(access("f", W_OK), EPERM);

	OK(set_flags("f", 0));
	OK(set_flags("f", FS_APPEND_FL));
	check_protected();
	fd = OK(open("f", O_RDWR | O_APPEND));
	CHECK_EQ(write(fd, "x", 1), 1);
	OK(futimens(fd, NULL));
	CHECK_ERR(ftruncate(fd, 0), EPERM);
	CHECK_ERR(fcntl(fd, F_SETFL, 0), EPERM);
	CHECK_ERR(fallocate(fd, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, 0, 1), EPERM);
	CHECK_ERR(mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0), EACCES);
}

static void check_directories(void *arg)
{
	OK(set_flags("d", FS_APPEND_FL));
	OK(mkdir("d/added", 0700));
	CHECK_ERR(rmdir("d/added"), EPERM);
	OK(set_flags("d", FS_IMMUTABLE_FL));
	CHECK_ERR(unlink("d/old"), EPERM);
	CHECK_ERR(creat("d/new", 0600), EPERM);
	CHECK_ERR(mkdir("d/new", 0700), EPERM);
	CHECK_ERR(symlink("x", "d/new"), EPERM);
	CHECK_ERR(mkdir("d/old", 0700), EEXIST);
	OK(open("d/old", O_WRONLY | O_CREAT, 0600));
}

static void check_other_user(void *fd)
{
	int flags = FS_EXTENT_FL;

	drop_root();
	CHECK_ERR(ioctl(*(int *)fd, FS_IOC_SETFLAGS, &flags), EPERM);
}

int main(void)
{
	struct fsxattr x;
	struct statfs fs;
	struct statx st;

	workdir();
	int fd = file_with("f", "data");
	OK(fstatfs(fd, &fs));
	if (fs.f_type != EXT4_SUPER_MAGIC)
		guest_skip("/tmp is not ext4");
	OK(set_flags("f", FS_NODUMP_FL));
	CHECK_EQ(flags_of("f"), FS_NODUMP_FL);
	OK(statx(AT_FDCWD, "f", 0, 0, &st));
	CHECK(st.stx_attributes & st.stx_attributes_mask & STATX_ATTR_NODUMP);
	OK(ioctl(fd, FS_IOC_FSGETXATTR, &x));
	CHECK_EQ(x.fsx_xflags, FS_XFLAG_NODUMP);
	x.fsx_xflags = FS_XFLAG_NOATIME;
	OK(ioctl(fd, FS_IOC_FSSETXATTR, &x));
	CHECK_EQ(flags_of("f"), FS_NOATIME_FL);
	CHECK_ERR(set_flags("f", FS_DIRSYNC_FL), EOPNOTSUPP);
	OK(mkdir("d", 0700));
	OK(set_flags("d", FS_NOATIME_FL | FS_DIRSYNC_FL));
	file_with("d/old", "");
	CHECK_EQ(flags_of("d/old"), FS_NOATIME_FL);
	if (!has_cap(CAP_LINUX_IMMUTABLE)) {
		CHECK_ERR(set_flags("f", FS_APPEND_FL), EPERM);
		return guest_ok();
	}
	/* In children, so that a failure leaves nothing that cannot be removed. */
	int files = wait_status(child(check_files, NULL));
	OK(set_flags("f", 0));
	int directories = wait_status(child(check_directories, NULL));
	OK(set_flags("d", 0));
	CHECK(!files && !directories);
	CHECK_EXIT(child(check_other_user, &fd), 0);
	OK(unlink("f"));
	return guest_ok();
}
