#include "run/config/node/host_ips.h"

#include "base/mem.h"
#include "netsim/machine.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

static int parse_one(const char *text, struct ip *out, struct err *e)
{
	uint8_t v4[4];

	if (inet_pton(AF_INET, text, v4) == 1)
		*out = ip4((uint32_t)v4[0] << 24 | (uint32_t)v4[1] << 16 | (uint32_t)v4[2] << 8 | v4[3]);
	else if (inet_pton(AF_INET6, text, out->b) != 1)
		return err_set(e, 0, "invalid address '%s'; expected one such as 10.0.0.1 or fd00::1", text);
	if (!machine_may_have(out))
		return err_set(e, 0, "'%s' cannot be a machine's own address; write one like 10.0.0.1 or fd00::1", text);
	return 0;
}

int host_ips_parse(const char *text, struct ip out[HOST_IPS_MAX], struct err *e)
{
	char one[64];
	int n = 0;

	for (;;) {
		size_t len = strcspn(text, ",");
		if (n == HOST_IPS_MAX || (n && !text[len] && len == 0))
			return err_set(e, 0, "at most one address of IPv4 and one of IPv6; write for example 10.0.0.1,fd00::1");
		snprintf(one, sizeof one, "%.*s", (int)MIN(len, sizeof one - 1), text);
		if (parse_one(one, &out[n++], e) < 0)
			return -1;
		if (!text[len])
			break;
		text += len + 1;
	}
	if (n == 2 && ip_is_v4(&out[0]) == ip_is_v4(&out[1]))
		return err_set(e, 0, "two addresses of one family; write for example 10.0.0.1,fd00::1");
	return n;
}
