/* /proc/self: exe, cwd, cmdline, comm, environ, status, stat, limits name this process as the guest sees it. */
#include "guest.h"

#include <sys/prctl.h>

static long field(const char *status, const char *name)
{
	const char *p = strstr(status, name);

	CHECK(p);
	return strtol(p + strlen(name), NULL, 10);
}

int main(int argc, char **argv)
{
	static char buf[65536];
	char link[PATH_MAX], path[64], cwd[PATH_MAX];

	if (argc == 1) {
		execl("/proc/self/exe", "file_proc_self", "two words", "", (char *)NULL);
		CHECK(!"exec");
	}
	ssize_t n = OK(readlink("/proc/self/exe", link, sizeof link - 1));
	link[n] = 0;
	CHECK(strcmp(strrchr(link, '/'), "/file_proc_self") == 0);
	n = OK(readlink("/proc/self/cwd", link, sizeof link - 1));
	link[n] = 0;
	CHECK(getcwd(cwd, sizeof cwd) && strcmp(cwd, link) == 0);
	n = OK(readlink("/proc/self/root", link, sizeof link - 1));
	CHECK(n == 1 && link[0] == '/');
	n = OK(readlink("/proc/self", link, sizeof link - 1));
	link[n] = 0;
	CHECK_EQ(atoi(link), getpid());
	n = OK(readlink("/proc/thread-self", link, sizeof link - 1));
	link[n] = 0;
	snprintf(path, sizeof path, "%d/task/%d", getpid(), gettid());
	CHECK(strcmp(link, path) == 0);
	struct stat st; /* how programs learn whether they have one thread */
	OK(stat("/proc/self/task", &st));
	CHECK_EQ(st.st_nlink, 3);
	OK(stat("/proc/self/fd", &st));
	CHECK_EQ(st.st_nlink, 2);
	OK(stat("/proc/sys/kernel", &st));
	CHECK_EQ(st.st_nlink, 1);

	static const char args[] = "file_proc_self\0two words\0";
	CHECK_EQ(slurp("/proc/self/cmdline", buf, sizeof buf), (ssize_t)sizeof args);
	CHECK(memcmp(buf, args, sizeof args) == 0);
	slurp("/proc/self/comm", buf, sizeof buf);
	CHECK(strcmp(buf, "exe\n") == 0); /* the last part of the path given to exec */
	OK(prctl(PR_SET_NAME, "renamed"));
	slurp("/proc/self/comm", buf, sizeof buf);
	CHECK(strcmp(buf, "renamed\n") == 0);

	slurp("/proc/self/status", buf, sizeof buf);
	CHECK(strncmp(buf, "Name:\trenamed\n", 14) == 0);
	CHECK_EQ(field(buf, "\nPid:\t"), getpid());
	CHECK_EQ(field(buf, "\nPPid:\t"), getppid());
	CHECK_EQ(field(buf, "\nTgid:\t"), getpid());
	CHECK_EQ(field(buf, "\nUid:\t"), getuid());
	CHECK_EQ(field(buf, "\nThreads:\t"), 1);
	CHECK(field(buf, "\nVmRSS:\t") > 0);

	slurp("/proc/self/stat", buf, sizeof buf);
	int pid, ppid, pgrp, session;
	char comm[32], state;
	CHECK_EQ(sscanf(buf, "%d (%31[^)]) %c %d %d %d", &pid, comm, &state, &ppid, &pgrp, &session), 6);
	CHECK_EQ(pid, getpid());
	CHECK_EQ(ppid, getppid());
	CHECK_EQ(pgrp, getpgrp());
	CHECK_EQ(session, getsid(0));
	CHECK_EQ(state, 'R');
	CHECK(strcmp(comm, "renamed") == 0);

	slurp("/proc/self/statm", buf, sizeof buf);
	CHECK(atol(buf) > 0);
	CHECK(slurp("/proc/self/limits", buf, sizeof buf) > 0);
	CHECK(strstr(buf, "Max open files"));
	pid_t kid = OK(fork());
	if (kid == 0)
		sleep_forever();
	snprintf(path, sizeof path, "/proc/%d/status", kid);
	slurp(path, buf, sizeof buf);
	CHECK_EQ(field(buf, "\nPPid:\t"), getpid());
	OK(kill(kid, SIGKILL));
	CHECK_KILLED(kid, SIGKILL);
	CHECK_ERR(open(path, O_RDONLY), ENOENT);
	CHECK_ERR(open("/proc/99999999/status", O_RDONLY), ENOENT);
	/* Who shares a namespace sees one inode; a descriptor of it keeps its name. */
	struct stat mine, parents;
	OK(stat("/proc/self/ns/net", &mine));
	char text[64], name[64], shown[64];
	snprintf(text, sizeof text, "/proc/%d/ns/net", getppid());
	if (!stat(text, &parents)) /* natively only where the parent may be looked at */
		CHECK_EQ(mine.st_ino, parents.st_ino);
	snprintf(name, sizeof name, "net:[%lu]", (unsigned long)mine.st_ino);
	int ns = OK(open("/proc/thread-self/ns/net", O_RDONLY));
	snprintf(text, sizeof text, "/proc/self/fd/%d", ns);
	shown[OK(readlink(text, shown, sizeof shown - 1))] = 0;
	CHECK(!strcmp(shown, name));
	return guest_ok();
}
