/*
 * The hooks for CPython, as an image without relocations. The supervisor copies it into a process that starts its
 * second thread (tracer/hooks/cpython.c). A stored run has its own image, so this layout may only grow.
 */
#ifndef TRACER_GUEST_CPYTHON_IMAGE_H
#define TRACER_GUEST_CPYTHON_IMAGE_H

#include <stdint.h>

/* Far from where the kernel puts mappings, so that the image moves none of them. */
#define CPYTHON_IMAGE_ADDRESS UINT64_C(0x7a5353000000)

/* The start of the image. Offsets count from here. */
struct cpython_image {
	uint32_t size;           /* with the variables that follow the image's bytes */
	uint32_t entry;          /* it preserves the registers, and pops its return address and the red zone */
	uint32_t names;          /* of the interpreter's functions that it calls; an empty one ends them */
	uint32_t imports;        /* the supervisor stores their addresses there */
	uint32_t trace_function; /* set by the supervisor: offsetof(PyThreadState, c_tracefunc) */
};

extern const unsigned char cpython_image_start[], cpython_image_end[];

#endif
