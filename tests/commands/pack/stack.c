/* Prints the address of argv and the auxiliary vector. Fails if /proc/self/auxv differs from the vector on the stack.
 */
#include <elf.h>
#include <stdio.h>
#include <string.h>

int main(int argc, char **argv, char **envp)
{
	Elf64_auxv_t shown[128];
	const Elf64_auxv_t *auxv;
	FILE *f = fopen("/proc/self/auxv", "re");
	size_t in_proc, n = 0;

	if (!f)
		return 2;
	in_proc = fread(shown, sizeof *shown, sizeof shown / sizeof *shown, f);
	fclose(f);
	while (*envp)
		envp++;
	auxv = (const Elf64_auxv_t *)(envp + 1);
	printf("argv %lu\nlast argument %s\n", (unsigned long)argv, argv[argc - 1]);
	for (; auxv[n].a_type != AT_NULL; n++)
		printf("entry %lu %lu\n", auxv[n].a_type, auxv[n].a_un.a_val);
	if (in_proc != n + 1 || memcmp(shown, auxv, in_proc * sizeof *shown) != 0)
		return 1;
	puts("/proc agrees");
	return 0;
}
