/* The built-in client for tcp://, which exchanges the lines of a client program with the server. */
#include "workload/wire/wire.h"

#include <ctype.h>
#include <string.h>

static struct cursor skip_blanks(struct cursor c)
{
	while (c.n && isspace((unsigned char)*c.p))
		take(&c, 1);
	return c;
}

/* Blank lines before an answer are a part of it. */
static enum reply_state frame(struct reply_reader *r, const struct buf *input, bool at_eof)
{
	const struct cursor unseen = {input->data + r->length, input->len - r->length};
	const struct cursor rest = r->has_begun ? unseen : skip_blanks(unseen);
	const char *end = rest.n ? memchr(rest.p, '\n', rest.n) : NULL;

	r->has_begun |= rest.n > 0;
	r->length = end ? (size_t)(end - input->data) + 1 : input->len;
	return end ? REPLY_COMPLETE : REPLY_PARTIAL;
}

/* The credentials hold the connection's last "msg_id". */
static enum wire_step login(struct attempt *a)
{
	buf_add(a->credentials, &(int64_t){0}, sizeof(int64_t));
	return WIRE_DONE;
}

static enum wire_step step_of(const struct answer *answer)
{
	if (answer->outcome == OUTCOME_FAILED)
		return answer->is_not_leader ? WIRE_REFUSED : WIRE_FAILED;
	return answer->outcome == OUTCOME_OK ? WIRE_DONE : WIRE_UNCLEAR;
}

static enum wire_step perform(struct attempt *a)
{
	const struct cursor line = skip_blanks(a->reply);
	int64_t *msg_id = (int64_t *)a->credentials->data;

	if (!a->sent) {
		request_line(a->request, ++*msg_id, &a->message);
		return WIRE_SEND;
	}
	a->answer = answer_of_line(workload_kind_find(a->spec->name), a->request, *msg_id, line.p, line.n);
	a->has_answer = true;
	a->is_read_only = a->answer.is_not_leader;
	a->value = a->answer.result;
	buf_reset(&a->why);
	buf_add(&a->why, line.p, line.n); /* wire_end() would stop at a zero byte */
	return step_of(&a->answer);
}

static int check(const struct workload_spec *spec, const struct url *url, struct err *e)
{
	if (!url->port || *url->user || *url->password || (*url->path && strcmp(url->path, "/") != 0))
		return err_set(e, 0, "expected tcp://HOST:PORT, with a port and nothing else");
	return 0;
}

const struct wire_protocol wire_tcp = {
	.scheme = "tcp",
	.workloads = workload_kinds,
	.has_cas = true,
	.check = check,
	.frame = frame,
	.login = login,
	.perform = perform,
};
