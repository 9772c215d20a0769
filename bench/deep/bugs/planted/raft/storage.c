#include "storage.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../common/system.h"
#include "simrun.h"

enum { SEGMENT_ENTRIES = 8 };

struct vote_record {
	uint32_t checksum, term, vote;
};

struct commit_record {
	uint32_t checksum, index;
};

/* Its file is named after its first index. */
struct segment {
	uint32_t first, count;
	int fd;
	size_t skipped; /* the bytes of torn tails that precede its next entry; only a planted bug leaves any */
};

struct storage storage;
static struct segment segments[FILES_MAX];
static int segment_count;
static int commit_fd;

/* Each removal is made durable before the next, so that a power loss leaves no hole in the log. */
static void remove_segment(int i)
{
	close(segments[i].fd);
	file_remove(file_name("log", segments[i].first));
	directory_sync();
	segment_count--;
	memmove(&segments[i], &segments[i + 1], (segment_count - i) * sizeof *segments);
}

static void remove_segments_from(int i)
{
	while (segment_count > i)
		remove_segment(segment_count - 1);
}

static void start_log_after_snapshot(void)
{
	storage.first = storage.snapshot.index + 1;
	storage.last = storage.snapshot.index;
}

/* Returns false if the segment has a torn tail, which it cuts off. */
static bool load_segment(struct segment *segment)
{
	struct entry entries[SEGMENT_ENTRIES];
	size_t size = file_read(segment->fd, entries, sizeof entries, 0);
	bool whole;

	for (; segment->count < size / sizeof *entries; segment->count++) {
		const struct entry *entry = &entries[segment->count];

		if (!record_intact(entry, sizeof *entry) || entry->index != storage.last + 1)
			break;
		storage.entries[++storage.last] = *entry;
	}
	whole = size == segment->count * sizeof *entries;
	/* The bug: new entries follow the torn one, and the next recovery ends the log before them. */
	if (!whole && planted("raft-kept-torn-entry")) {
		segment->skipped = size - segment->count * sizeof *entries;
	} else if (!whole) {
		log_line("cutting off a torn log after index %u", storage.last);
		file_truncate(segment->fd, segment->count * sizeof *entries);
	}
	file_sync(segment->fd);
	return whole;
}

static void load_log(void)
{
	uint32_t numbers[FILES_MAX];

	segment_count = directory_list("log", numbers);
	for (int i = 0; i < segment_count; i++)
		segments[i] = (struct segment){numbers[i], 0, file_open(file_name("log", numbers[i]), 0), 0};
	storage.first = segment_count ? numbers[0] : storage.snapshot.index + 1;
	storage.last = storage.first - 1;
	for (int i = 0; i < segment_count; i++)
		if (!load_segment(&segments[i]))
			remove_segments_from(i + 1);
}

/* Completes a storage_install() that was interrupted. */
static void reconcile_log_with_snapshot(void)
{
	uint32_t index = storage.snapshot.index;
	bool behind = storage.last < index;

	if (!behind && (storage.first > index || storage.entries[index].term == storage.snapshot.term))
		return;
	/* The bug: the old segments stay, so new entries follow a gap, at which the next recovery ends the log. */
	if (!(behind && planted("raft-snapshot-gap")))
		remove_segments_from(0);
	start_log_after_snapshot();
}

void storage_recover(void)
{
	struct vote_record vote = {0};
	struct commit_record commit;

	file_load("vote", &vote, sizeof vote);
	storage.term = vote.term;
	storage.vote = vote.vote;
	file_load("snapshot", &storage.snapshot, sizeof storage.snapshot);
	load_log();
	reconcile_log_with_snapshot();
	storage.commit = storage.snapshot.index;
	commit_fd = file_open("commit", O_CREAT);
	if (getenv("WHOLE_LOG")) /* the leader tells it the commit index, and repairs a log that is too short */
		return;
	if (file_read(commit_fd, &commit, sizeof commit, 0) == sizeof commit && record_intact(&commit, sizeof commit))
		storage.commit = MAX(storage.commit, commit.index);
	SIMRUN_ASSERT(storage.commit <= storage.last, "the log ends at %u, before the commit index %u", storage.last,
		      storage.commit);
}

void storage_set_vote(uint32_t term, uint32_t vote)
{
	struct vote_record record = {0, term, vote};

	file_replace("vote", &record, sizeof record);
	storage.term = term;
	storage.vote = vote;
}

void storage_set_commit(uint32_t index)
{
	struct commit_record record = {0, index};

	record_seal(&record, sizeof record);
	file_write(commit_fd, &record, sizeof record, 0);
	storage.commit = index;
}

uint32_t storage_term_at(uint32_t index)
{
	if (index == storage.snapshot.index)
		return storage.snapshot.term;
	return index >= storage.first && index <= storage.last ? storage.entries[index].term : 0;
}

static struct segment *segment_with_room(void)
{
	uint32_t first = storage.last + 1;

	if (!segment_count || segments[segment_count - 1].count == SEGMENT_ENTRIES) {
		SIMRUN_ASSERT(segment_count < FILES_MAX, "too many segments");
		segments[segment_count++] = (struct segment){first, 0, file_open(file_name("log", first), O_CREAT), 0};
		directory_sync();
	}
	return &segments[segment_count - 1];
}

void storage_append(const struct entry *entries, uint32_t count)
{
	SIMRUN_ASSERT(storage.last + count < ENTRIES_MAX, "the log is full");
	while (count) {
		struct segment *segment = segment_with_room();
		struct entry *stored = &storage.entries[storage.last + 1];
		uint32_t n = MIN(count, SEGMENT_ENTRIES - segment->count);

		for (uint32_t i = 0; i < n; i++) {
			stored[i] = entries[i];
			record_seal(&stored[i], sizeof *stored);
		}
		file_write(segment->fd, stored, n * sizeof *stored, segment->skipped + segment->count * sizeof *stored);
		file_sync(segment->fd);
		segment->count += n;
		storage.last += n;
		entries += n;
		count -= n;
	}
}

void storage_truncate(uint32_t index)
{
	while (storage.last >= index) {
		struct segment *segment = &segments[segment_count - 1];
		uint32_t n = MIN(segment->count, storage.last - index + 1);

		segment->count -= n;
		storage.last -= n;
		if (segment->count) {
			file_truncate(segment->fd, segment->skipped + segment->count * sizeof(struct entry));
			file_sync(segment->fd);
		} else {
			remove_segment(segment_count - 1);
		}
	}
}

void storage_compact(struct snapshot snapshot)
{
	file_replace("snapshot", &snapshot, sizeof snapshot);
	storage.snapshot = snapshot;
	while (segment_count > 1 && segments[1].first < snapshot.index) {
		remove_segment(0);
		storage.first = MAX(storage.first, segments[0].first);
	}
}

void storage_install(struct snapshot snapshot)
{
	file_replace("snapshot", &snapshot, sizeof snapshot);
	storage.snapshot = snapshot;
	storage.commit = snapshot.index;
	remove_segments_from(0);
	start_log_after_snapshot();
}
