#include "workload/wire/sockets.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "vclock/clock.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { CHUNK_SIZE = 64 << 10, INPUT_MAX = 4 << 20 };

/* A simulation lists all its names there. Each connection reads it, so the faults resolve and new-address apply. */
static const char hosts_path[] = "/etc/hosts";

static void forget(struct client_socket *s)
{
	buf_clear(&s->output);
	buf_clear(&s->input);
	buf_clear(&s->hosts);
	*s = (struct client_socket){.fd = -1};
}

void sockets_init(struct sockets *all, struct workload_host *host, size_t n)
{
	*all = (struct sockets){.host = host, .v = xnewn(struct client_socket, n), .n = n, .input_max = INPUT_MAX};
	for (size_t i = 0; i < n; i++)
		all->v[i].fd = -1;
}

void sockets_clear(struct sockets *all)
{
	for (size_t i = 0; i < all->n; i++)
		forget(&all->v[i]);
	free(all->v);
	buf_clear(&all->to_close);
}

static void close_later(struct sockets *all, struct client_socket *s)
{
	if (s->fd >= 0)
		buf_add(&all->to_close, &s->fd, sizeof s->fd);
	s->fd = -1;
}

void socket_close(struct sockets *all, struct client_socket *s)
{
	close_later(all, s);
	forget(s);
}

static void end_socket(struct sockets *all, struct client_socket *s, int why)
{
	close_later(all, s);
	s->end = s->step < SOCKET_CREATE ? SOCKET_UNKNOWN_HOST : why;
	s->step = SOCKET_NONE;
}

const char *socket_end_text(const struct client_socket *s)
{
	if (s->end == SOCKET_UNKNOWN_HOST)
		return "unknown host name";
	return s->end == SOCKET_EOF ? "the server closed the connection" : strerror(s->end);
}

/* ---- addresses ---- */

bool socket_is_to_localhost(const struct client_socket *s)
{
	return s->address.v4.sin_family == AF_INET && s->address.v4.sin_addr.s_addr == htonl(INADDR_LOOPBACK);
}

/* Of several addresses the first one of IPv4 wins, because more servers listen there. */
static void offer_address(struct client_socket *s, const char *text)
{
	struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(s->url.port)};
	struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = htons(s->url.port)};

	if (s->address.v4.sin_family != AF_INET && inet_pton(AF_INET, text, &v4.sin_addr) == 1)
		s->address.v4 = v4;
	else if (!s->address.v4.sin_family && inet_pton(AF_INET6, text, &v6.sin6_addr) == 1)
		s->address.v6 = v6;
	if (s->address.v4.sin_family)
		s->step = SOCKET_CREATE;
}

static void search_hosts(struct sockets *all, struct client_socket *s)
{
	buf_add(&s->hosts, "", 1);
	for (char *rest = s->hosts.data; rest;) {
		char *line = strsep(&rest, "\n"), *words;
		const char *address = strtok_r(strsep(&line, "#"), " \t", &words), *name;

		while (address && (name = strtok_r(NULL, " \t\r", &words)))
			if (!strcasecmp(name, s->url.host))
				offer_address(s, address);
	}
	buf_clear(&s->hosts);
	close_later(all, s);
	if (s->step != SOCKET_CREATE)
		end_socket(all, s, SOCKET_UNKNOWN_HOST);
}

void socket_connect(struct sockets *all, struct client_socket *s, const struct url *url)
{
	ENSURE(s->step == SOCKET_NONE && !s->end);
	s->url = *url;
	s->step = SOCKET_OPEN_HOSTS;
	offer_address(s, url->host);
	if (s->step == SOCKET_OPEN_HOSTS && all->host->resolve) {
		all->host->resolve(url->host, &s->hosts);
		search_hosts(all, s);
	}
}

/* ---- choosing syscalls ---- */

