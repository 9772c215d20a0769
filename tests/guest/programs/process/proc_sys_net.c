/* /sys/class/net says of the interfaces what ioctl says. */
#include "guest.h"

#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

static long number_in(const char *iface, const char *file)
{
	char path[128], text[64] = {0};
	int fd;

	snprintf(path, sizeof path, "/sys/class/net/%s/%s", iface, file);
	fd = OK(open(path, O_RDONLY));
	CHECK(read(fd, text, sizeof text - 1) > 0);
	close(fd);
	return strtol(text, NULL, 0);
}

int main(void)
{
	struct if_nameindex *all = if_nameindex();
	int s = OK(socket(AF_INET, SOCK_DGRAM, 0)), n = 0;

	CHECK(all);
	for (struct if_nameindex *i = all; i->if_index; i++, n++) {
		struct ifreq r = {0};

		snprintf(r.ifr_name, sizeof r.ifr_name, "%s", i->if_name);
		CHECK_EQ(number_in(i->if_name, "ifindex"), i->if_index);
		OK(ioctl(s, SIOCGIFMTU, &r));
		CHECK_EQ(number_in(i->if_name, "mtu"), r.ifr_mtu);
		OK(ioctl(s, SIOCGIFHWADDR, &r));
		CHECK_EQ(number_in(i->if_name, "type"), r.ifr_hwaddr.sa_family);
		OK(ioctl(s, SIOCGIFTXQLEN, &r));
		CHECK_EQ(number_in(i->if_name, "tx_queue_len"), r.ifr_qlen);
		CHECK(number_in(i->if_name, "statistics/rx_bytes") >= 0);
	}
	CHECK(n >= 1);
	CHECK_ERR(open("/sys/class/net/eth77/mtu", O_RDONLY), ENOENT);
	if_freenameindex(all);
	return guest_ok();
}
