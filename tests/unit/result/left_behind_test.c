/* Which connections a fault has left behind. */
#include "base/array.h"
#include "base/mem.h"
#include "run/result/conversation/conversation.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum { STEP_NS = 400000000 };

/*
 * One event in each step, after a connect. q is a request and r a reply; Q and R never arrive, and L is read late. t is
 * a reply in a transaction. c and s are closes by the client and the server. o is a request on another connection. ! is
 * a fault, $ the failure, ? omitted events, and . for none. w is a request that writes. At the end, a thread waits
 * for the connection after T, and an event loop watches it after E.
 */
static const struct row {
	const char *events, *left;
} rows[] = {
	{"!Q...", "is still open, and unused for 1.6 s"},
	{"qr!qR..", "is still open"},
	{"!Q..oc", "is still open"}, /* it closes at its exit */
	{"!Q...T", NULL},
	{"!Q..E", "is still open, 1.6 s after its last request"},
	{"!Q.", NULL},
	{"!Q..Rc", NULL}, /* a reply does not show that the client goes on */
	{"!Q.$...", NULL},
	{"Q...", NULL},
	{"!q...", NULL},
	{"!Q...c", NULL}, /* after a timeout */
	{"!Q...co", NULL},
	{"!QQ...", NULL},
	{"!qL...", NULL},
	{"!Q?...", NULL},
	{"!qt...", "is still in a transaction, 1.6 s after"},
	{"qt!Qc...", "is still in a transaction"},
	{"qt!...", NULL},
	{"wt!...", "is still in a transaction"}, /* the fault has hit another connection */
	{"wtqt!...", "is still in a transaction"},
	{"wtqrqt!...", NULL},
	{"!qt.", NULL},
	{"!qtqr...", NULL},
	{"!qts...o", NULL},
};

static void add(struct conversation *c, char what, int64_t ns)
{
	static struct decoded_message in_transaction = {.in_transaction = true}, writes = {.operation.changes = true};
	static const enum talk_kind kinds[] = {TALK_CONNECT, TALK_CLOSE, TALK_FAULT, TALK_OMITTED, TALK_FAILURE};
	static const char signs[] = "^s!?$";
	const char *sign = strchr(signs, what);
	struct talk_event e = {0,    sign ? kinds[sign - signs] : TALK_DATA, ns, ns, ns, "app",
			       "db", .from_client = strchr("^qQow", what)};

	e.connection = e.tcp_key = !talk_is_traffic(&e) ? 0 : what == 'o' ? 2 : 1;
	e.records = (struct records){what == 'w' ? &writes : &in_transaction, what == 't' || what == 'w'};
	e.awaits_read = strchr("QR", what);
	e.arrived_ns = e.awaits_read ? TALK_NEVER : what == 'L' ? ns + STEP_NS : ns;
	if (what == 'c')
		c->v[0].closed_ns = ns;
	else if (what == 'T' || what == 'E')
		c->v[0].watch = what == 'T' ? WATCH_THREAD : WATCH_EVENT_LOOP;
	else if (what != '.')
		ARRAY_APPEND(c->v, c->n, e);
}

static void connections_are_named(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct conversation c = {0};
		int64_t ns = 0;
		char *text;

		add(&c, '^', ns);
		for (const char *at = row->events; *at; at++)
			add(&c, *at, ns += STEP_NS);
		add(&c, '$', ns + STEP_NS);
		conversation_add_left_behind(&c);
		text = c.v[c.n - 1].text;
		if (row->left ? !text || !strstr(text, row->left) : text != NULL)
			fail_msg("%s: %s", row->events, text ?: "nothing");
		free(text);
		free(c.v);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(connections_are_named)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
