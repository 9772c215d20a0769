/* Reads captured frames with no help of the code that makes them: lengths and checksums must be right. */
#ifndef TESTS_UNIT_FRAME_READER_H
#define TESTS_UNIT_FRAME_READER_H

#include "tests/unit/netsim/net_fixture.h"

#include "netsim/capture.h"

/* One packet, as far as it could be read. */
struct seen {
	const struct node *node;
	int64_t at_ns;
	bool v4, whole, fragment;
	uint8_t src[16], dst[16], protocol;
	uint16_t src_port, dst_port;
	uint32_t seq, ack;
	uint8_t flags;
	const uint8_t *data;
	size_t len;    /* of data; of what was captured when it is not whole */
};

enum { SEEN_FIN = 1, SEEN_SYN = 2, SEEN_RST = 4, SEEN_ACK = 16 };

struct reader {
	struct capture capture;
	struct netfix *x;
	void (*on_packet)(struct reader *r, const struct seen *p); /* or NULL */
	void *ctx;
	int64_t last_ns[NET_NODES];
	uint64_t frames, tcp, udp, icmp, fragments, cut;
};

static inline uint32_t be16(const uint8_t *p)
{
	return (uint32_t)p[0] << 8 | p[1];
}

static inline uint32_t be32(const uint8_t *p)
{
	return be16(p) << 16 | be16(p + 2);
}

static inline uint32_t words(uint32_t acc, const uint8_t *p, size_t n)
{
	for (size_t i = 0; i < n; i++)
		acc += i % 2 ? p[i] : (uint32_t)p[i] << 8;
	while (acc >> 16)
		acc = (acc & 0xffff) + (acc >> 16);
	return acc;
}

/* The sum over pseudo header and packet, its checksum included, is all ones. */
static inline void check_sum(const struct seen *p, const uint8_t *data, size_t n)
{
	uint32_t acc = words(0, p->src, p->v4 ? 4 : 16);

	acc = words(acc, p->dst, p->v4 ? 4 : 16);
	acc = words(acc + p->protocol + (uint32_t)(n >> 16) + (uint32_t)(n & 0xffff), data, n);
	assert_int_equal(acc, 0xffff);
}

static inline void read_tcp(struct reader *r, struct seen *p, const uint8_t *d, size_t n)
{
	size_t header = (size_t)(d[12] >> 4) * 4;

	r->tcp++;
	assert_true(n >= 20 && header >= 20 && header <= n);
	p->src_port = (uint16_t)be16(d);
	p->dst_port = (uint16_t)be16(d + 2);
	p->seq = be32(d + 4);
	p->ack = be32(d + 8);
	p->flags = d[13];
	p->data = d + header;
	p->len = n - header;
	if (p->whole)
		check_sum(p, d, n);
}

static inline void read_udp(struct reader *r, struct seen *p, const uint8_t *d, size_t n)
{
	r->udp++;
	p->src_port = (uint16_t)be16(d);
	p->dst_port = (uint16_t)be16(d + 2);
	p->data = d + 8;
	p->len = n - 8;
	assert_int_equal(be16(d + 4), n);
	check_sum(p, d, n);
}

static inline void read_transport(struct reader *r, struct seen *p, const uint8_t *d, size_t n)
{
	if (p->fragment) {
		r->fragments++;
		return;
	}
	switch (p->protocol) {
	case 6:
		read_tcp(r, p, d, n);
		break;
	case 17:
		read_udp(r, p, d, n);
		break;
	case 1:
		r->icmp++;
		assert_int_equal(words(0, d, n), 0xffff);
		break;
	case 58:
		r->icmp++;
		check_sum(p, d, n);
		break;
	default:
		fail();
	}
}

static inline void read_ip4(struct reader *r, struct seen *p, const uint8_t *d, size_t n, size_t full)
{
	p->v4 = true;
	assert_int_equal(d[0], 0x45);
	assert_int_equal(be16(d + 2), full);
	assert_int_equal(words(0, d, 20), 0xffff);
	p->protocol = d[9];
	p->fragment = be16(d + 6) & 0x3fff;
	memcpy(p->src, d + 12, 4);
	memcpy(p->dst, d + 16, 4);
	read_transport(r, p, d + 20, n - 20);
}

static inline void read_ip6(struct reader *r, struct seen *p, const uint8_t *d, size_t n, size_t full)
{
	assert_int_equal(d[0] >> 4, 6);
	assert_int_equal(be16(d + 4) + 40, full);
	p->protocol = d[6];
	p->fragment = d[6] == 44;
	memcpy(p->src, d + 8, 16);
	memcpy(p->dst, d + 24, 16);
	read_transport(r, p, d + 40, n - 40);
}

static inline void reader_frame(struct capture *c, const struct node *node, int64_t at_ns, const uint8_t *d, size_t len, size_t full)
{
	struct reader *r = container_of(c, struct reader, capture);
	struct seen p = {.node = node, .at_ns = at_ns, .whole = len == full};
	unsigned i = node ? node->index : 0;

	r->frames++;
	r->cut += len < full;
	assert_true(len <= full);
	assert_true(at_ns >= r->last_ns[i] && at_ns <= r->x->k.clock.now_ns);
	r->last_ns[i] = at_ns;
	if (be16(d + 12) == 0x0800)
		read_ip4(r, &p, d + 14, len - 14, full - 14);
	else
		read_ip6(r, &p, d + 14, len - 14, full - 14);
	assert_int_equal(be16(d + 12), p.v4 ? 0x0800 : 0x86dd);
	if (r->on_packet)
		r->on_packet(r, &p);
}

static inline void reader_begin(struct reader *r, struct netfix *x)
{
	r->x = x;
	r->capture.frame = reader_frame;
	capture_begin(&x->n, &r->capture);
}

#endif
