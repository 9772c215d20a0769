#include "tracer/limits/memory_use.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/sim.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { REPORT_BYTES = 8192 };

struct use {
	uint64_t private, shared;
};

static bool read_report(const struct sim *s, const char *process, const char *file, char text[REPORT_BYTES])
{
	char path[64];
	ssize_t n;
	int fd;

	snprintf(path, sizeof path, "%s/%s", process, file);
	fd = proc_file_open(s->host_proc, path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	n = read(fd, text, REPORT_BYTES - 1);
	close(fd);
	text[MAX(n, (ssize_t)0)] = 0;
	return n > 0;
}

/* The value of a line such as "RssAnon:   1024 kB", in bytes. */
static uint64_t field(const char *text, const char *name)
{
	const char *at = strstr(text, name);

	return at ? strtoull(at + strlen(name), NULL, 10) * 1024 : 0;
}

static struct use use_of(const struct sim *s, const char *process, enum memory_measure measure)
{
	char text[REPORT_BYTES];
	struct use use = {0};
	uint64_t page_tables;

	if (!read_report(s, process, "status", text))
		return use;
	page_tables = field(text, "\nVmPTE:");
	use.private = page_tables + field(text, "\nRssAnon:") + field(text, "\nVmSwap:");
	use.shared = field(text, "\nRssShmem:");
	if (measure == MEMORY_PROPORTIONAL && read_report(s, process, "smaps_rollup", text)) {
		use.private = page_tables + field(text, "\nPss_Anon:") + field(text, "\nSwapPss:");
		use.shared = field(text, "\nPss_Shmem:");
	}
	return use;
}

uint64_t memory_private(const struct sim *s, int host_pid)
{
	char process[16];

	snprintf(process, sizeof process, "%d", host_pid);
	return use_of(s, process, MEMORY_UPPER_BOUND).private;
}

static bool read_counters(const struct sim *s, const char *process, struct memory_counters *out)
{
	char text[REPORT_BYTES];

	if (!read_report(s, process, "status", text) || !strstr(text, "\nVmSwap:"))
		return false;
	*out = (struct memory_counters){field(text, "\nRssAnon:"), field(text, "\nRssFile:"), field(text, "\nVmSwap:")};
	return true;
}

/*
 * Returns whether each page that the supervisor writes shows in its counter at once. Recent kernels add up the counters
 * of all CPUs (get_mm_counter_sum() in include/linux/mm.h). Older ones show changes only in batches of 32 pages or
 * more.
 */
static bool probe_counters(const struct sim *s)
{
	const size_t size = 4 * ARCH_PAGE;
	char *pages = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	struct memory_counters before, after;
	bool exact;

	if (pages == MAP_FAILED)
		return false;
	exact = read_counters(s, "self", &before); /* the first read may itself touch new pages */
	for (size_t at = 0; exact && at < size; at += ARCH_PAGE) {
		exact = read_counters(s, "self", &before);
		((volatile char *)pages)[at] = 1;
		exact = exact && read_counters(s, "self", &after) && after.anonymous == before.anonymous + ARCH_PAGE;
	}
	munmap(pages, size);
	return exact;
}

bool memory_exact_counters(const struct sim *s, int host_pid, struct memory_counters *out)
{
	static enum { UNTESTED, EXACT, APPROXIMATE } counters;
	char process[16];

	if (counters == UNTESTED)
		counters = probe_counters(s) ? EXACT : APPROXIMATE;
	snprintf(process, sizeof process, "%d", host_pid);
	return counters == EXACT && read_counters(s, process, out);
}

/* The supervisor holds each memfd and System V segment of the guests, whether or not anything maps it. */
static uint64_t memfd_bytes(const struct sim *s)
{
	static const char prefix[] = "/memfd:";
	int fd = proc_file_open(s->host_proc, "self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *dir = fd < 0 ? NULL : fdopendir(fd);
	struct map seen = {0};
	uint64_t bytes = 0;

	if (!dir)
		return 0;
	for (const struct dirent *entry; (entry = readdir(dir));) {
		char link[sizeof prefix] = "";
		struct stat st;

		if (readlinkat(fd, entry->d_name, link, sizeof link - 1) < 0 || strcmp(link, prefix) != 0 ||
		    fstatat(fd, entry->d_name, &st, 0) < 0 || map_get(&seen, st.st_ino))
			continue;
		map_put(&seen, st.st_ino, dir);
		bytes += (uint64_t)st.st_blocks * 512;
	}
	closedir(dir);
	map_clear(&seen);
	return bytes;
}

uint64_t memory_use(struct sim *s, enum memory_measure measure, uint64_t *by_node)
{
	struct use all = {.private = use_of(s, "self", MEMORY_UPPER_BOUND).private};
	struct map seen = {0}; /* address spaces: threads and vfork children share one */
	uint64_t unmapped = memfd_bytes(s);

	memset(by_node, 0, s->nnodes * sizeof *by_node);
	map_each(&s->tasks, i) {
		struct task *t = s->tasks.vals[i];
		const struct proc *p = t->thread->proc;
		char tid[16];
		struct use use;

		if (t->exited || !p->mm || map_get(&seen, (uintptr_t)p->mm))
			continue;
		map_put(&seen, (uintptr_t)p->mm, t);
		snprintf(tid, sizeof tid, "%d", t->tid);
		use = use_of(s, tid, measure);
		all.private += use.private;
		all.shared += use.shared;
		by_node[sim_node_of(s, p)->index] += use.private + use.shared;
	}
	map_clear(&seen);
	/* A mapped memfd is in both figures. What no process maps is put down to the running one. */
	if (unmapped > all.shared && s->current)
		by_node[sim_node_of(s, s->current->thread->proc)->index] += unmapped - all.shared;
	return all.private + MAX(all.shared, unmapped);
}
