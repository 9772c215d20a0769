#include "run/branch.h"

#include "base/io.h"
#include "base/mem.h"
#include "run/config_table.h"
#include "run/debug_link.h"
#include "run/files_request.h"
#include "run/run.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <xxhash.h>

/* ---- messages ---- */

union control {
	struct cmsghdr header;
	char bytes[CMSG_SPACE(BRANCH_FDS * sizeof(int))];
};

int branch_send(int socket, const void *message, size_t size, const int *fds, unsigned nfds)
{
	uint32_t present = 0;
	struct iovec parts[] = {{&present, sizeof present}, {(void *)message, size}};
	struct msghdr m = {.msg_iov = parts, .msg_iovlen = 2};
	union control control;
	size_t used = 0;

	memset(&control, 0, sizeof control);
	for (unsigned i = 0; i < nfds; i++)
		if (fds[i] >= 0) {
			present |= 1u << i;
			memcpy(control.bytes + CMSG_LEN(used), &fds[i], sizeof(int));
			used += sizeof(int);
		}
	if (used) {
		control.header.cmsg_len = CMSG_LEN(used);
		control.header.cmsg_level = SOL_SOCKET;
		control.header.cmsg_type = SCM_RIGHTS;
		m.msg_control = control.bytes;
		m.msg_controllen = CMSG_SPACE(used);
	}
	return TEMP_FAILURE_RETRY(sendmsg(socket, &m, MSG_NOSIGNAL)) < 0 ? -1 : 0;
}

bool branch_receive(int socket, void *message, size_t size, int *fds, unsigned nfds, int flags)
{
	uint32_t present = 0;
	struct iovec parts[] = {{&present, sizeof present}, {message, size}};
	union control control;
	struct msghdr m = {
		.msg_iov = parts, .msg_iovlen = 2, .msg_control = &control, .msg_controllen = sizeof control};
	const ssize_t n = TEMP_FAILURE_RETRY(recvmsg(socket, &m, flags | MSG_CMSG_CLOEXEC));
	bool whole = n == (ssize_t)(sizeof present + size);
	size_t used = 0;

	for (unsigned i = 0; i < nfds; i++) {
		fds[i] = -1;
		if (n <= 0 || !(present & 1u << i))
			continue;
		if (m.msg_controllen && CMSG_LEN(used) < control.header.cmsg_len)
			memcpy(&fds[i], control.bytes + CMSG_LEN(used), sizeof(int));
		used += sizeof(int);
		whole &= fds[i] >= 0;
	}
	for (unsigned i = 0; !whole && i < nfds; i++)
		if (fds[i] >= 0)
			close(fds[i]);
	return whole;
}

void branch_fds(const struct run_config *cfg, int result_fd, int fds[BRANCH_FDS])
{
	fds[BRANCH_FD_RESULT] = result_fd;
	fds[BRANCH_FD_OPTIONS] = -1;
	fds[BRANCH_FD_TRACE] = cfg->trace_fd;
	fds[BRANCH_FD_OUTPUT] = cfg->output_fd;
	fds[BRANCH_FD_ARCHIVE] = cfg->files ? cfg->files->archive : -1;
	fds[BRANCH_FD_DEBUG] = cfg->debug ? cfg->debug->fd : -1;
}

/* ---- the key ---- */

static uint64_t mix(uint64_t key, const void *bytes, size_t size)
{
	return XXH3_64bits_withSeed(bytes, size, key);
}

static uint64_t mix_strings(uint64_t key, const char *const *list)
{
	for (; list && *list; list++)
		key = mix(key, *list, strlen(*list) + 1);
	return key + 1;
}

static uint64_t mix_files(uint64_t key, const struct files_request *files)
{
	if (!files)
		return key;
	const uint64_t words[] = {files->when_passing, files->copy_args, files->notice_args,
				  (uintptr_t)files->exec.command, files->test_reports};

	key = mix_strings(key, files->patterns ? (const char *const *)files->patterns->v : NULL);
	return mix(key, words, sizeof words);
}

/* Searches give each run its own copy of such an input, and a later one may get the address of an earlier one. */
static uint64_t mix_row(uint64_t key, const struct run_config *cfg, const char *name)
{
	json_t *value = config_row_find(name)->write(cfg);
	char *text = value ? json_dumps(value, JSON_COMPACT) : NULL;

	key = text ? mix(key, text, strlen(text)) : key + 1;
	free(text);
	json_decref(value);
	return key;
}

static const char *obstacle(const struct run_config *cfg)
{
	if (cfg->pcap)
		return "a run with -pcap takes no snapshots";
	if (cfg->inventory_of || (cfg->gdb && !cfg->debug))
		return "the process runs no guests";
	return NULL;
}

