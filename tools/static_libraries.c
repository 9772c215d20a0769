/*
 * Only in the program of the binary archive. Debian 12's shared Expat and libarchive need arc4random_buf() of
 * glibc 2.36, so that program has their static versions, and its own function.
 */
#include "base/mem.h"
#include "image/libarchive.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's names are reserved */
void arc4random_buf(void *to, size_t n)
{
	for (size_t done = 0; done < n;) {
		const ssize_t got = getrandom((char *)to + done, n - done, 0);

		ENSURE(got >= 0 || errno == EINTR);
		done += (size_t)MAX(got, 0);
	}
}

__attribute__((constructor)) static void link_libarchive(void)
{
#define X(name) libarchive.name = archive_##name;
	LIBARCHIVE_FUNCTIONS(X)
#undef X
}
