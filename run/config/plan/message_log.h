/* Messages as the triggers data= and text= see them. The supervisor and the hunt must count them alike. */
#ifndef CONFIG_PLAN_MESSAGE_LOG_H
#define CONFIG_PLAN_MESSAGE_LOG_H

#include "base/buf.h"
#include "netsim/tcp/tcp_message.h"
#include "protocol/message.h"
#include "run/config/plan/fault_trigger.h"

#include <regex.h>

enum { MESSAGE_HEAD_MAX = 1024 }; /* stored plans depend on it */

/* Why a connection's TLS is not read. */
enum opacity { OPAQUE_NOT, OPAQUE_OPTION, OPAQUE_CIPHER, OPAQUE_EARLY_DATA, OPAQUE_KEY, OPAQUE_DAMAGE };

/* What is known of a message besides its bytes. All zero: nothing, so its text is those bytes. */
struct message_view {
	uint64_t streams;       /* as in struct translation */
	uint32_t records_size;  /* message_log_add_records() sets it */
	uint32_t text_size;     /* of FORM_TEXT; at most MESSAGE_HEAD_MAX */
	uint32_t text_position; /* as message_place.position, but it counts only those with text, and since TLS began */
	enum { FORM_WIRE, FORM_TEXT, FORM_NO_TEXT } form;
	enum opacity opacity;
	bool is_tls;
	bool lacks_decoder;
	bool hides_text; /* it is decrypted and has no decoder, so no new trigger may quote it */
	bool is_routine; /* it has no text, and a hunt need not know it */
};

/* A log is a series of these, each message_bytes() long. */
struct sent_message {
	struct message_place place;
	int64_t time_ns; /* since the start of the run */
	uint64_t size;   /* on the wire; 0: the sender has closed the connection */
	struct message_view view;
	unsigned char head[]; /* the beginning of its text if it has FORM_TEXT, and then that of its bytes */
};

/* Of the text, or of the bytes if it has no text of its own. */
size_t message_head_size(const struct sent_message *m);
/* From 1. A login begins there. */
uint32_t message_position(const struct sent_message *m);
size_t message_bytes(const struct sent_message *m);
/* Appends *m with its head. The result is valid until the log changes. */
const struct sent_message *message_log_add(struct buf *log, const struct sent_message *m, const void *data,
					   const char *text);
/* Gives the log's last message the records of its write, and what they ask for together. Returns its new place. */
const struct sent_message *message_log_add_records(struct buf *log, const struct sent_message *last,
						   const struct records *records, const struct request_operation *op);
struct request_operation message_operation(const struct sent_message *m);
/* Only their roles, exchanges, statuses and `changes`. A message that was not decoded has one opaque record. */
struct records message_records(const struct sent_message *m);
/* The message after `m`, or the first if that is NULL. NULL at the end. */
const struct sent_message *message_log_next(const struct buf *log, const struct sent_message *m);
/* Whether it fits data= or text=, size= and position=. `regex` is the compiled t->text. */
bool message_fits(const struct sent_message *m, const struct fault_trigger *t, const regex_t *regex);

#endif
