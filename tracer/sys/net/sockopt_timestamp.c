/* The options for receive timestamps: socket(7). They share one setting, so the last one that was set counts. */
#include "tracer/sys/net/sockopt.h"

#include "tracer/core/sim.h"

#include <sys/socket.h>

static bool is_timestamp_option(const struct optcall *o)
{
	return o->level == SOL_SOCKET && run_has(o->c->sim->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES) &&
	       (o->name == SO_TIMESTAMP_OLD || o->name == SO_TIMESTAMPNS_OLD || o->name == SO_TIMESTAMP_NEW ||
		o->name == SO_TIMESTAMPNS_NEW);
}

/* sock_set_timestamp() of net/core/sock.c. The caller has checked the length. */
bool sockopt_set_timestamp(const struct optcall *o, struct verdict *v)
{
	int on;

	if (!is_timestamp_option(o))
		return false;
	*v = REPLY(copy_in(o->c, &on, o->val, sizeof on));
	if (!v->value)
		o->s->opt[OPT_TIMESTAMP] = on ? o->name : 0;
	return true;
}

bool sockopt_get_timestamp(const struct optcall *o, struct verdict *v)
{
	const int set = o->s->opt[OPT_TIMESTAMP];
	/* sk_getsockopt(): SO_TIMESTAMP_NEW does not look at the resolution. */
	const int on = o->name == set || (o->name == SO_TIMESTAMP_NEW && set == SO_TIMESTAMPNS_NEW);

	if (!is_timestamp_option(o))
		return false;
	*v = sockopt_give(o, &on, sizeof on);
	return true;
}
