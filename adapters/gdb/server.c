/* Dispatches gdb's packets, and answers the queries. */
#include "adapters/gdb/server.h"

#include "base/mem.h"
#include "base/printable.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

int server_parse_thread(const char **text)
{
	char *end;
	long tid;

	if (**text == 'p') {
		strtol(*text + 1, &end, 16);
		*text = end;
		if (*end != '.')
			return 0;
		++*text;
	}
	tid = strtol(*text, &end, 16);
	*text = end;
	return tid > 0 ? (int)tid : 0;
}

static void fetch(struct server *sv, enum debug_op op, struct buf *out)
{
	timeline_request(sv->timeline, (struct debug_message){.op = op, .tid = sv->thread}, NULL, out, NULL);
}

static void supported(struct server *sv, const char *args)
{
	buf_addf(&sv->reply,
		 "PacketSize=%x;QStartNoAckMode+;QPassSignals+;multiprocess+;swbreak+;exec-events+;vContSupported+;"
		 "ConditionalBreakpoints+;ReverseContinue+;ReverseStep+;qXfer:features:read+;qXfer:auxv:read+;"
		 "qXfer:exec-file:read+;qXfer:threads:read+;qXfer:siginfo:read+;qXfer:siginfo:write+",
		 DEBUG_TRANSFER_MAX);
}

static void stop_acks(struct server *sv, const char *args)
{
	sv->connection.no_acks = true;
	buf_adds(&sv->reply, "OK");
}

static void select_thread(struct server *sv, const char *args)
{
	int tid = server_parse_thread(&args);

	sv->thread = tid ? tid : sv->timeline->stop.tid;
	buf_adds(&sv->reply, "OK");
}

static void select_resumed(struct server *sv, const char *args)
{
	sv->resumed = server_parse_thread(&args);
	buf_adds(&sv->reply, "OK");
}

static void current_thread(struct server *sv, const char *args)
{
	buf_addf(&sv->reply, "QCp%x.%x", sv->pid, sv->thread);
}

static void thread_alive(struct server *sv, const char *args)
{
	int tid = server_parse_thread(&args);
	struct buf list = {0};
	bool alive = false;

	fetch(sv, DEBUG_THREADS, &list);
	for (size_t i = 0; i < list.len / sizeof(struct debug_thread); i++)
		alive |= ((const struct debug_thread *)(void *)list.data)[i].tid == tid;
	buf_adds(&sv->reply, alive ? "OK" : "E01");
	buf_clear(&list);
}

/* ---- qXfer ---- */

/* Guests choose their threads' names. */
static void add_xml_text(struct buf *out, const char *text, size_t most)
{
	for (size_t i = 0; i < most && text[i]; i++) {
		unsigned char c = (unsigned char)text[i];

		if (strchr("<>&\"", c))
			buf_addf(out, "&#%d;", c);
		else
			buf_addc(out, (char)(isascii(c) && isprint(c) ? c : '?'));
	}
}

static void describe_threads(struct server *sv, struct buf *out)
{
	struct buf list = {0};

	fetch(sv, DEBUG_THREADS, &list);
	buf_adds(out, "<threads>");
	for (size_t i = 0; i < list.len / sizeof(struct debug_thread); i++) {
		const struct debug_thread *t = (const struct debug_thread *)(void *)list.data + i;

		buf_addf(out, "<thread id=\"p%x.%x\" name=\"", sv->pid, t->tid);
		add_xml_text(out, t->name, sizeof t->name);
		buf_adds(out, "\">");
		add_xml_text(out, t->state, sizeof t->state);
		buf_adds(out, "</thread>");
	}
	buf_adds(out, "</threads>");
	buf_clear(&list);
}

