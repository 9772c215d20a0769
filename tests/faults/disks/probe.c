/* What tests/faults/disks/run.sh runs as a node: probe FILE COUNT appends records and makes each durable; what every call said. */
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static int64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000ll + t.tv_nsec / 1000000;
}

static const char *said(long rc)
{
	static char text[2][32];
	static int which;
	char *s = text[which ^= 1];

	if (rc < 0)
		snprintf(s, sizeof text[0], "%s", strerrorname_np(errno));
	else
		snprintf(s, sizeof text[0], "%ld", rc);
	return s;
}

static void show(const char *name)
{
	char b[256] = "";
	int fd = open(name, O_RDONLY);
	ssize_t n = fd < 0 ? -1 : read(fd, b, sizeof b - 1);

	for (ssize_t i = 0; i < n; i++)
		if (b[i] == '\n' || !b[i])
			b[i] = b[i] ? '/' : '0';
	printf("file: %s %s\n", said(n), b);
	if (fd >= 0)
		close(fd);
}

int main(int argc, char **argv)
{
	int fd, count = argc > 2 ? atoi(argv[2]) : 0;
	struct stat st;
	int64_t t;

	setvbuf(stdout, NULL, _IOLBF, 0);
	show(argv[1]);
	fd = open(argv[1], O_RDWR | O_CREAT | O_APPEND, 0644);
	printf("open: %s\n", fd < 0 ? said(fd) : "ok");
	if (fd < 0)
		return 0;
	for (int i = 0; i < count; i++) {
		char line[16];
		const char *w, *s;
		fstat(fd, &st);
		snprintf(line, sizeof line, "rec-%03d\n", (int)(st.st_size / 8));
		t = now_ms();
		w = said(write(fd, line, 8));
		s = said(fsync(fd));
		printf("record: write %s fsync %s after %d ms\n", w, s, (int)(now_ms() - t));
		usleep(100000);
	}
	show(argv[1]);
	printf("unlink: %s\n", said(argc > 3 ? unlink(argv[1]) : 0));
	return 0;
}
