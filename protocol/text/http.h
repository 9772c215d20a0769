/* What the versions of HTTP have in common: RFC 9110. */
#ifndef PROTOCOL_TEXT_HTTP_H
#define PROTOCOL_TEXT_HTTP_H

#include "base/buf.h"
#include "protocol/message.h"

enum { HTTP_STATUS_BYTES = sizeof "HTTP/1.1 200" - 1 };

/* The text begins with a method, a blank and a path. */
struct request_operation http_operation(const char *p, size_t n);
bool http_method_writes(const char *method);
/* The code of a status line of HTTP/1, or 0 if the bytes do not begin with one. */
unsigned http_code_in(const char *p, size_t n);
/* Whether they may be the beginning of one. */
bool http_may_be_status_line(const char *p, size_t n);
enum reply_status http_status(unsigned code);
/* Appends the line "name: value" of a header, if it can explain a failure. */
void http_add_header(const char *p, size_t n, struct buf *out);

#endif
