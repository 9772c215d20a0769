/* Listings of /tmp have what was made there; what others left there is found by its name. */
#include "guest.h"

#include <dirent.h>

static bool listed(const char *dir, const char *name)
{
	DIR *d = opendir(dir);
	bool found = false;

	CHECK(d);
	for (struct dirent *e; (e = readdir(d));)
		found |= !strcmp(e->d_name, name);
	closedir(d);
	return found;
}

int main(void)
{
	char before[PATH_MAX];

	CHECK(getcwd(before, sizeof before));
	workdir();
	CHECK(listed("/tmp", guest_dir + 5));
	CHECK(listed("/tmp", "."));
	CHECK(listed("/tmp", ".."));
	/* The way to where it was started. */
	if (!strncmp(before, "/tmp/", 5)) {
		before[5 + strcspn(before + 5, "/")] = 0;
		CHECK(listed("/tmp", before + 5));
	}
	OK(mkdir("/tmp/guest-shared-dir", 0700));
	OK(rename("/tmp/guest-shared-dir", "/tmp/guest-moved-dir"));
	CHECK(!listed("/tmp", "guest-shared-dir"));
	CHECK(listed("/tmp", "guest-moved-dir"));
	OK(rmdir("/tmp/guest-moved-dir"));
	CHECK(!listed("/tmp", "guest-moved-dir"));
	return guest_ok();
}
