/* What simrun doctor tests on an architecture whose port is experimental. */
#ifndef ARCH_SOURCES_H
#define ARCH_SOURCES_H

enum { SOURCES_MAX = 4 };

/* The processor's sources of nondeterminism. */
struct arch_sources {
	const char *caveat; /* NULL: the port is not experimental, and has no such program */
	struct {
		const char *name, *text;
	} v[SOURCES_MAX];
	/*
	 * A static program that prints a line with a word for each source, and exits with 1. The word is '=' and the
	 * value that it has read. It begins with '!' instead if the program can tell that the value is the host's.
	 */
	const unsigned char *program, *program_end;
	const char *argument;
};

struct arch_sources arch_sources(void);

#endif
