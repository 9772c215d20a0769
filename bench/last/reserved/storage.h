/* The durable state of one member: a slot for each key. */
#ifndef STORAGE_H
#define STORAGE_H

#include <stdint.h>

enum { MEMBERS = 3, KEYS = 64 };

/* The replicated content of a key. */
struct content {
	int64_t value;
	uint32_t present;
	uint32_t last_change[MEMBERS]; /* the id of each member's last change, by which it recognises a retry */
};

/* The state of a Paxos acceptor for one key. */
struct slot {
	uint32_t promised, accepted; /* ballots; 0 means none */
	struct content content;
};

/* Recovers the state from the directory, which it creates if necessary and makes the current one. Exits on failure. */
void storage_open(const char *directory);

/* Returns the current slot of a key. */
struct slot storage_get(uint32_t key);

/* Replaces the slot of a key, and returns when the change is durable. It waits as long as the disk fails. */
void storage_put(uint32_t key, struct slot slot);

/* Prints the text with the description of errno, and exits. */
_Noreturn void die(const char *what);

#endif
