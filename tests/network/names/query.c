/* Prints the address of the node `db`, as the C library's res_query() gets it. With an argument, glibc uses TCP. */
#include <arpa/nameser.h>
#include <resolv.h>
#include <stdio.h>

int main(int argc, char **argv)
{
	unsigned char reply[512];
	int n;

	(void)argv;
	res_init();
	if (argc > 1)
		_res.options |= RES_USEVC;
	n = res_query("db", ns_c_in, ns_t_a, reply, sizeof reply);
	if (n < 4)
		return puts("failed") < 0;
	return printf("%d.%d.%d.%d\n", reply[n - 4], reply[n - 3], reply[n - 2], reply[n - 1]) < 0;
}
