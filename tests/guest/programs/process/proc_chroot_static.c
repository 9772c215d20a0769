/* chroot(2): paths, links, "..", sockets and programs lie below the new root; descriptors from outside still lead out. */
#include "guest.h"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>

static void put(const char *path, const char *text)
{
	int fd = file_with(path, text);

	OK(fchmod(fd, 0755));
	close(fd);
}

static void has(const char *path, const char *text)
{
	char b[64] = "";
	int fd = (int)OK(open(path, O_RDONLY));

	CHECK(read(fd, b, sizeof b - 1) >= 0);
	CHECK(!strcmp(b, text));
	close(fd);
}

static void copy_self(const char *to)
{
	static char b[1 << 16];
	int in = (int)OK(open("/proc/self/exe", O_RDONLY)), out = (int)OK(open(to, O_WRONLY | O_CREAT, 0755));
	ssize_t n;

	while ((n = read(in, b, sizeof b)) > 0)
		CHECK_EQ(write(out, b, (size_t)n), n);
	close(in);
	close(out);
}

static bool same(const char *a, const char *b)
{
	struct stat x, y;

	OK(stat(a, &x));
	OK(stat(b, &y));
	return x.st_ino == y.st_ino && x.st_dev == y.st_dev;
}

static void sockets(void)
{
	struct sockaddr_un a = {.sun_family = AF_UNIX, .sun_path = "/socket"};
	int s = (int)OK(socket(AF_UNIX, SOCK_STREAM, 0)), c = (int)OK(socket(AF_UNIX, SOCK_STREAM, 0));

	OK(bind(s, (void *)&a, sizeof a));
	OK(listen(s, 1));
	strcpy(a.sun_path, "../sub/../socket");
	OK(connect(c, (void *)&a, sizeof a));
	close(s);
	close(c);
}

static void inside(int outside)
{
	char cwd[PATH_MAX];
	struct stat st;

	OK(chroot("jail"));
	/* The current directory is above the new root. The C library's getcwd would look for it in the host's /tmp, which changes. */
	OK(syscall(SYS_getcwd, cwd, sizeof cwd));
	CHECK_EQ(strncmp(cwd, "(unreachable)/", 14), 0);
	OK(chdir("/"));
	CHECK(getcwd(cwd, sizeof cwd) && !strcmp(cwd, "/"));
	CHECK(same("/", "/..") && same("/", "../../..") && same("/", "/sub/../.."));
	has("/file", "jail");
	has("sub/link", "jail");
	has("../../file", "jail");
	CHECK_ERR(stat("/above", &st), ENOENT);
	CHECK_ERR(open("/nowhere/new", O_CREAT | O_WRONLY, 0600), ENOENT);
	put("/sub/new", "new");
	OK(rename("/sub/new", "/moved"));
	has("moved", "new");
	OK(symlink("/moved", "/absolute"));
	has("/absolute", "new");
	OK(mkdir("/dir", 0700));
	OK(chdir("/dir"));
	CHECK(getcwd(cwd, sizeof cwd) && !strcmp(cwd, "/dir"));
	OK(rmdir("../dir"));
	CHECK_ERR(syscall(SYS_getcwd, cwd, sizeof cwd), ENOENT);
	sockets();
	/* Who holds a directory outside gets out by it. */
	OK(fstatat(outside, "above", &st, 0));
	CHECK_EQ(openat(outside, "../nothing", O_RDONLY), -1);
	OK(chdir("/sub"));
	OK(chroot("."));
	CHECK_ERR(stat("/file", &st), ENOENT);
	OK(stat("/link", &st) == -1 ? 0 : -1); /* to /file, which is not here any more */
	OK(fchdir(outside));
	OK(chroot("jail"));
	close(outside);
	OK(chdir("/sub"));
	execl("../prog", "prog", "again", (char *)NULL);
	CHECK(!"exec");
}

/* The same program, started below the new root. */
static int again(void)
{
	char cwd[PATH_MAX];

	CHECK(getcwd(cwd, sizeof cwd) && !strcmp(cwd, "/sub"));
	has("/file", "jail");
	execl("/script", "script", (char *)NULL);
	CHECK(!"exec of a script");
	return 1;
}

int main(int argc, char **argv)
{
	int status;

	if (argc > 1 && !strcmp(argv[1], "again"))
		return again();
	if (argc > 1) /* as the interpreter of the script */
		return !strcmp(argv[1], "script") && !access("/file", F_OK) ? 7 : 1;
	if (geteuid()) {
		CHECK_ERR(chroot("/"), EPERM);
		return puts("ok") < 0;
	}
	workdir();
	CHECK_ERR(chroot("nothing"), ENOENT);
	put("above", "above");
	CHECK_ERR(chroot("above"), ENOTDIR);
	OK(mkdir("jail", 0755));
	OK(mkdir("jail/sub", 0755));
	put("jail/file", "jail");
	put("jail/script", "#!/prog script\n");
	OK(symlink("/file", "jail/sub/link"));
	copy_self("jail/prog");
	if (!fork())
		inside((int)OK(open(".", O_RDONLY | O_DIRECTORY)));
	OK(wait(&status));
	CHECK(WIFEXITED(status));
	CHECK_EQ(WEXITSTATUS(status), 7);
	has("jail/moved", "new");
	puts("ok");
	return 0;
}
