#include "run/config/fault_match.h"

#include "kernel/abi/node_roots.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- sets ---- */

static const struct {
	const char *name, *help;
	const char *calls; /* NULL: every call with a path argument; "": see is_performed() */
} sets[] = {
	{"%file", "syscalls that take a path", NULL},
	{"%net", "calls on sockets",
	 "socket connect accept accept4 sendto recvfrom sendmsg recvmsg sendmmsg recvmmsg shutdown bind listen getsockname "
	 "getpeername socketpair setsockopt getsockopt"},
	{"%read", "calls that read", "read pread64 readv preadv preadv2 recvfrom recvmsg recvmmsg"},
	{"%write", "calls that write", "write pwrite64 writev pwritev pwritev2 sendto sendmsg sendmmsg"},
	{"%sync", "syscalls that make files durable", "fsync fdatasync sync syncfs sync_file_range msync"},
	{"%disk", "syscalls that change files or make them durable",
	 "write pwrite64 writev pwritev pwritev2 sendfile splice copy_file_range ftruncate truncate fallocate creat open openat mkdir "
	 "mkdirat mknod mknodat symlink symlinkat link linkat unlink unlinkat rmdir rename renameat renameat2 fsync "
	 "fdatasync sync syncfs msync"},
	{"%wait", "syscalls that may block and be interrupted by a signal",
	 "read readv recvfrom recvmsg recvmmsg write writev sendto sendmsg sendmmsg connect accept accept4 poll ppoll select "
	 "pselect6 epoll_wait epoll_pwait epoll_pwait2 nanosleep clock_nanosleep futex wait4 waitid flock fcntl "
	 "rt_sigtimedwait semop semtimedop msgrcv msgsnd open openat io_getevents io_pgetevents io_uring_enter"},
	{"%newfd", "syscalls that create a descriptor",
	 "open openat openat2 creat socket accept accept4 socketpair pipe pipe2 dup dup2 dup3 epoll_create epoll_create1 eventfd "
	 "eventfd2 timerfd_create signalfd signalfd4 memfd_create pidfd_open"},
	{"%process", "syscalls that create a process or a thread", "fork vfork clone clone3"},
	{"%memory", "syscalls that allocate memory", "mmap mremap brk"},
	{"%any", "all intercepted syscalls", ""},
};

const char *callset_name(unsigned i, const char **help)
{
	if (i >= ARRAY_LEN(sets))
		return NULL;
	*help = sets[i].help;
	return sets[i].name;
}

bool callset_empty(const struct callset *s)
{
	for (unsigned i = 0; i < FAULT_CALL_WORDS; i++)
		if (s->bits[i])
			return false;
	return true;
}

bool callsets_overlap(const struct callset *a, const struct callset *b)
{
	for (unsigned i = 0; i < FAULT_CALL_WORDS; i++)
		if (a->bits[i] & b->bits[i])
			return true;
	return false;
}

static bool has_kind(const struct sysrow *r, enum sysarg_kind want)
{
	const char *spec = r->args;

	for (enum sysarg_kind k; (k = sysarg_next(&spec)) != ARG_END;)
		if (k == want)
			return true;
	return false;
}

/* What is always refused cannot fail otherwise. */
static bool is_served(const struct sysrow *r)
{
	return r && r->cls != CLS_REFUSE;
}

static bool is_listed(const char *list, const char *name)
{
	size_t len = strlen(name);

	for (const char *s = list; *s;) {
		size_t n = strcspn(s, " ");
		if (n == len && !strncmp(s, name, n))
			return true;
		s += n + (s[n] == ' ');
	}
	return false;
}

