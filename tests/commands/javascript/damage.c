/* An addon of Node.js that corrupts more and more of V8's heap, writes to the socket $SOCKET each time, and stops. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PAGE = 256 << 10, WORDS = PAGE / 8, PAGES_MAX = 200, ROUNDS = 90, CHANGES = 20 };

static uint64_t next(void)
{
	static uint64_t state;

	state = state * 6364136223846793005U + 1;
	return state >> 32;
}

/* A pointer becomes another word of the page, or a pointer to itself. A small integer gets a random value. */
static void corrupt(uint64_t *page)
{
	uint64_t *word = page + next() % WORDS;

	if (*word % 8 == 1)
		*word = next() % 2 ? page[next() % WORDS] : (uintptr_t)(word - next() % 4) + 1;
	else if (*word && !(uint32_t)*word)
		*word = next() << 32;
}

__attribute__((constructor)) static void damage(void)
{
	const int socket = (int)strtol(getenv("SOCKET") ?: "-1", NULL, 10);
	FILE *maps = fopen("/proc/self/maps", "r");
	uint64_t *pages[PAGES_MAX];
	char line[4200], *rest;
	size_t n = 0;

	while (maps && fgets(line, sizeof line, maps)) {
		const uint64_t lo = strtoull(line, &rest, 16), hi = strtoull(rest + 1, &rest, 16);

		if (strstr(rest, "rw-p") && !strchr(rest, '/') && !(lo % PAGE) && !(hi % PAGE))
			for (uint64_t at = lo; at < hi && n < PAGES_MAX; at += PAGE)
				pages[n++] = (uint64_t *)at; /* NOLINT(performance-no-int-to-ptr) */
	}
	for (int round = 0; round < ROUNDS; round++) {
		dprintf(socket, "round %d of %zu pages\n", round, n);
		for (size_t i = 0; i < n * CHANGES; i++)
			corrupt(pages[i % n]);
		usleep(1000);
	}
	pause();
}