/* Returns false if the connection needs no syscall now. */
static bool work_for(struct workload_host *host, const struct client_socket *s, struct workload_syscall *call)
{
	const uint64_t fd = (uint64_t)s->fd, family = s->address.v4.sin_family;

	if (s->step == SOCKET_OPEN_HOSTS) {
		host->put(host, hosts_path, sizeof hosts_path);
		*call = (struct workload_syscall){SYS_openat, {(uint64_t)AT_FDCWD, host->memory, O_RDONLY}};
	} else if (s->step == SOCKET_CREATE) {
		*call = (struct workload_syscall){SYS_socket, {family, SOCK_STREAM | SOCK_NONBLOCK}};
	} else if (s->step == SOCKET_CONNECT) {
		const size_t n = family == AF_INET ? sizeof s->address.v4 : sizeof s->address.v6;

		host->put(host, &s->address, n);
		*call = (struct workload_syscall){SYS_connect, {fd, host->memory, n}};
	} else if (s->step == SOCKET_READ_HOSTS || (s->step == SOCKET_OPEN && s->readable)) {
		*call = (struct workload_syscall){SYS_read, {fd, host->memory, CHUNK_SIZE}};
	} else if (s->step == SOCKET_OPEN && s->writable && s->output.len) {
		const size_t n = MIN(s->output.len, (size_t)CHUNK_SIZE);

		host->put(host, s->output.data, n);
		*call = (struct workload_syscall){SYS_sendto, {fd, host->memory, n, MSG_NOSIGNAL}};
	} else {
		return false;
	}
	return true;
}

static bool choose(struct sockets *all, struct client_socket *s, const struct workload_syscall *call)
{
	all->awaits_result = true;
	all->last = call->nr;
	all->last_for = s;
	return true;
}

bool sockets_work(struct sockets *all, struct workload_syscall *next)
{
	if (all->to_close.len) {
		int fd;

		memcpy(&fd, all->to_close.data, sizeof fd);
		buf_drop(&all->to_close, sizeof fd);
		*next = (struct workload_syscall){SYS_close, {(uint64_t)fd}};
		return choose(all, NULL, next);
	}
	for (size_t i = 0; i < all->n; i++)
		if (work_for(all->host, &all->v[i], next))
			return choose(all, &all->v[i], next);
	return false;
}

/* Idle connections are polled too. Otherwise each restart of a server would make the next write unknown. */
void sockets_wait(struct sockets *all, int64_t ns, struct workload_syscall *next)
{
	struct timespec timeout = {ns / NS_PER_S, ns % NS_PER_S};
	const uint64_t memory = all->host->memory;
	struct buf block = {0};

	for (size_t i = 0; i < all->n; i++) {
		const struct pollfd entry = {all->v[i].fd, all->v[i].writable ? POLLIN : POLLIN | POLLOUT, 0};

		buf_add(&block, &entry, sizeof entry);
		if (all->v[i].end && all->v[i].output.len) /* socket_connect() has failed without a syscall */
			timeout = (struct timespec){0};
		if (all->v[i].is_due)
			timeout = (struct timespec){0};
	}
	*next = (struct workload_syscall){SYS_ppoll, {memory, all->n, memory + block.len}};
	buf_add(&block, &timeout, sizeof timeout);
	all->host->put(all->host, block.data, block.len);
	buf_clear(&block);
	choose(all, NULL, next);
}

/* ---- results ---- */

/* read() reports the errors, also that of connect(). */
static void after_wait(struct sockets *all)
{
	struct pollfd *entry = xnewn(struct pollfd, all->n);

	all->host->get(all->host, entry, all->n * sizeof *entry);
	for (size_t i = 0; i < all->n; i++) {
		all->v[i].readable = entry[i].revents & ~POLLOUT;
		all->v[i].writable |= (entry[i].revents & POLLOUT) != 0;
	}
	free(entry);
}

static void after_read(struct sockets *all, struct client_socket *s, size_t n)
{
	struct buf *to = s->step == SOCKET_READ_HOSTS ? &s->hosts : &s->input;

	s->readable = false;
	if (!n && s->step == SOCKET_READ_HOSTS) {
		search_hosts(all, s);
	} else if (!n || to->len + n > all->input_max) {
		end_socket(all, s, n ? EMSGSIZE : SOCKET_EOF);
	} else {
		all->host->get(all->host, buf_reserve(to, n), n);
		to->len += n;
		to->data[to->len] = 0;
	}
}

void sockets_result(struct sockets *all, int64_t result)
{
	struct client_socket *s = all->last_for;

	all->awaits_result = false;
	if (all->last == SYS_ppoll && result > 0)
		after_wait(all);
	if (!s || result == -EINTR)
		return;
	if (result == -EAGAIN && s->step == SOCKET_OPEN) {
		s->readable = s->writable = false;
	} else if (all->last == SYS_connect && (!result || result == -EINPROGRESS)) {
		s->step = SOCKET_OPEN;
	} else if (result < 0) {
		end_socket(all, s, (int)-result);
	} else if (all->last == SYS_read) {
		after_read(all, s, (size_t)result);
	} else if (all->last == SYS_sendto) {
		buf_drop(&s->output, (size_t)result);
	} else {
		s->fd = (int)result;
		s->step = all->last == SYS_socket ? SOCKET_CONNECT : SOCKET_READ_HOSTS;
	}
}
