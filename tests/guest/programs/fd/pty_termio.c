/* The old and the rare requests to a terminal: struct termio, the soft carrier, locked attributes, the device. */
#include "guest.h"

#include <asm/termbits.h>
#include <sys/ioctl.h>

int main(void)
{
	int master = OK(posix_openpt(O_RDWR | O_NOCTTY)), n = 1;
	struct termios now, before;
	struct termio old;
	struct stat st;

	OK(unlockpt(master));
	int slave = OK(open(ptsname(master), O_RDWR | O_NOCTTY));
	OK(ioctl(slave, TCGETS, &before));
	before.c_lflag |= EXTPROC; /* struct termio has no room for it */
	OK(ioctl(slave, TCSETS, &before));
	OK(ioctl(slave, TCGETA, &old));
	CHECK(old.c_iflag == before.c_iflag && old.c_oflag == before.c_oflag && old.c_cflag == before.c_cflag);
	CHECK_EQ(old.c_lflag, before.c_lflag & 0xffff);
	CHECK(!memcmp(old.c_cc, before.c_cc, sizeof old.c_cc));

	const unsigned setters[] = {TCSETA, TCSETAW, TCSETAF};
	old.c_lflag &= ~(ECHO | ICANON);
	for (int i = 0; i < 3; i++) {
		old.c_cc[VINTR] = (unsigned char)(20 + i);
		OK(ioctl(slave, setters[i], &old));
		OK(ioctl(master, TCGETS, &now));
		CHECK_EQ(now.c_lflag, before.c_lflag & ~(ECHO | ICANON));
		CHECK(now.c_cc[VINTR] == 20 + i && now.c_cc[VSUSP] == before.c_cc[VSUSP]);
	}
	CHECK_ERR(ioctl(slave, TCGETA, NULL), EFAULT);
	CHECK_ERR(ioctl(slave, TCSETA, NULL), EFAULT);
	CHECK_ERR(ioctl(OK(open("/dev/null", O_RDONLY)), TCGETA, &old), ENOTTY);

	OK(ioctl(slave, TIOCSSOFTCAR, &n));
	OK(ioctl(slave, TCGETS, &now));
	CHECK(now.c_cflag & CLOCAL);
	n = 0;
	OK(ioctl(slave, TIOCGSOFTCAR, &n));
	CHECK_EQ(n, 1);
	OK(ioctl(slave, TIOCGLCKTRMIOS, &now));
	CHECK(!now.c_lflag && !now.c_cflag);
	OK(fstat(slave, &st));
	OK(ioctl(master, TIOCGDEV, &n));
	CHECK_EQ(n, st.st_rdev);
	CHECK_ERR(ioctl(slave, TIOCGPTPEER, O_RDWR), EIO);
	CHECK_ERR(ioctl(slave, TIOCMGET, &n), ENOTTY);
	return guest_ok();
}
