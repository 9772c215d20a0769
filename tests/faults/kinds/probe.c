/* What tests/faults/kinds/run.sh runs as nodes: small programs that say what they saw. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static int64_t now_ns(clockid_t id)
{
	struct timespec t;

	clock_gettime(id, &t);
	return t.tv_sec * 1000000000ll + t.tv_nsec;
}

static void nap_us(long us)
{
	struct timespec t = {us / 1000000, us % 1000000 * 1000};

	while (clock_nanosleep(CLOCK_MONOTONIC, 0, &t, &t) == EINTR)
		;
}

static struct timespec wall_in_ms(int64_t ms)
{
	int64_t at = now_ns(CLOCK_REALTIME) + ms * 1000000;

	return (struct timespec){at / 1000000000, at % 1000000000};
}

/* gap COUNT US: sleeps COUNT times; the longest pause between two looks at each clock. */
static int gap(int count, int us)
{
	int64_t mono = now_ns(CLOCK_MONOTONIC), wall = now_ns(CLOCK_REALTIME), tai = now_ns(CLOCK_TAI), gap_ns = 0, jump = 0, leap = 0;

	for (int i = 0; i < count; i++) {
		int64_t m, w, t, moved;
		nap_us(us);
		m = now_ns(CLOCK_MONOTONIC);
		w = now_ns(CLOCK_REALTIME);
		t = now_ns(CLOCK_TAI);
		if (m - mono > gap_ns)
			gap_ns = m - mono;
		moved = (w - wall) - (m - mono);
		if (llabs(moved) > llabs(jump))
			jump = moved;
		if (llabs((t - tai) - (m - mono)) > llabs(leap))
			leap = (t - tai) - (m - mono);
		mono = m;
		wall = w;
		tai = t;
	}
	printf("gap %lld ms, wall jumped %lld ms, TAI %lld ms\n", (long long)(gap_ns / 1000000), (long long)(jump / 1000000),
	       (long long)(leap / 1000000));
	return 0;
}

/* drift MS: how far the wall clock came in so many ms of the steady one. */
static int drift(int ms)
{
	int64_t wall = now_ns(CLOCK_REALTIME);

	nap_us(ms * 1000l);
	printf("wall %lld ms\n", (long long)((now_ns(CLOCK_REALTIME) - wall + 500000) / 1000000));
	return 0;
}

/* calls N: so many calls; how long they took. */
static int calls(int n)
{
	int64_t began = now_ns(CLOCK_MONOTONIC);

	for (int i = 0; i < n; i++)
		getppid();
	printf("took %lld ms\n", (long long)((now_ns(CLOCK_MONOTONIC) - began) / 1000000));
	return 0;
}

/* ---- ways of waiting ---- */

static void wait_timer(clockid_t id, int flags, struct timespec at)
{
	struct sigevent ev = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1};
	struct itimerspec it = {.it_value = at};
	sigset_t set;
	timer_t t;
	int sig;

	sigemptyset(&set);
	sigaddset(&set, SIGUSR1);
	sigprocmask(SIG_BLOCK, &set, NULL);
	timer_create(id, &ev, &t);
	timer_settime(t, flags, &it, NULL);
	sigwait(&set, &sig);
}

static void wait_cond(clockid_t id, struct timespec at)
{
	pthread_mutex_t m = PTHREAD_MUTEX_INITIALIZER;
	pthread_cond_t c;
	pthread_condattr_t a;

	pthread_condattr_init(&a);
	pthread_condattr_setclock(&a, id);
	pthread_cond_init(&c, &a);
	pthread_mutex_lock(&m);
	while (pthread_cond_timedwait(&c, &m, &at) != ETIMEDOUT)
		;
}

/* Milliseconds that BOOTTIME, the wall clock and MONOTONIC have come on since they were noted. */
static const clockid_t machine_clocks[] = {CLOCK_BOOTTIME, CLOCK_REALTIME, CLOCK_MONOTONIC};

