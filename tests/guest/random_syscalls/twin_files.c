/* Files by their paths and descriptors. */
#include "twin.h"

#include <dirent.h>
#include <linux/openat2.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

static int open_flags(void)
{
	int f = (int)PICK(O_RDONLY, O_WRONLY, O_RDWR, O_RDWR, 3) | O_NONBLOCK;

	f |= once_in(2) ? O_CREAT : 0;
	f |= once_in(5) ? (int)PICK(O_TRUNC, O_APPEND, O_EXCL, O_DIRECTORY, O_NOFOLLOW, O_PATH, O_CLOEXEC, O_TMPFILE, O_NOCTTY) : 0;
	return f | (once_in(12) ? (int)PICK(O_TRUNC, O_EXCL, O_DIRECTORY, O_PATH, O_NOFOLLOW) : 0);
}

static int dir_fd(void)
{
	return once_in(3) ? some_fd() : AT_FDCWD;
}

#define P(p) ((p) == BAD ? "BAD" : (p))

static void op_open(void)
{
	int f = open_flags(), mode = (int)PICK(0644, 0600, 0777, 0, 04755), at = dir_fd();
	const char *p = some_path();

	asked("openat(%d, %.20s, %#o, %#o)", at, P(p), f, mode);
	at = openat(at, p, f, mode);
	made_fd((int)result(at));
}

static void op_openat2(void)
{
	struct open_how how = { .flags = (uint64_t)open_flags(), .resolve = (uint64_t)PICK(0, 0, 1, 2, 4, 8, 16, 12, 64) };
	const char *p = some_path();
	int at = dir_fd();
	size_t size = (size_t)PICK(24, 24, 24, 16, 0);

	if (how.resolve & 28 || how.resolve == 1) /* docs/reference/linux.md: links to nowhere */
		how.flags &= ~(uint64_t)O_CREAT;
	if (once_in(2) && how.flags & (O_CREAT | O_TMPFILE))
		how.mode = (uint64_t)PICK(0644, 0, 0100644);
	asked("openat2(%d, %.20s, %#llo, %#llo, %lld, %zu)", at, P(p), how.flags, how.mode, how.resolve, size);
	made_fd((int)result(syscall(SYS_openat2, at, p, &how, size)));
}

static void op_close(void)
{
	int fd = some_fd();

	asked("close(%d)", fd);
	result(close(fd));
}

static void op_dup(void)
{
	int fd = some_fd(), to = some_fd();

	switch (below(4)) {
	case 0:
		asked("dup(%d)", fd);
		made_fd((int)result(dup(fd)));
		break;
	case 1:
		asked("dup2(%d, %d)", fd, to);
		made_fd((int)result(dup2(fd, to)));
		break;
	case 2: {
		int f = (int)PICK(0, O_CLOEXEC, O_NONBLOCK);
		asked("dup3(%d, %d, %#o)", fd, to, f);
		made_fd((int)result(dup3(fd, to, f)));
		break;
	}
	default:
		asked("fcntl(%d, F_DUPFD, %d)", fd, to);
		made_fd((int)result(fcntl(fd, once_in(2) ? F_DUPFD : F_DUPFD_CLOEXEC, to)));
	}
}

static void op_close_range(void)
{
	unsigned from = 30 + (unsigned)below(20), to = from + (unsigned)below(5) - (once_in(9) ? 3 : 0);
	int f = (int)PICK(0, 0, 2, 4, 8);

	asked("close_range(%u, %u, %d)", from, to, f);
	result(close_range(from, to, f));
}

static void op_read(void)
{
	struct stat st;
	int64_t got;
	int fd = some_fd();
	char *b = some_buffer();
	size_t n = some_size();
	int64_t off = some_offset();
	struct iovec v[3] = { { b, n / 2 }, { once_in(10) && is_file(fd) ? BAD : b + n / 2, n / 3 }, { b + 12000, 5 } };
	int count = (int)PICK(0, 1, 2, 3, 3, -1, 1025);

	switch (below(5)) {
	case 0:
	case 1:
		asked("read(%d, %zu)", fd, n);
		got = result(read(fd, b, n));
		if (fstat(fd, &st) == 0 && (st.st_mode & S_IFMT)) /* a signalfd says who sent */
			wrote_bytes(b, got);
		return;
	case 2:
		asked("pread(%d, %zu, %lld)", fd, n, (long long)off);
		wrote_bytes(b, result(pread(fd, b, n, off)));
		return;
	case 3:
		asked("readv(%d, %d)", fd, count);
		result(readv(fd, v, count));
		return;
	default:
		asked("preadv2(%d, %d, %lld)", fd, count, (long long)off);
		result(preadv2(fd, v, count, off, (int)PICK(0, 0, 0, 0x80)));
	}
}

