#include "store/rundir/claim.h"

#include "run/config/paths.h"
#include "base/mix.h"

#include <fcntl.h>

/* A directory can only have read locks, so it takes one, and then asks whether there is a second. */
bool claim_number(int dir, off_t number)
{
	struct flock own = {.l_type = F_RDLCK, .l_start = number, .l_len = 1}, other = own;

	other.l_type = F_WRLCK;
	if (fcntl(dir, F_OFD_SETLK, &own) < 0 || fcntl(dir, F_OFD_GETLK, &other) < 0 || other.l_type == F_UNLCK)
		return true;
	own.l_type = F_UNLCK;
	fcntl(dir, F_OFD_SETLK, &own);
	return false;
}

bool claim_run_directory(const char *path)
{
	static int parent = -1;

	if (parent < 0 && !make_directories(RUNDIR_PARENT))
		parent = open(RUNDIR_PARENT, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return claim_number(parent, (off_t)(mix_text(0, path) >> 2)); /* an offset must be positive */
}