static bool starts_with(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

static bool read_object(struct server *sv, const char *name, struct buf *out)
{
	if (starts_with(name, "features:read:target.xml:")) {
		buf_adds(out, "<target><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi></target>");
	} else if (starts_with(name, "auxv:read:")) {
		fetch(sv, DEBUG_AUXV, out);
	} else if (starts_with(name, "exec-file:read:")) {
		buf_adds(out, sv->timeline->stop.exe);
	} else if (starts_with(name, "threads:read:")) {
		describe_threads(sv, out);
	} else if (starts_with(name, "siginfo:read:")) {
		/* gdb saves it before it calls a function. The protocol has no other sign of a call. */
		sv->call_announced = true;
		fetch(sv, DEBUG_SIGINFO, out);
	} else {
		return false;
	}
	return true;
}

/* OBJECT:read:ANNEX:OFFSET,LENGTH */
static void transfer(struct server *sv, const char *args)
{
	struct buf object = {0};

	if (read_object(sv, args, &object)) {
		const char *range = strrchr(args, ':') + 1;
		size_t offset = hex_number(&range), length = hex_number(&range);

		offset = MIN(offset, object.len);
		length = MIN(length, object.len - offset);
		buf_addc(&sv->reply, offset + length < object.len ? 'm' : 'l');
		if (length)
			buf_add(&sv->reply, object.data + offset, length);
	}
	buf_clear(&object);
}

/* ---- monitor commands and the end ---- */

static void monitor(struct server *sv, const char *args)
{
	const struct debug_stop *st = &sv->timeline->stop;
	struct buf command = {0}, text = {0}, list = {0};

	hex_decode(&command, &args, SIZE_MAX);
	buf_addc(&command, 0);
	if (!strcmp(command.data, "when")) {
		control_describe_stop(sv, &text);
		buf_addf(&text, ", hash %016" PRIx64 " over %" PRIu64 " host calls\n", st->hash, st->calls);
	} else if (!strcmp(command.data, "processes")) {
		fetch(sv, DEBUG_PROCESSES, &list);
		printable_add(&text, list.data, list.len);
		buf_addc(&text, '\n');
	} else {
		buf_adds(&text, "monitor when       the process, the virtual time and the run's hash so far\n"
				"monitor processes  the processes of all nodes\n");
	}
	buf_addc(&sv->reply, 'O');
	hex_add(&sv->reply, text.data, text.len);
	packet_send(&sv->connection, &sv->reply);
	buf_reset(&sv->reply);
	buf_adds(&sv->reply, "OK");
	buf_clear(&command);
	buf_clear(&text);
	buf_clear(&list);
}

static void end_session(struct server *sv, const char *args)
{
	sv->over = true;
	buf_adds(&sv->reply, "OK");
}

static void detach(struct server *sv, const char *args)
{
	sv->detached = true;
	end_session(sv, args);
}

/* The first entry that a packet starts with applies. Other packets get the empty reply, which means "unsupported". */
static const struct {
	const char *prefix;
	packet_handler *handle;
	const char *reply; /* without a handler */
} packets[] = {
	{"?", control_why_stopped, NULL},
	{"bc", control_reverse_continue, NULL},
	{"bs", control_reverse_step, NULL},
	{"D", detach, NULL},
	{"g", memory_read_registers, NULL},
	{"G", memory_write_registers, NULL},
	{"Hc", select_resumed, NULL},
	{"Hg", select_thread, NULL},
	{"k", end_session, NULL},
	{"m", memory_read, NULL},
	{"M", memory_write, NULL},
	{"qAttached", NULL, "0"},
	{"qC", current_thread, NULL},
	{"qGetTLSAddr:", memory_thread_local, NULL},
	{"qRcmd,", monitor, NULL},
	{"qSupported", supported, NULL},
	{"qSymbol:", memory_symbol, NULL},
	{"qXfer:siginfo:write:", NULL, "80"},
	{"qXfer:", transfer, NULL},
	{"QPassSignals:", control_pass_signals, NULL},
	{"QStartNoAckMode", stop_acks, NULL},
	{"T", thread_alive, NULL},
	{"vCont?", NULL, "vCont;c;C;s;S"},
	{"vCont;", control_continue, NULL},
	{"vFile:close:", files_close, NULL},
	{"vFile:fstat:", files_stat, NULL},
	{"vFile:open:", files_open, NULL},
	{"vFile:pread:", files_read, NULL},
	{"vFile:setfs:", NULL, "F0"},
	{"vKill;", end_session, NULL},
	{"z", control_remove_point, NULL},
	{"Z", control_insert_point, NULL},
};

static void dispatch(struct server *sv, const char *packet)
{
	if (starts_with(packet, "qCRC"))
		return;
	for (size_t i = 0; i < ARRAY_LEN(packets); i++) {
		if (!starts_with(packet, packets[i].prefix))
			continue;
		if (packets[i].handle)
			packets[i].handle(sv, packet + strlen(packets[i].prefix));
		else
			buf_adds(&sv->reply, packets[i].reply);
		return;
	}
}

void server_run(struct server *sv)
{
	struct buf packet = {0};

	while (!sv->over && packet_receive(&sv->connection, &packet)) {
		buf_reset(&sv->reply);
		dispatch(sv, packet.data);
		packet_send(&sv->connection, &sv->reply);
	}
	files_close_all(sv);
	buf_clear(&packet);
	buf_clear(&sv->reply);
	buf_clear(&sv->connection.input);
}
