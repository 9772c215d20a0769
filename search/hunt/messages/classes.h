/* The classes of messages that a hunt has seen, and where it can find their messages again. */
#ifndef HUNT_MESSAGES_CLASSES_H
#define HUNT_MESSAGES_CLASSES_H

#include "base/map.h"
#include "run/config/plan/message_log.h"
#include "run/config/plan/plan.h"
#include "run/observed.h"
#include "search/hunt/messages/log_pairs.h"

/* What is tried at a message, the mildest first. */
enum move {
	MOVE_HOLD,
	MOVE_LATE_REPLY,    /* just past the client's timeout */
	MOVE_OVERDUE_REPLY, /* as late as allowed, which shows that timeout */
	MOVE_TIE,           /* the timeout and the reply both fall into a stall of the client */
	MOVE_OVERTAKE,      /* the request arrives just after its retry */
	MOVE_STALE_REPLY,   /* the client is paused, and acts on the reply when a lease that it grants has run out */
	MOVE_LOSE_REPLY,
	MOVE_LOSE,
	MOVE_CUT_REPLY,
	MOVE_CUT,
	MOVE_503,
	MOVE_504,
	MOVE_429,
	MOVE_LOADING,
	MOVE_READONLY,
	MOVE_REPEAT,
	MOVE_REPEAT_LATER,
	MOVE_SILENCE,
	MOVE_CRASH_RECEIVER,
	MOVE_CRASH_SENDER,
	/* Longer forms of the moves above. */
	MOVE_LOSE_REPLY_RETRIES,
	MOVE_LATE_REPLY_RETRIES,
	MOVE_503_RETRIES,
	MOVE_LOSE_RETRIES,
	MOVE_SILENCE_BEYOND,
	MOVES,
};

enum message_role {
	MESSAGE_REQUEST,
	MESSAGE_REPLY, /* follows a request at once, so the moves at that request cover most of it */
	MESSAGE_PUSH,  /* any other message of a server */
};

/* A run under the first run's seed in which a class was new. */
struct conversation {
	struct plan plan;
	struct buf log;
	struct log_pairs pairs;
};

/* The classes of one direction between two commands. */
struct route {
	uint64_t key;
	uint64_t id;          /* the same under other seeds, where a command may have another temporary name */
	unsigned nclasses[2]; /* by request_operation.changes; without those of SQL and JSON */
	int64_t timeout_ns;   /* the latest of its classes */
	double spent[MOVES];
};

struct message_class {
	size_t route;
	uint64_t id; /* as that of its route */
	enum message_role role;
	struct request_operation operation; /* of its first message */
	bool has_words;
	bool is_coarse; /* its route had too many classes, so it may have several operations */
	const struct conversation *conversation;
	const struct sent_message **messages; /* in its log */
	size_t nmessages;
	const struct sent_message *pinned; /* see focus_pin_classes(); may be NULL */
	bool is_answered;
	int64_t timeout_ns;    /* after which the sender gave up on a reply; 0: unknown */
	int64_t retry_ns;      /* after which it sent the request again on another connection; 0: it did not */
	unsigned tries[MOVES]; /* alone in a run */
	/* A bit for each move. */
	unsigned hits;        /* it has had an effect alone */
	unsigned grouped;     /* it has been tried in a group, or that run is under way */
	unsigned group_hits;  /* it has had an effect in a group that passed */
	unsigned stays_alone; /* a group has shown nothing about it */
	unsigned reveals;     /* it has shown further classes */
};

struct message_classes {
	struct message_class *v;
	struct route *routes;
	struct conversation **conversations;
	size_t n, nroutes, nconversations;
	struct map by_key; /* indices plus one */
	bool is_full;
};

/* Adds the new classes among a run's messages from `from_ns` on. `first` is the run without faults. */
void classes_add(struct message_classes *all, const struct observed *first, const struct observed *run,
		 const struct plan *plan, int64_t from_ns);
/* Gives the fault the trigger that fires at this message of the log. `words` matches it, or is empty. */
void message_set_trigger(const struct buf *log, const struct sent_message *m, const char *words,
			 const struct observed *first, struct fault_spec *fault);
/* Gives the fault the trigger that fires at this message of the class's conversation. */
void class_set_trigger(const struct message_class *cls, const struct sent_message *m, const struct observed *first,
		       struct fault_spec *fault);
/* The request that this message of a class of replies answers. */
const struct sent_message *class_request_of(const struct message_class *cls, const struct sent_message *reply);
/* The message or an earlier write of its request, whichever a trigger can select by words. Otherwise the message. */
const struct sent_message *class_named_write(const struct message_class *cls, const struct sent_message *m);
/* Whether `m`, in the log of any run, has the ends of `own` and belongs to its class. */
bool class_message_is_like(const struct message_class *cls, const struct sent_message *own,
			   const struct sent_message *m);
/* What tells the class from others, as in "classes go by ...". */
const char *class_criterion(const struct message_class *cls);
void classes_clear(struct message_classes *all);

#endif
