/* Finds the instructions of an ELF file that simrun replaces: see tracer/patch/hwrand.h. */
#ifndef BINARY_HWRAND_SCAN_H
#define BINARY_HWRAND_SCAN_H

#include <stddef.h>
#include <stdint.h>

enum hwrand_kind { HW_NONE, HW_TRAPS, HW_CPUID, HW_PAUSE, HW_XSAVE, HW_XSAVEC, HW_STOPWATCH, HW_EDGE, HW_EDGES };

/* The places in one file, as offsets of their 0f (of a PAUSE, its f3), sorted; then the linker's RDTSCs, and functions. */
struct hwrand_sites {
	struct hwrand_site {
		uint64_t off;
		enum hwrand_kind kind;
	} *at;
	size_t n;
	size_t unconfirmed;
};

/* Scans an ELF file of `size` bytes. Pure. */
void hwrand_scan(const unsigned char *elf, size_t size, struct hwrand_sites *out);
void hwrand_sites_free(struct hwrand_sites *s);

#endif