/* It hashes the struct's bytes, so that an option which is unknown here separates families too. */
uint64_t family_key(const struct run_config *cfg, const char **why)
{
	struct run_config fixed;
	int fds[BRANCH_FDS];
	uint64_t key = 0;

	if (why)
		*why = obstacle(cfg);
	if (obstacle(cfg))
		return 0;
	branch_fds(cfg, -1, fds);
	for (unsigned i = 0; i < BRANCH_FDS; i++)
		key = key << 1 | (fds[i] >= 0);
	key = mix_strings(mix_strings(key, (const char *const *)cfg->argv), cfg->env);
	key = mix_files(mix_strings(key, cfg->hidden), cfg->unjudged ? NULL : cfg->files);
	for (size_t i = 0; cfg->sites && i < cfg->sites->n; i++)
		key = mix(key, &cfg->sites->v[i], offsetof(struct site, generated) + 1);
	key = mix_row(mix_row(mix_row(key, cfg, "scenario"), cfg, "durable"), cfg, "no_switch");
	key = mix_row(key, cfg, "draws");
	memcpy(&fixed, cfg, sizeof fixed);
	fixed.sched = sched_policy_for(cfg->sched, cfg->seed); /* as in run.json */
	config_clear_branch_members(&fixed);
	/* The key has the contents of these, or only whether they exist. */
	fixed.argv = NULL;
	fixed.env = fixed.env_options = fixed.hidden = NULL;
	fixed.files = NULL;
	fixed.sites = NULL;
	fixed.scenario = NULL;
	fixed.durable = fixed.no_switch = fixed.draws = NULL;
	fixed.debug = NULL;
	fixed.trace_fd = fixed.output_fd = 0;
	/* A branch gets the first two in struct branch_request, and keeps the others from the first run. */
	fixed.store_profile = NULL;
	fixed.snapshot_points = NULL;
	fixed.family = NULL;
	fixed.shows_early_deaths = fixed.covers_lines = fixed.records_control = fixed.stops_at_workload = false;
	fixed.since = (struct timespec){0};
	return mix(key, &fixed, sizeof fixed) | 1;
}

/* ---- in the command ---- */

int family_open(struct family *f, uint64_t max_bytes, struct err *e)
{
	int ends[2];

	*f = (struct family){.channel = -1, .run_channel = -1, .result_fd = -1, .max_bytes = max_bytes};
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return err_set(e, errno, "cannot create a socket for snapshots");
	f->channel = ends[0];
	f->run_channel = ends[1];
	return 0;
}

/* Later forks of the command have copies of its sockets, so closing one would not end it. */
static void hang_up(int *socket)
{
	if (*socket < 0)
		return;
	shutdown(*socket, SHUT_RDWR);
	close(*socket);
	*socket = -1;
}

void family_forked(struct family *f)
{
	if (f->run_channel >= 0)
		close(f->run_channel);
	f->run_channel = -1;
}

bool family_next_snapshot(const struct family *f, struct snapshot *out)
{
	int socket;

	if (!branch_receive(f->channel, out, sizeof *out, &socket, 1, MSG_DONTWAIT))
		return false;
	out->socket = socket;
	return true;
}

void family_close(struct family *f)
{
	family_forked(f);
	hang_up(&f->channel);
}

static int options_file(const struct run_config *cfg)
{
	json_t *j = config_branch_json(cfg);
	char *text = json_dumps(j, JSON_COMPACT);
	int fd = text ? memfd_create("options", MFD_CLOEXEC) : -1;

	if (fd >= 0 && write_fully(fd, text, strlen(text)) < 0) {
		close(fd);
		fd = -1;
	}
	free(text);
	json_decref(j);
	return fd;
}

enum branch_answer branch_start(const struct snapshot *from, const struct run_config *cfg, int result_fd)
{
	struct branch_request request = {.has_store_profile = cfg->store_profile != NULL,
					 .has_faults = cfg->faults != NULL,
					 .files_max_bytes = cfg->files ? cfg->files->max_bytes : 0};
	enum branch_answer answer;
	int fds[BRANCH_FDS];
	bool answered;

	if (cfg->snapshot_points)
		request.points = *cfg->snapshot_points;
	if (cfg->store_profile)
		request.store_profile = *cfg->store_profile;
	branch_fds(cfg, result_fd, fds);
	fds[BRANCH_FD_OPTIONS] = options_file(cfg);
	if (fds[BRANCH_FD_OPTIONS] < 0)
		return BRANCH_GONE;
	answered = !branch_send(from->socket, &request, sizeof request, fds, BRANCH_FDS) &&
		   branch_receive(from->socket, &answer, sizeof answer, NULL, 0, 0);
	close(fds[BRANCH_FD_OPTIONS]);
	return answered ? answer : BRANCH_GONE;
}

void snapshot_drop(struct snapshot *s)
{
	hang_up(&s->socket);
}

/* ---- in the first run's process ---- */

void family_enter(struct family *f, int result_fd)
{
	close(f->channel);
	f->channel = -1;
	f->result_fd = result_fd;
}

/* A pid namespace cannot end while one of its processes is unreaped, and the first run is the parent of most. */
void family_serve(const struct family *f)
{
	struct pollfd polled[2] = {{.fd = f->run_channel, .events = POLLIN}, {.events = POLLIN}};
	struct signalfd_siginfo info;
	sigset_t child;

	if (f->init_pid <= 0)
		return;
	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, NULL);
	polled[1].fd = signalfd(-1, &child, SFD_CLOEXEC | SFD_NONBLOCK);
	while (polled[1].fd >= 0 && !polled[0].revents) {
		pid_t pid;

		while ((pid = waitpid(-1, NULL, __WALL | WNOHANG)) > 0)
			if (pid == f->init_pid)
				return;
		if (poll(polled, 2, -1) > 0)
			while (read(polled[1].fd, &info, sizeof info) > 0)
				continue;
	}
	if (f->init_pid ==
	    getpid()) /* the plain sandbox: the others end with this process, and the command reaps them */
		return;
	kill(f->init_pid, SIGKILL);
	while (waitpid(-1, NULL, __WALL) > 0 || errno == EINTR)
		continue;
}
