/*
 * Calls whose outcome is the same on every Linux: twin SEED CALLS, natively and under simrun, in an empty directory of a
 * tmpfs, must print the same. What differs is a bug of simrun, or belongs to docs/reference/linux.md and is not drawn here.
 */
#include "twin.h"

#include <mqueue.h>
#include <sys/resource.h>
#include <sys/syscall.h>

static uint64_t state;
static int fds;
static char buffer[BUFFER + 4096];

uint64_t twin_draw(void)
{
	uint64_t z = (state += 0x9e3779b97f4a7c15);

	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
	z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
	return z ^ (z >> 31);
}

int some_fd(void)
{
	if (once_in(40))
		return (int)PICK(-1, 900, AT_FDCWD, INT32_MAX);
	return 3 + (int)below(once_in(6) ? FDS : 16);
}

bool is_file(int fd)
{
	struct mq_attr a;
	struct stat st;

	return fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && syscall(SYS_mq_getsetattr, fd, NULL, &a) < 0;
}

bool looks_like_file(int fd)
{
	struct stat st;

	return fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && !is_file(fd);
}

const char *some_path(void)
{
	static const char *const paths[] = { "a", "b", "c", "d", "d/a", "d/b", "e", "e/f", "e/f/a", "l", "m", "d/l", "p", "s", "d/./a",
					     "e/.", "./b", "a/", "d/", "a/x", "none/x", ".", "", "loop", "l/", "e//f" };
	static char text[600];

	if (once_in(60))
		return BAD;
	if (once_in(60)) {
		memset(text, 'x', sizeof(text));
		text[PICK(255, 256, 599)] = 0;
		return text;
	}
	return paths[below(COUNT(paths))];
}

size_t some_size(void)
{
	return (size_t)(once_in(8) ? PICK(0, 4096, 4097, 8192, 10000) : (int64_t)below(300));
}

int64_t some_offset(void)
{
	return once_in(10) ? PICK(-1, INT64_MIN, 4096, 5000, 1 << 20) : (int64_t)below(400);
}

void *some_buffer(void)
{
	if (once_in(40))
		return BAD;
	for (size_t i = 0; i < BUFFER; i++)
		buffer[i] = (char)('a' + (i + state) % 26);
	return buffer;
}

void made_fd(int fd)
{
	fds += fd >= 0;
	if (fd >= FDS)
		close(fd);
}

void asked(const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	vprintf(format, ap);
	va_end(ap);
	errno = 0;
}

int64_t result(int64_t rc)
{
	int err = errno;

	if (rc == -1)
		printf(" = -1 %s", strerrorname_np(err) ? strerrorname_np(err) : "?");
	else
		printf(" = %lld", (long long)rc);
	return rc;
}

void wrote(const char *format, ...)
{
	va_list ap;

	putchar(' ');
	va_start(ap, format);
	vprintf(format, ap);
	va_end(ap);
}

void wrote_bytes(const void *p, int64_t n)
{
	uint32_t h = 2166136261u;

	if (n <= 0 || p == BAD)
		return;
	for (int64_t i = 0; i < n; i++)
		h = (h ^ ((const unsigned char *)p)[i]) * 16777619u;
	printf(" [%08x]", h);
}

static const struct op *some_op(void)
{
	static const struct op *const lists[] = { file_ops, object_ops, signal_ops, ipc_ops };
	unsigned all = 0;

	for (size_t i = 0; i < COUNT(lists); i++)
		for (const struct op *o = lists[i]; o->name; o++)
			all += o->weight;
	all = (unsigned)below(all);
	for (size_t i = 0; i < COUNT(lists); i++)
		for (const struct op *o = lists[i]; o->name; o++) {
			if (all < o->weight)
				return o;
			all -= o->weight;
		}
	return NULL;
}

int main(int argc, char **argv)
{
	struct rlimit files = { 256, 256 };
	static char out[1 << 16];
	int calls = argc > 2 ? atoi(argv[2]) : 500;

	state = argc > 1 ? strtoull(argv[1], NULL, 0) * 7919 : 1;
	setvbuf(stdout, out, _IOFBF, sizeof(out));
	close_range(3, ~0u, 0);
	setrlimit(RLIMIT_NOFILE, &files);
	umask(022);
	signal(SIGPIPE, SIG_IGN);
	if (symlink("loop", "loop") < 0)
		return 1;
	for (int i = 0; i < calls; i++) {
		const struct op *o = some_op();

		printf("%d ", i);
		o->run();
		putchar('\n');
	}
	fflush(stdout);
	remove_ipc();
	for (int i = 0; i < 3; i++) {
		char name[64];

		snprintf(name, sizeof(name), "%s%d", (const char *[]){ "/twin-a", "/twin-b", "/twin" }[i], getpid());
		mq_unlink(name);
	}
	return 0;
}
