/* Counts edges itself, as sanitizers' users do: appends the number of each that was passed to the file $EDGES, and how many
 * there are to $EDGES.known. */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

static unsigned char passed[1000];
static uint32_t known;

void __sanitizer_cov_trace_pc_guard_init(uint32_t *start, uint32_t *stop)
{
	while (start < stop && !*start)
		*start++ = ++known;
}

void __sanitizer_cov_trace_pc_guard(uint32_t *guard)
{
	passed[*guard] = 1;
}

__attribute__((destructor)) static void tell(void)
{
	const char *path = getenv("EDGES");
	char name[200];
	FILE *f;

	if (!path || !(f = fopen(path, "a")))
		return;
	for (uint32_t i = 1; i <= known; i++)
		if (passed[i])
			fprintf(f, "%u\n", i);
	fclose(f);
	snprintf(name, sizeof name, "%s.known", path);
	if ((f = fopen(name, "w"))) {
		fprintf(f, "%u\n", known);
		fclose(f);
	}
}
