/* The classes of messages that a hunt has seen, and where it can find their messages again. */
#ifndef HUNT_MESSAGES_CLASSES_H
#define HUNT_MESSAGES_CLASSES_H

#include "base/map.h"
#include "run/config/plan/message_log.h"
#include "run/config/plan/plan.h"
#include "run/observed.h"
#include "search/hunt/messages/log_pairs.h"

/* The moves: the faults that a hunt tries at a single message, the mildest first. */
enum move {
	MOVE_HOLD,
	MOVE_LATE_REPLY,    /* the reply arrives just past the client's timeout */
	MOVE_OVERDUE_REPLY, /* the reply is as late as allowed, which shows the client's timeout */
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
	/* Only the writes of a service get these (service_tour.h). */
	MOVE_LONG_OUTAGE,    /* the receiver crashes, and stays down for minutes */
	MOVE_CRASH_AT_REPLY, /* the sender crashes when its request has taken effect */
	MOVE_LOSE_DATA,      /* the receiver, a dependency, loses its unsynced data when it has replied */
	MOVES,
};

enum message_role {
	MESSAGE_REQUEST,
	MESSAGE_REPLY, /* follows a request at once, so the moves at that request cover most of it */
	MESSAGE_PUSH,  /* any other message of a server */
};

/* The faults and messages of a run in which a class was new. All such runs have the first run's seed. */
struct conversation {
	struct plan plan;
	struct buf log;
	struct log_pairs pairs;
};

/* One direction between two commands, with what its classes of messages share. */
struct route {
	uint64_t key;
	uint64_t id;          /* like `key`, but stable across seeds, where a command may have another temporary name */
	unsigned nclasses[2]; /* counts the classes of reads and of writes, without those of SQL and JSON */
	int64_t timeout_ns;   /* the timeout that was measured last for any of its classes */
	double spent[MOVES];  /* the cost of each move's runs on this route, in syscalls */
};

struct message_class {
	size_t route;
	uint64_t id; /* identifies the class across seeds and hunts */
	enum message_role role;
	struct request_operation operation; /* the operation of the class's first message */
	bool has_words;
	bool is_coarse; /* its route had too many classes, so it may have several operations */
	const struct conversation *conversation;
	const struct sent_message **messages; /* the class's messages in the log of `conversation` */
	size_t nmessages;
	const struct sent_message *pinned; /* the message at which a retest tries other faults; or NULL */
	/* The messages at which the tour aims, or NULL. Outside a transaction, they are the same. */
	const struct sent_message *takes_effect; /* one that is a commit or needs none; at first the earliest */
	const struct sent_message *last_write;   /* the first that is the last write of its transaction */
	bool is_answered;
	int64_t timeout_ns;    /* the time after which the sender gave up on a reply; 0: unknown */
	int64_t retry_ns;      /* the time after which it sent the request on another connection; 0: it did not */
	unsigned tries[MOVES]; /* how often each move was tried alone in a run */
	/* Sets of moves, with a bit for each. */
	unsigned hits;        /* the move has had an effect alone */
	unsigned grouped;     /* the move has been tried in a group, or that run is under way */
	unsigned group_hits;  /* the move has had an effect in a mixed run or group that passed */
	unsigned stays_alone; /* a group has shown nothing about the move, so it joins no other */
	unsigned reveals;     /* the move has led to messages of further classes */
};

/* Returns whether the move has been tried at this class, alone or in a group. */
static inline bool class_has_tried(const struct message_class *cls, enum move move)
{
	return cls->tries[move] || (cls->grouped >> move & 1);
}

struct message_classes {
	struct message_class *v;
	struct route *routes;
	struct conversation **conversations;
	size_t n, nroutes, nconversations;
	struct map by_key; /* maps a class's key to its index plus one */
	bool is_full;
};

/*
 * Sorts a run's messages from `from_ns` on into classes of similar ones, and adds the new classes to *all. `plan` has
 * that run's faults, and `first` is the run without faults.
 */
void classes_add(struct message_classes *all, const struct observed *first, const struct observed *run,
		 const struct plan *plan, int64_t from_ns);
/* Gives the fault the trigger that fires at this message of the log. `words` matches it, or is empty. */
void message_set_trigger(const struct buf *log, const struct sent_message *m, const char *words,
			 const struct observed *first, struct fault_spec *fault);
/* Gives the fault a trigger that fires at `m`, a message of the run in which the class was first seen. */
void class_set_trigger(const struct message_class *cls, const struct sent_message *m, const struct observed *first,
		       struct fault_spec *fault);
/* Returns the request that `reply`, a message of a class of replies, answers. */
const struct sent_message *class_request_of(const struct message_class *cls, const struct sent_message *reply);
/*
 * Returns a write of the same request as `m` that a trigger can recognise by its words, and not only by its position or
 * size. That is `m` itself or the nearest earlier write, since a request may take several. Returns `m` if there is
 * none.
 */
const struct sent_message *class_named_write(const struct message_class *cls, const struct sent_message *m);
/* Returns whether `m`, in the log of any run, has the sender and receiver of `own`, and belongs to its class. */
bool class_message_is_like(const struct message_class *cls, const struct sent_message *own,
			   const struct sent_message *m);
/* Returns the words for what distinguishes the class from others, such as "SQL statement". */
const char *class_criterion(const struct message_class *cls);
void classes_clear(struct message_classes *all);

#endif