static void op_write(void)
{
	static char few[16384] = "just a few";
	struct stat st;
	int fd = some_fd(), f = (int)PICK(0, 0, RWF_APPEND, RWF_SYNC, 0x1000);
	char *b = some_buffer();
	size_t n = some_size();
	int64_t off = some_offset();
	struct iovec v[3] = { { b, n / 2 }, { once_in(10) && is_file(fd) ? BAD : b + n / 2, n / 3 }, { b + 12000, 5 } };
	int count = (int)PICK(0, 1, 2, 3, 3, -1, 1025), how;

	if (b == BAD) { /* whether the address or the object is looked at first is nobody's concern */
		b = few, n = 8;
		v[0] = v[1] = v[2] = (struct iovec){ b, n };
	}
	how = fstat(fd, &st) == 0 && !(st.st_mode & S_IFMT) ? 0 : (int)below(5); /* an eventfd takes a vector bit by bit */
	switch (how) {
	case 0:
	case 1:
		asked("write(%d, %s, %zu)", fd, b == BAD ? "BAD" : "", n);
		result(write(fd, b, n));
		return;
	case 2:
		asked("pwrite(%d, %zu, %lld)", fd, n, (long long)off);
		result(pwrite(fd, b, n, off));
		return;
	case 3:
		asked("writev(%d, %d)", fd, count);
		result(writev(fd, v, count));
		return;
	default:
		asked("pwritev2(%d, %d, %lld, %d)", fd, count, (long long)off, f);
		result(pwritev2(fd, v, count, off, f));
	}
}

static void op_lseek(void)
{
	int fd = some_fd(), w = (int)PICK(SEEK_SET, SEEK_CUR, SEEK_END, SEEK_DATA, SEEK_HOLE, 9);
	int64_t off = some_offset();
	struct stat st;

	/* Positions of a directory are its file system's business. */
	if (fstat(fd, &st) == 0 && S_ISDIR(st.st_mode))
		off = 0, w = SEEK_SET;
	asked("lseek(%d, %lld, %d)", fd, (long long)off, w);
	result(lseek(fd, off, w));
}

static void show_stat(int64_t rc, const struct stat *st)
{
	if (rc == 0 && S_ISCHR(st->st_mode))
		wrote("device"); /* who owns a terminal is an option of its mount */
	else if (rc == 0)
		wrote("%#o %lld %u:%u %d", st->st_mode, S_ISDIR(st->st_mode) ? 0LL : (long long)st->st_size, st->st_uid, st->st_gid,
		      S_ISDIR(st->st_mode) ? 0 : (int)st->st_nlink);
}

static void op_stat(void)
{
	struct stat st;
	const char *p = some_path();
	int fd = some_fd(), f = (int)PICK(0, 0, AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH, 0x80000);

	if (once_in(2)) {
		fd = looks_like_file(fd) ? 900 : fd;
		asked("fstat(%d)", fd);
		show_stat(result(fstat(fd, &st)), &st);
		return;
	}
	fd = dir_fd();
	asked("fstatat(%d, %.20s, %#x)", fd, P(p), f);
	show_stat(result(fstatat(fd, p, &st, f)), &st);
}

static void op_statx(void)
{
	struct statx st;
	const char *p = some_path();
	int at = dir_fd(), f = (int)PICK(0, AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH, AT_STATX_DONT_SYNC, 0x6000);
	unsigned mask = (unsigned)PICK(STATX_BASIC_STATS, STATX_BASIC_STATS, 0, (int64_t)0x80000000);

	asked("statx(%d, %.20s, %#x, %#x)", at, P(p), f, mask);
	if (result(statx(at, p, f, mask, &st)) == 0 && (st.stx_mask & STATX_SIZE))
		wrote("%#o %lld", st.stx_mode, S_ISDIR(st.stx_mode) ? 0LL : (long long)st.stx_size);
}