/* Newer architectures lack the old syscalls. There, such a name means the syscall that the C library makes instead. */
static const struct sysrow *successor_of(const char *name)
{
	static const struct {
		const char *old, *successor;
	} table[] = {
		{"open creat", "openat"}, {"stat lstat", "newfstatat"}, {"access", "faccessat"}, {"getdents", "getdents64"},
		{"rename", "renameat"}, {"mkdir", "mkdirat"}, {"mknod", "mknodat"}, {"unlink rmdir", "unlinkat"},
		{"link", "linkat"}, {"symlink", "symlinkat"}, {"readlink", "readlinkat"}, {"chmod", "fchmodat"},
		{"chown lchown", "fchownat"}, {"utime utimes futimesat", "utimensat"}, {"pipe", "pipe2"}, {"dup2", "dup3"},
		{"poll pause", "ppoll"}, {"select", "pselect6"}, {"epoll_create", "epoll_create1"}, {"epoll_wait", "epoll_pwait"},
		{"inotify_init", "inotify_init1"}, {"signalfd", "signalfd4"}, {"eventfd", "eventfd2"}, {"fork vfork", "clone"},
		{"alarm", "setitimer"}, {"getpgrp", "getpgid"}, {"time", "clock_gettime"},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		if (is_listed(table[i].old, name))
			return sysrow_find(table[i].successor);
	return NULL;
}

static int add_call(const char *name, struct callset *out, struct err *e)
{
	const struct sysrow *r = sysrow_find(name) ?: successor_of(name);

	if (!r)
		return err_set(e, 0, "unknown syscall '%s'; simrun syscalls lists them", name);
	if (!is_served(r))
		return err_set(e, 0, "the syscall '%s' is always refused: %s", name, r->reason);
	if (r->nr >= SYSROW_MAX)
		return err_set(e, 0, "the syscall '%s' is internal to simrun", name);
	callset_add(out, r->nr);
	return 0;
}

/* Noticed in any run: a fault that is about it changes nothing else. */
static bool is_performed(const struct sysrow *r)
{
	return !r->argf && r->cls != CLS_NATIVE && r->cls != CLS_REFUSE;
}

static bool is_in_set(const char *calls, const struct sysrow *r)
{
	if (!calls)
		return has_kind(r, ARG_PATH);
	return *calls ? is_listed(calls, r->name) : is_performed(r);
}

static int add_set(const char *name, struct callset *out, struct err *e)
{
	for (size_t i = 0; i < ARRAY_LEN(sets); i++) {
		if (strcmp(sets[i].name, name))
			continue;
		for (long nr = 0; nr < SYSROW_MAX; nr++) {
			const struct sysrow *r = sysrow_get(nr);
			if (is_served(r) && is_in_set(sets[i].calls, r))
				callset_add(out, nr);
		}
		return 0;
	}
	return err_set(e, 0, "unknown syscall set '%s'; simrun faults lists them", name);
}

int callset_parse(const char *text, struct callset *out, struct err *e)
{
	*out = (struct callset){0};
	for (const char *s = text;;) {
		size_t n = strcspn(s, "+");
		char *word = xstrndup(s, n);
		int rc = *word == '%' ? add_set(word, out, e) : add_call(word, out, e);
		free(word);
		if (rc < 0 || !s[n])
			return rc;
		s += n + 1;
	}
}

static bool some(const struct callset *s, enum sysarg_kind a, enum sysarg_kind b)
{
	for (long nr = 0; nr < SYSROW_MAX; nr++)
		if (callset_has(s, nr) && (has_kind(sysrow_get(nr), a) || has_kind(sysrow_get(nr), b)))
			return true;
	return false;
}

bool callset_has_path(const struct callset *s)
{
	return some(s, ARG_PATH, ARG_FD);
}

bool callset_has_peer(const struct callset *s)
{
	return some(s, ARG_FD, ARG_FD);
}

/* ---- occurrences ---- */

static bool number(const char **s, uint64_t *out)
{
	char *end;

	if (!isdigit((unsigned char)**s))
		return false;
	errno = 0;
	*out = strtoull(*s, &end, 10);
	*s = end;
	return !errno && *out && *out < INT64_MAX;
}

int fault_when_parse(const char *text, struct fault_when *w, struct err *e)
{
	const char *s = text;
	bool ok;

	*w = (struct fault_when){.step = 1};
	ok = number(&s, &w->first);
	w->last = w->first;
	if (ok && !strncmp(s, "..", 2)) {
		s += 2;
		ok = number(&s, &w->last) && w->last >= w->first;
	} else if (ok && *s == '+') {
		w->last = UINT64_MAX;
	}
	if (ok && *s == '+') {
		s++;
		ok = !*s || number(&s, &w->step);
	}
	if (ok && !*s)
		return 0;
	return err_set(e, 0, "invalid occurrence '%s'; expected 3 (the third), 3+ (from the third on), 3..5, or 10+5 (the tenth and every "
			     "fifth after it)", text);
}

void fault_when_print(const struct fault_when *w, struct buf *out)
{
	buf_addf(out, "%" PRIu64, w->first);
	if (w->last == w->first)
		return;
	if (w->last != UINT64_MAX)
		buf_addf(out, "..%" PRIu64, w->last);
	if (w->step != 1)
		buf_addf(out, "+%" PRIu64, w->step);
	else if (w->last == UINT64_MAX)
		buf_addc(out, '+');
}

bool fault_path_fits(const char *pattern, const char *path)
{
	const char *base = strrchr(path, '/');

	if (!strchr(pattern, '/') && base)
		path = base + 1;
	return !fnmatch(pattern, path, 0) || (node_root_length(path) && !fnmatch(pattern, path + node_root_length(path), 0));
}