static void came_on(const char *what, const int64_t *since)
{
	printf("%s: boot %lld wall %lld mono %lld\n", what, (long long)((now_ns(machine_clocks[0]) - since[0]) / 1000000),
	       (long long)((now_ns(machine_clocks[1]) - since[1]) / 1000000),
	       (long long)((now_ns(machine_clocks[2]) - since[2]) / 1000000));
}

/* sleeper HOW MS: waits in one of many ways; how far each clock came meanwhile. */
static int sleeper(const char *how, int ms)
{
	struct timespec rel = {ms / 1000, ms % 1000 * 1000000}, at;
	int boot = !strncmp(how, "boot-", 5), abs_time = !!strstr(how, "-abs");
	clockid_t id = boot ? CLOCK_BOOTTIME : CLOCK_MONOTONIC;
	int64_t since[3], t;
	pid_t child;

	for (int i = 0; i < 3; i++)
		since[i] = now_ns(machine_clocks[i]);
	t = now_ns(id) + ms * 1000000ll;
	at = (struct timespec){t / 1000000000, t % 1000000000};
	if (strstr(how, "sleep")) {
		clock_nanosleep(id, abs_time ? TIMER_ABSTIME : 0, abs_time ? &at : &rel, NULL);
	} else if (strstr(how, "poll")) {
		poll(NULL, 0, ms);
	} else if (strstr(how, "timerfd")) {
		/* One file in two processes: put off once. */
		int fd = timerfd_create(id, 0);
		struct itimerspec it = {.it_value = abs_time ? at : rel};
		uint64_t ticks;
		timerfd_settime(fd, abs_time ? TFD_TIMER_ABSTIME : 0, &it, NULL);
		child = fork();
		if (!child)
			_exit(pause());
		if (read(fd, &ticks, sizeof ticks) != sizeof ticks)
			return 1;
		kill(child, SIGKILL);
		waitpid(child, NULL, 0);
	} else if (strstr(how, "timer")) {
		wait_timer(id, abs_time ? TIMER_ABSTIME : 0, abs_time ? at : rel);
	} else if (strstr(how, "cond")) {
		wait_cond(CLOCK_MONOTONIC, at);
	}
	came_on(how, since);
	return 0;
}

/* wait HOW MS: until a time of the wall clock; how long that was by the steady one. */
static int wait_wall(const char *how, int ms)
{
	struct timespec at = wall_in_ms(ms);
	int64_t began = now_ns(CLOCK_MONOTONIC);

	if (!strcmp(how, "sleep")) {
		clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &at, NULL);
	} else if (!strcmp(how, "cond")) {
		wait_cond(CLOCK_REALTIME, at);
	} else if (!strcmp(how, "timerfd") || !strcmp(how, "cancel")) {
		int fd = timerfd_create(CLOCK_REALTIME, 0);
		struct itimerspec it = {.it_value = at};
		uint64_t ticks;
		timerfd_settime(fd, TFD_TIMER_ABSTIME | (how[0] == 'c' ? TFD_TIMER_CANCEL_ON_SET : 0), &it, NULL);
		if (read(fd, &ticks, sizeof ticks) < 0)
			printf("%s\n", strerrorname_np(errno));
	} else if (!strcmp(how, "timer")) {
		wait_timer(CLOCK_REALTIME, TIMER_ABSTIME, at);
	}
	printf("%s waited %lld ms\n", how, (long long)((now_ns(CLOCK_MONOTONIC) - began + 500000) / 1000000));
	return 0;
}

