/*
 * The requests of HTTP/2 and MySQL depend on earlier messages, through a table of headers or a prepared statement. This
 * translates each write to lines that stand alone. The trigger text= matches them, so stored plans depend on their
 * form:
 *
 *     GET /price HTTP/2                    HTTP/2 200           DATA {"amount": 5}
 *     POST /shop.Cart/Add HTTP/2 gRPC      grpc-status 0 OK     RST_STREAM CANCEL, GOAWAY NO_ERROR
 *     QUERY SELECT 1                       PREPARE SELECT ?     EXECUTE SELECT ?
 *
 * Nothing is masked.
 */
#ifndef PROTOCOL_TRANSLATION_H
#define PROTOCOL_TRANSLATION_H

#include "protocol/decoder.h"

/* All zero is a new connection. */
struct translator {
	struct decoder decoder;
	bool is_narrow; /* for older plans: no upgrade to HTTP/2 and no batch of MariaDB is translated */
	bool has_ended; /* it gives only records, as a narrow one does after another protocol */
};

/* Of one write. */
struct translation {
	struct buf lines;
	bool is_narrow;     /* as its translator */
	bool is_translated; /* its connection is, even if it has no lines */
	bool is_routine;    /* it only keeps the protocol going */
	uint64_t streams;   /* for each stream of HTTP/2 that it concerns, a bit that other streams may share */
};

/* Empties *out first. Returns the result of decoder_feed(), whose records have no text. */
const struct decoded_write *translate_write(struct translator *t, unsigned side, const char *data, size_t n,
					    struct translation *out);
/* Whether a decoder knows the protocol of that side's latest write. */
bool translator_has_decoder(const struct translator *t, unsigned side);
void translator_clear(struct translator *t);
/* For the protocols. `out` may be NULL, and `stream` 0. */
void translation_add(struct translation *out, uint32_t stream, const char *line, size_t n);

#endif