static void op_two_paths(void)
{
	const char *p = some_path(), *q;
	char copy[700];
	int f, at = dir_fd(), to = dir_fd();

	snprintf(copy, sizeof(copy), "%s", P(p));
	q = some_path();
	p = p == BAD ? p : copy;
	switch (below(4)) {
	case 0:
		f = (int)PICK(0, 0, 0, 1, 2, 3, 8);
		asked("renameat2(%d, %.20s, %d, %.20s, %d)", at, copy, to, P(q), f);
		result(renameat2(at, p, to, q, (unsigned)f));
		return;
	case 1:
		f = (int)PICK(0, AT_SYMLINK_FOLLOW, 1);
		asked("linkat(%d, %.20s, %d, %.20s, %#x)", at, copy, to, P(q), f);
		result(linkat(at, p, to, q, f));
		return;
	case 2:
		asked("rename(%.20s, %.20s)", copy, P(q));
		result(rename(p, q));
		return;
	default:
		asked("symlinkat(%.20s, %d, %.20s)", copy, to, P(q));
		result(symlinkat(p, to, q));
	}
}

static void op_one_path(void)
{
	const char *p = some_path();
	int at = dir_fd(), m;
	char link[64];
	int64_t n;

	switch (below(12)) {
	case 0:
	case 1:
		asked("mkdirat(%d, %.20s)", at, P(p));
		result(mkdirat(at, p, (mode_t)PICK(0755, 0700, 01777)));
		return;
	case 2:
	case 3:
		m = (int)PICK(0, 0, AT_REMOVEDIR, 1);
		asked("unlinkat(%d, %.20s, %#x)", at, P(p), m);
		result(unlinkat(at, p, m));
		return;
	case 4:
		asked("readlinkat(%d, %.20s)", at, P(p));
		n = result(readlinkat(at, p, link, (size_t)PICK(0, 1, 64)));
		wrote_bytes(link, n);
		return;
	case 5:
		m = (int)PICK(0644, 0600, 0, 07777, 0111);
		asked("fchmodat(%d, %.20s, %#o)", at, P(p), m);
		result(fchmodat(at, p, (mode_t)m, 0));
		return;
	case 6:
		m = (int)PICK(0, R_OK, W_OK, X_OK, R_OK | W_OK | X_OK, 8);
		asked("faccessat(%d, %.20s, %d)", at, P(p), m);
		result(faccessat(at, p, m, (int)PICK(0, 0, AT_EACCESS, AT_SYMLINK_NOFOLLOW)));
		return;
	case 7:
		m = (int)PICK(S_IFIFO, S_IFREG, 0, S_IFSOCK, S_IFDIR, S_IFLNK);
		asked("mknodat(%d, %.20s, %#o)", at, P(p), m);
		result(mknodat(at, p, (mode_t)m | 0644, 0));
		return;
	case 8: {
		int64_t off = some_offset();
		asked("truncate(%.20s, %lld)", P(p), (long long)off);
		result(truncate(p, off));
		return;
	}
	case 9:
		m = (int)PICK(0, 0, AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH);
		if (m == AT_EMPTY_PATH && !is_file(at)) /* docs/reference/linux.md */
			at = 900;
		asked("fchownat(%d, %.20s, %#x)", at, P(p), m);
		result(fchownat(at, p, (uid_t)PICK(0, -1, 1000), (gid_t)PICK(0, -1, 1000), m));
		return;
	case 10: {
		struct timespec t[2] = { { 100, PICK(0, 5, UTIME_OMIT, 1000000000) }, { 200, PICK(7, UTIME_OMIT) } };
		struct stat st;
		m = (int)PICK(0, 0, AT_SYMLINK_NOFOLLOW, 1);
		asked("utimensat(%d, %.20s, %ld, %ld, %#x)", at, P(p), t[0].tv_nsec, t[1].tv_nsec, m);
		if (result(utimensat(at, p, t, m)) == 0 && t[1].tv_nsec == 7 && fstatat(at, p, &st, m) == 0)
			wrote("%lld.%ld", (long long)st.st_mtim.tv_sec, st.st_mtim.tv_nsec);
		return;
	}
	default:
		asked("umask");
		result(umask((mode_t)PICK(022, 0, 077)));
	}
}

