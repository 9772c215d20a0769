/* A program that existed before the run cannot be opened for writing while any process executes it: ETXTBSY. */
#include "guest.h"

int main(int argc, char **argv)
{
	struct stat st;

	CHECK_ERR(open(argv[0], O_WRONLY), ETXTBSY);
	CHECK_ERR(open(argv[0], O_RDWR | O_TRUNC), ETXTBSY);
	CHECK_ERR(open("/proc/self/exe", O_WRONLY), ETXTBSY);
	CHECK_ERR(truncate(argv[0], 0), ETXTBSY);
	OK(stat(argv[0], &st));
	CHECK(st.st_size > 0);
	return guest_ok();
}