static struct sockaddr_in local(int port)
{
	return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int bound(int type, int port)
{
	struct sockaddr_in a = local(port);
	int s = socket(AF_INET, type, 0), on = 1;

	setsockopt(s, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	if (bind(s, (struct sockaddr *)&a, sizeof a) || (type == SOCK_STREAM && listen(s, 16)))
		exit(3);
	return s;
}

/* udp-server PORT MS: what came of numbered datagrams. */
static int udp_server(int port, int ms)
{
	int s = bound(SOCK_DGRAM, port), got = 0, twice = 0, late = 0, bad = 0;
	static unsigned char seen[10000];
	int64_t until = now_ns(CLOCK_MONOTONIC) + ms * 1000000ll;
	uint32_t m[2], highest = 0;
	int lost = 0, runs = 0;

	for (;;) {
		struct pollfd p = {.fd = s, .events = POLLIN};
		int left = (int)((until - now_ns(CLOCK_MONOTONIC)) / 1000000);
		if (left <= 0 || poll(&p, 1, left) <= 0)
			break;
		if (recv(s, m, sizeof m, 0) != sizeof m)
			continue;
		if (m[1] != ~m[0] || m[0] >= sizeof seen) {
			bad++;
			continue;
		}
		got++;
		twice += seen[m[0]];
		late += m[0] < highest && !seen[m[0]];
		seen[m[0]] = 1;
		if (m[0] > highest)
			highest = m[0];
	}
	printf("got %d, twice %d, late %d, bad %d\n", got, twice, late, bad);
	/* Runs of lost ones, up to the last that came. */
	for (uint32_t i = 1; i < highest; i++) {
		lost += !seen[i];
		runs += !seen[i] && seen[i - 1];
	}
	printf("%d lost in %d runs\n", lost, runs);
	return 0;
}

static int udp_client(int port, int n)
{
	struct sockaddr_in to = local(port);
	int s = socket(AF_INET, SOCK_DGRAM, 0);

	for (uint32_t i = 1; i <= (uint32_t)n; i++) {
		uint32_t m[2] = {i, ~i};
		sendto(s, m, sizeof m, 0, (struct sockaddr *)&to, sizeof to);
		nap_us(1000);
	}
	return 0;
}

static void *echo(void *arg)
{
	int c = (int)(intptr_t)arg;
	char b[65536];
	ssize_t n;

	while ((n = read(c, b, sizeof b)) > 0)
		for (ssize_t at = 0, w; at < n && (w = write(c, b + at, (size_t)(n - at))) > 0; at += w)
			;
	close(c);
	return NULL;
}

/* server PORT: echoes, for ever. */
static int server(int port)
{
	int s = bound(SOCK_STREAM, port);

	signal(SIGPIPE, SIG_IGN);
	for (;;) {
		pthread_t t;
		int c = accept(s, NULL, NULL);
		if (c < 0 || pthread_create(&t, NULL, echo, (void *)(intptr_t)c))
			return 1;
		pthread_detach(t);
	}
}

/* early PORT: a mistake. It answers each byte before it has written its line to early.log. */
static int early(int port)
{
	int s = bound(SOCK_STREAM, port), log = open("early.log", O_WRONLY | O_CREAT | O_APPEND, 0644);
	char b;

	signal(SIGPIPE, SIG_IGN);
	for (;;) {
		int c = accept(s, NULL, NULL);
		if (c < 0)
			return 1;
		while (read(c, &b, 1) == 1)
			if (write(c, &b, 1) != 1 || write(log, "x\n", 2) != 2)
				break;
		close(c);
	}
}

/* client PORT N BYTES MS: so many messages, one every MS; the slowest answer, and every error by name. */
static int client(int port, int n, int bytes, int ms)
{
	struct sockaddr_in to = local(port);
	static char out[65536], in[65536];
	int64_t slowest = 0;
	int ok = 0, s = -1;

	signal(SIGPIPE, SIG_IGN);
	for (int i = 0; i < n; i++) {
		int64_t began = now_ns(CLOCK_MONOTONIC);
		ssize_t got = 0, r = 1;
		if (s < 0) {
			s = socket(AF_INET, SOCK_STREAM, 0);
			if (connect(s, (struct sockaddr *)&to, sizeof to)) {
				printf("connect %s\n", strerrorname_np(errno));
				close(s);
				s = -1;
				nap_us(ms * 1000l);
				continue;
			}
		}
		memset(out, i, (size_t)bytes);
		if (write(s, out, (size_t)bytes) == bytes)
			while (got < bytes && (r = read(s, in + got, (size_t)(bytes - got))) > 0)
				got += r;
		if (got == bytes && !memcmp(in, out, (size_t)bytes)) {
			ok++;
		} else {
			printf("message %d: %zd bytes, %s\n", i, got, r == 0 ? "end" : strerrorname_np(errno));
			close(s);
			s = -1;
		}
		if (now_ns(CLOCK_MONOTONIC) - began > slowest)
			slowest = now_ns(CLOCK_MONOTONIC) - began;
		nap_us(ms * 1000l);
	}
	printf("ok %d, slowest %lld ms\n", ok, (long long)(slowest / 1000000));
	return 0;
}

/* short: a pipe with 1000 bytes in it, read by 1000. */
static int short_reads(void)
{
	char b[1000] = {0};
	int p[2], times = 0;
	ssize_t n, got = 0;

	if (pipe(p) || write(p[1], b, sizeof b) != sizeof b)
		return 1;
	while (got < 1000 && (n = read(p[0], b, sizeof b)) > 0) {
		got += n;
		times++;
	}
	printf("read %zd in %d\n", got, times);
	return 0;
}

static void nothing(int sig)
{
	(void)sig;
}

/* eintr 0|1: waits in several ways for what comes after 20 ms, with a handler that has run, or not. */
static int eintr(bool quiet)
{
	struct sigaction sa = {.sa_handler = nothing};
	struct timespec t = {0, 20000000}, rem = {0};
	struct pollfd pf = {.events = POLLIN};
	int p[2];

	sigaction(SIGUSR1, &sa, NULL);
	if (!quiet)
		raise(SIGUSR1);
	if (pipe(p))
		return 1;
	pf.fd = p[0];
	if (poll(&pf, 1, 20) < 0)
		printf("poll %s\n", strerrorname_np(errno));
	if (nanosleep(&t, &rem))
		printf("nanosleep %s, %ld ms left\n", strerrorname_np(errno), rem.tv_nsec / 1000000);
	if (!fork()) {
		int bad;
		nap_us(20000);
		bad = write(p[1], "x", 1) != 1;
		nap_us(20000);
		_exit(bad);
	}
	for (char c; read(p[0], &c, 1) < 0;)
		printf("read %s\n", strerrorname_np(errno));
	while (wait(NULL) < 0 && errno == EINTR)
		printf("wait EINTR\n");
	return 0;
}

/* eagain 0|1: a reader of a pipe that does not block, edge-triggered or not. */
static int eagain(bool level)
{
	struct epoll_event ev = {.events = EPOLLIN | (level ? 0 : EPOLLET)};
	int64_t began = now_ns(CLOCK_MONOTONIC);
	int p[2], e = epoll_create1(0), not_yet = 0;
	ssize_t n;
	char c;

	if (pipe2(p, O_NONBLOCK) || epoll_ctl(e, EPOLL_CTL_ADD, p[0], &ev))
		return 1;
	for (int i = 0; i < 20; i++) {
		if (write(p[1], "x", 1) != 1)
			return 1;
		while (epoll_wait(e, &ev, 1, 1000) == 1 && (n = read(p[0], &c, 1)) < 0 && errno == EAGAIN)
			not_yet++;
		if (n != 1) {
			printf("lost\n");
			return 1;
		}
	}
	printf("EAGAIN %d times, all read in %d ms\n", not_yet, (int)((now_ns(CLOCK_MONOTONIC) - began) / 1000000));
	return 0;
}

static void *thread(void *arg)
{
	return arg;
}

/* make N: processes, threads, memory, files; how many of each could be made. */
static int make(int n)
{
	int procs = 0, threads = 0, memory = 0, files = 0, e = 0;

	for (int i = 0; i < n; i++) {
		pid_t pid = fork();
		pthread_t t;
		void *m;
		int fd;
		if (!pid)
			_exit(0);
		procs += pid > 0 && waitpid(pid, NULL, 0) == pid;
		if (!pthread_create(&t, NULL, thread, NULL)) {
			threads++;
			pthread_join(t, NULL);
		}
		m = malloc(200000 + (size_t)i * 300000); /* from both brk and mmap */
		memory += m != NULL;
		if (!m)
			e = errno;
		fd = open("/dev/null", O_RDONLY);
		files += fd >= 0;
		if (fd < 0)
			e = errno;
		close(fd);
	}
	printf("made %d processes, %d threads, %d of memory, %d files%s%s\n", procs, threads, memory, files, e ? ", " : "",
	       e ? strerrorname_np(e) : "");
	return 0;
}

static int resolve(const char *name)
{
	struct addrinfo *a;
	int rc = getaddrinfo(name, "80", NULL, &a);

	printf("%s\n", rc ? gai_strerror(rc) : "found");
	return 0;
}

/* log PATH N MS: appends lines, each made durable. */
static int log_lines(const char *path, int n, int ms)
{
	for (int i = 1; i <= n; i++) {
		int fd = open(path, O_WRONLY | O_CREAT | O_APPEND, 0666);
		dprintf(fd, "line %d\n", i);
		if (fsync(fd))
			printf("fsync %s\n", strerrorname_np(errno));
		close(fd);
		nap_us(ms * 1000l);
	}
	return 0;
}

/* turns N: two threads take turns by yielding; how often the one that counts came to it before N calls of the other. */
static volatile int stop_turns;

static void *busy(void *arg)
{
	int n = (int)(intptr_t)arg;

	for (int i = 0; i < n; i++)
		getppid();
	stop_turns = 1;
	return NULL;
}

static int turns(int n)
{
	pthread_t t;
	int mine = 0;

	pthread_create(&t, NULL, busy, (void *)(intptr_t)n);
	while (!stop_turns) {
		getpid();
		mine++;
	}
	pthread_join(t, NULL);
	printf("turns %d\n", mine);
	return 0;
}

/* crowd PORT N MS: so many connections at once to a server that accepts nobody before MS; how many are made, and when. */
static int crowd(int port, int n, int ms)
{
	struct sockaddr_in to = local(port);
	int64_t began = now_ns(CLOCK_MONOTONIC);
	struct pollfd p[64];
	int early = 0, all = 0, refused = 0;

	for (int i = 0; i < n; i++) {
		p[i] = (struct pollfd){.fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), .events = POLLOUT};
		connect(p[i].fd, (struct sockaddr *)&to, sizeof to);
	}
	while (all < n && poll(p, (nfds_t)n, 20000) > 0)
		for (int i = 0; i < n; i++) {
			int err = 0;
			socklen_t len = sizeof err;
			if (!p[i].revents)
				continue;
			getsockopt(p[i].fd, SOL_SOCKET, SO_ERROR, &err, &len);
			refused += err == ECONNREFUSED;
			early += !err && now_ns(CLOCK_MONOTONIC) - began < ms * 1000000ll;
			all++;
			p[i].fd = -1;
		}
	printf("%d early, %d in all, %d refused\n", early, all, refused);
	return 0;
}

/* late PORT MS: listens, and accepts after that. */
static int late(int port, int ms)
{
	int s = bound(SOCK_STREAM, port);

	nap_us(ms * 1000l);
	while (accept(s, NULL, NULL) >= 0)
		;
	return 1;
}

/* pump PORT MS: writes for so long without blocking, 100 bytes a ms; how often there was no room, and the longest such time. */
static int pump(int port, int ms)
{
	struct sockaddr_in to = local(port);
	int s = socket(AF_INET, SOCK_STREAM, 0), full = 0, part = 0;
	int64_t began = now_ns(CLOCK_MONOTONIC), worst = 0, sent = 0;
	char out[100] = {0};

	signal(SIGPIPE, SIG_IGN);
	if (connect(s, (struct sockaddr *)&to, sizeof to))
		return 1;
	while (now_ns(CLOCK_MONOTONIC) - began < ms * 1000000ll) {
		ssize_t n = send(s, out, sizeof out, MSG_DONTWAIT);
		if (n < 0) {
			int64_t at = now_ns(CLOCK_MONOTONIC);
			struct pollfd p = {.fd = s, .events = POLLOUT};
			full += errno == EAGAIN;
			poll(&p, 1, 10000);
			if (now_ns(CLOCK_MONOTONIC) - at > worst)
				worst = now_ns(CLOCK_MONOTONIC) - at;
			continue;
		}
		part += n < (ssize_t)sizeof out;
		sent += n;
		nap_us(1000);
	}
	printf("no room %d times, %d ms at most, %d in part, %s\n", full, (int)(worst / 1000000), part, sent ? "sent" : "nothing sent");
	return 0;
}

/* sink PORT MS: reads from one connection, and says what it read when that ends, then writes a word and closes after MS. */
static int sink(int port, int ms)
{
	int s = bound(SOCK_STREAM, port), c = accept(s, NULL, NULL), got = 0;
	char in[4096];
	ssize_t n;

	while ((n = read(c, in, sizeof in)) > 0)
		got += (int)n;
	printf("read %d bytes, then %s\n", got, n ? strerrorname_np(errno) : "end");
	n = write(c, "bye", 3);
	nap_us(ms * 1000l);
	return n != 3;
}

/* talk PORT MS: 100 bytes each 10 ms for so long; what comes back. */
static int talk(int port, int ms)
{
	struct sockaddr_in to = local(port);
	int s = socket(AF_INET, SOCK_STREAM, 0), sent = 0, i = 0;
	char out[100] = {0}, in[10] = {0};
	ssize_t n = 0;

	signal(SIGPIPE, SIG_IGN);
	if (connect(s, (struct sockaddr *)&to, sizeof to))
		return 1;
	for (; i < ms / 10 && (n = write(s, out, sizeof out)) > 0; i++) {
		sent += (int)n;
		nap_us(10000);
	}
	n = read(s, in, sizeof in - 1);
	printf("wrote %d times, read '%s'\n", i, n < 0 ? strerrorname_np(errno) : in);
	return sent < 0;
}

int main(int argc, char **argv)
{
	const char *what = argc > 1 ? argv[1] : "";
	int a = argc > 2 ? atoi(argv[2]) : 0, b = argc > 3 ? atoi(argv[3]) : 0, c = argc > 4 ? atoi(argv[4]) : 0,
	    d = argc > 5 ? atoi(argv[5]) : 0;

	setvbuf(stdout, NULL, _IOLBF, 0);
	if (!strcmp(what, "gap"))
		return gap(a, b);
	if (!strcmp(what, "drift"))
		return drift(a);
	if (!strcmp(what, "calls"))
		return calls(a);
	if (!strcmp(what, "sleeper"))
		return sleeper(argv[2], b);
	if (!strcmp(what, "wait"))
		return wait_wall(argv[2], b);
	if (!strcmp(what, "udp-server"))
		return udp_server(a, b);
	if (!strcmp(what, "udp-client"))
		return udp_client(a, b);
	if (!strcmp(what, "server"))
		return server(a);
	if (!strcmp(what, "early"))
		return early(a);
	if (!strcmp(what, "client"))
		return client(a, b, c, d);
	if (!strcmp(what, "crowd"))
		return crowd(a, b, c);
	if (!strcmp(what, "late"))
		return late(a, b);
	if (!strcmp(what, "pump"))
		return pump(a, b);
	if (!strcmp(what, "sink"))
		return sink(a, b);
	if (!strcmp(what, "talk"))
		return talk(a, b);
	if (!strcmp(what, "short"))
		return short_reads();
	if (!strcmp(what, "eintr"))
		return eintr(a);
	if (!strcmp(what, "eagain"))
		return eagain(a);
	if (!strcmp(what, "make"))
		return make(a);
	if (!strcmp(what, "resolve"))
		return resolve(argv[2]);
	if (!strcmp(what, "log"))
		return log_lines(argv[2], b, c);
	if (!strcmp(what, "turns"))
		return turns(a);
	return 2;
}