static void op_file_fd(void)
{
	int fd = some_fd(), m;
	int64_t off = some_offset(), n = some_offset();
	struct statfs fs;

	fd = looks_like_file(fd) ? 900 : fd;
	switch (below(8)) {
	case 0:
	case 1:
		fd = is_file(fd) ? fd : 900;
		asked("ftruncate(%d, %lld)", fd, (long long)off);
		result(ftruncate(fd, off));
		return;
	case 2:
		m = (int)PICK(0, 0, 1, 3, 2, 0x40, 0x100);
		asked("fallocate(%d, %#x, %lld, %lld)", fd, m, (long long)off, (long long)n);
		result(fallocate(fd, m, off, n));
		return;
	case 3:
		m = (int)PICK(0644, 0600, 0400);
		if (!is_file(fd)) /* differs between kernels */
			fd = 900;
		asked("fchmod(%d, %#o)", fd, m);
		result(fchmod(fd, (mode_t)m));
		return;
	case 4:
		m = (int)PICK(0, 1, 2, 3, 4, 5, 6);
		off = off < 0 ? 0 : off; /* Linux 6.18 takes a negative one, 7.3 does not */
		asked("fadvise(%d, %lld, %lld, %d)", fd, (long long)off, (long long)n, m);
		result(syscall(SYS_fadvise64, fd, off, n, m));
		return;
	case 5:
		asked("fsync(%d)", fd);
		result(once_in(2) ? fsync(fd) : fdatasync(fd));
		return;
	case 6:
		m = (int)PICK(0, 1, 2, 4, 7, 8);
		asked("sync_file_range(%d, %lld, %lld, %d)", fd, (long long)off, (long long)n, m);
		result(sync_file_range(fd, off, n, (unsigned)m));
		return;
	default:
		asked("fstatfs(%d)", fd);
		result(fstatfs(fd, &fs));
	}
}

