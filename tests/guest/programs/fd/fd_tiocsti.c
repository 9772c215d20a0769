/* The sysctl dev.tty.legacy_tiocsti says whether TIOCSTI works without privileges. Tests read it in order to skip. */
#include "guest.h"

#include <sys/ioctl.h>

static void insert_input(void *unused)
{
	const int master = OK(posix_openpt(O_RDWR | O_NOCTTY));
	int slave;

	OK(unlockpt(master));
	OK(setsid());
	slave = OK(open(ptsname(master), O_RDWR));
	if (!geteuid())
		OK(setuid(65534));
	CHECK_ERR(ioctl(slave, TIOCSTI, "x"), EIO);
}

int main(void)
{
	static const char sysctl[] = "/proc/sys/dev/tty/legacy_tiocsti";
	char text[8] = "";

	if (!access(sysctl, R_OK))
		slurp(sysctl, text, sizeof text);
	if (native() && strcmp(text, "0\n") != 0)
		guest_skip("TIOCSTI is enabled");
	CHECK(!strcmp(text, "0\n"));
	CHECK_EXIT(child(insert_input, NULL), 0);
	return guest_ok();
}
