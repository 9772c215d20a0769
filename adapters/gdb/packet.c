#include "adapters/gdb/packet.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum { CHUNK = 65536, CHECKSUM_DIGITS = 2, ESCAPE = '}', ESCAPE_XOR = 0x20, CTRL_C = 3 };

static void send_all(int fd, const char *data, size_t n)
{
	while (n) {
		ssize_t done = send(fd, data, n, MSG_NOSIGNAL);

		if (done < 0 && errno == EINTR)
			continue;
		if (done < 0)
			return; /* the next receive reports it */
		data += done;
		n -= (size_t)done;
	}
}

/* A Unix socket corrupts nothing, so checksums are not verified. */
static bool take_packet(struct buf *input, struct buf *packet)
{
	const char *start = input->len ? memchr(input->data, '$', input->len) : NULL, *end;

	buf_drop(input, start ? (size_t)(start - input->data) : input->len);
	end = input->len ? memchr(input->data, '#', input->len) : NULL;
	if (!end || input->len - (size_t)(end - input->data) <= CHECKSUM_DIGITS)
		return false;
	buf_reset(packet);
	*buf_reserve(packet, 1) = 0;
	buf_add(packet, input->data + 1, (size_t)(end - input->data) - 1);
	buf_drop(input, (size_t)(end - input->data) + 1 + CHECKSUM_DIGITS);
	return true;
}

bool packet_receive(struct connection *c, struct buf *packet)
{
	while (!c->input.len || !take_packet(&c->input, packet)) {
		ssize_t n = recv(c->fd, buf_reserve(&c->input, CHUNK), CHUNK, 0);

		if (n == 0 || (n < 0 && errno != EINTR))
			return false;
		c->input.len += n > 0 ? (size_t)n : 0;
	}
	if (!c->no_acks)
		send_all(c->fd, "+", 1);
	return true;
}

bool packet_interrupt_pending(const struct connection *c)
{
	return c->input.len && memchr(c->input.data, CTRL_C, c->input.len);
}

void packet_send(const struct connection *c, const struct buf *packet)
{
	struct buf out = {0};
	char *to = buf_reserve(&out, 2 * packet->len + 1);
	unsigned char sum = 0;

	*to++ = '$';
	for (size_t i = 0; i < packet->len; i++) {
		char byte = packet->data[i];

		if (byte == '$' || byte == '#' || byte == '*' || byte == ESCAPE) {
			*to++ = ESCAPE;
			sum += ESCAPE;
			byte ^= ESCAPE_XOR;
		}
		*to++ = byte;
		sum += (unsigned char)byte;
	}
	out.len = (size_t)(to - out.data);
	buf_addf(&out, "#%02x", sum);
	send_all(c->fd, out.data, out.len);
	buf_clear(&out);
}

void hex_add(struct buf *out, const void *data, size_t n)
{
	static const char digits[] = "0123456789abcdef";

	for (const unsigned char *p = data; n--; p++)
		buf_add(out, (char[]){digits[*p >> 4], digits[*p & 15]}, 2);
}

void hex_decode(struct buf *out, const char **text, size_t most)
{
	for (; most && isxdigit((unsigned char)(*text)[0]) && isxdigit((unsigned char)(*text)[1]); most--, *text += 2)
		buf_addc(out, (char)strtoul((char[]){(*text)[0], (*text)[1], 0}, NULL, 16));
}

uint64_t hex_number(const char **text)
{
	char *end;
	uint64_t v = strtoull(*text, &end, 16);

	*text = *end ? end + 1 : end;
	return v;
}