static int by_name(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static void op_list(void)
{
	char raw[4096], *names[64];
	int fd = some_fd(), n = 0;
	int64_t rc;

	asked("getdents64(%d)", fd);
	lseek(fd, 0, SEEK_SET);
	errno = 0;
	rc = syscall(SYS_getdents64, fd, raw, sizeof(raw));
	if (rc < 0) {
		result(rc);
		return;
	}
	for (int64_t at = 0; at < rc && n < 64; at += *(unsigned short *)(raw + at + 16))
		if ((names[n] = raw + at + 19))
			n++;
	qsort(names, (size_t)n, sizeof(*names), by_name);
	for (int i = 0; i < n; i++)
		wrote("%.20s/%d", names[i], names[i][-1]);
}

static void op_chdir(void)
{
	char where[4096];
	const char *base;
	int fd = some_fd();

	/* Never out of the directory: the paths' effects would be lost. */
	if (once_in(2)) {
		asked("getcwd");
		base = getcwd(where, sizeof(where));
		wrote("%s", base ? strrchr(base, '/') && strlen(strrchr(base, '/')) < 4 ? strrchr(base, '/') : "top" : "none");
		result(syscall(SYS_getcwd, where, 1));
		return;
	}
	asked("fchdir(%d)", fd);
	if (result(fchdir(fd)) == 0 && once_in(3))
		return;
}

static void op_map(void)
{
	int fd = some_fd(), prot = (int)PICK(PROT_READ, PROT_READ | PROT_WRITE, PROT_WRITE, PROT_NONE);
	int flags = (int)PICK(MAP_SHARED, MAP_PRIVATE, MAP_SHARED_VALIDATE, 0, MAP_SHARED | MAP_PRIVATE);
	size_t len = (size_t)PICK(0, 1, 4096, 8192);
	off_t off = (off_t)PICK(0, 0, 0, 4096, 1);
	struct stat st;
	char *p;

	if (!is_file(fd))
		fd = 900;
	asked("mmap(%zu, %d, %#x, %d, %lld)", len, prot, flags, fd, (long long)off);
	p = mmap(NULL, len, prot, flags, fd, off);
	if (p == MAP_FAILED) {
		result(-1);
		return;
	}
	/* Within the file's last page only; and what is behind its end reads as zeros. */
	if (fstat(fd, &st) == 0 && st.st_size > off && S_ISREG(st.st_mode)) {
		if (prot & PROT_READ)
			wrote_bytes(p, len > 4096 ? 4096 : (int64_t)len);
		if (prot & PROT_WRITE)
			memset(p, 'M', 10);
	}
	if (once_in(3))
		wrote("msync %d", msync(p, len, (int)PICK(MS_SYNC, MS_ASYNC, MS_SYNC | MS_ASYNC, 0)));
	wrote("munmap %d", munmap(p, len));
}

static void op_copy(void)
{
	int in = some_fd(), out = some_fd();
	struct stat st;
	loff_t a = some_offset(), b = some_offset();
	loff_t *pa = once_in(2) ? &a : NULL, *pb = once_in(2) ? &b : NULL;
	size_t n = some_size();
	int f = (int)PICK(0, 0, 0, 2, 64);

	in = looks_like_file(in) ? 900 : in;
	out = looks_like_file(out) ? 900 : out;
	/* Nothing to send is no error natively even where nothing can be sent. */
	out = fstat(out, &st) == 0 && !(st.st_mode & S_IFMT) ? 900 : out;
	switch (below(3)) {
	case 0:
		asked("copy_file_range(%d, %lld, %d, %lld, %zu)", in, pa ? (long long)a : -9LL, out, pb ? (long long)b : -9LL, n);
		result(copy_file_range(in, pa, out, pb, n, (unsigned)PICK(0, 0, 0, 1)));
		break;
	case 1:
		in = is_file(in) ? in : 900; /* docs/reference/linux.md */
		n += !n;
		if (fstat(in, &st) == 0 && (pa ? a : lseek(in, 0, SEEK_CUR)) >= st.st_size) {
			asked("nothing to send"); /* to a pipe without a reader */
			return;
		}
		asked("sendfile(%d, %d, %lld, %zu)", out, in, pa ? (long long)a : -9LL, n);
		result(sendfile(out, in, pa, n));
		break;
	default:
		asked("splice(%d, %lld, %d, %lld, %zu, %d)", in, pa ? (long long)a : -9LL, out, pb ? (long long)b : -9LL, n, f);
		result(splice(in, pa, out, pb, n, (unsigned)f | SPLICE_F_NONBLOCK));
	}
	wrote("%lld %lld", (long long)a, (long long)b);
}

static void op_xattr(void)
{
	static const char *const names[] = { "user.a", "user.b", "user.", "none.x", "trusted.t", "" };
	const char *p = some_path(), *name = names[below(COUNT(names))];
	int fd = some_fd(), f = (int)PICK(0, 0, XATTR_CREATE, XATTR_REPLACE, 3);
	char value[64];
	size_t n = (size_t)PICK(0, 1, 10, 64);

	fd = looks_like_file(fd) ? 900 : fd;
	switch (below(6)) {
	case 0:
		asked("setxattr(%.20s, %s, %d)", P(p), name, f);
		result(setxattr(p, name, "value", 5, f));
		return;
	case 1:
		fd = fd < 0 ? 900 : fd;
		asked("fsetxattr(%d, %s, %d)", fd, name, f);
		result(fsetxattr(fd, name, "other", 3, f));
		return;
	case 2:
		asked("lgetxattr(%.20s, %s, %zu)", P(p), name, n);
		wrote_bytes(value, result(lgetxattr(p, name, value, n)) > 0 && n ? 1 : 0);
		return;
	case 3:
		fd = fd < 0 ? 900 : fd; /* newer kernels take AT_FDCWD */
		asked("fgetxattr(%d, %s, %zu)", fd, name, n);
		result(fgetxattr(fd, name, value, n));
		return;
	case 4:
		asked("listxattr(%.20s, %zu)", P(p), n);
		result(listxattr(p, value, n));
		return;
	default:
		asked("removexattr(%.20s, %s)", P(p), name);
		result(removexattr(p, name));
	}
}

const struct op file_ops[] = {
	{ "open", op_open, 16 },	  { "openat2", op_openat2, 5 },	  { "close", op_close, 4 },
	{ "dup", op_dup, 3 },		  { "close_range", op_close_range, 1 }, { "read", op_read, 8 },
	{ "write", op_write, 10 },	  { "lseek", op_lseek, 5 },	  { "stat", op_stat, 6 },
	{ "statx", op_statx, 2 },	  { "two_paths", op_two_paths, 6 }, { "one_path", op_one_path, 14 },
	{ "file_fd", op_file_fd, 7 },	  { "list", op_list, 2 },	  { "chdir", op_chdir, 1 },
	{ "map", op_map, 4 },		  { "copy", op_copy, 6 },	  { "xattr", op_xattr, 4 },
	{ 0 },
};
