/* The protocols that a connection can begin with. The first whose opening or greeting fits is taken. */
#include "protocol/decoder.h"

/* clang-format off */
#define PROTOCOLS(row) \
	row(protocol_mongodb) /* its first bytes are a length, which may look like another opening */ \
	row(protocol_http1) \
	row(protocol_resp) \
	row(protocol_postgres) \
	row(protocol_http2) \
	row(protocol_mysql) \
	row(protocol_tls)
/* clang-format on */

#define DECLARE(name) extern const struct protocol name;
#define LIST(name) &(name),

PROTOCOLS(DECLARE) /* NOLINT(readability-redundant-declaration): some protocols hand over to others */

const struct protocol *const protocols[] = {PROTOCOLS(LIST) NULL};
