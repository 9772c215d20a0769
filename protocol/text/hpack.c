#include "protocol/text/hpack.h"

#include "base/err.h"

#include <nghttp2/nghttp2.h>

enum { TABLE_MAX = 1 << 20 }; /* bytes, whatever the receiver's SETTINGS allow */

struct nghttp2_hd_inflater *hpack_new(void)
{
	nghttp2_hd_inflater *h;
	const int failed = nghttp2_hd_inflate_new(&h);

	ENSURE(!failed);
	nghttp2_hd_inflate_change_table_size(h, TABLE_MAX);
	return h;
}

bool hpack_read(struct nghttp2_hd_inflater *h, struct cursor block,
		void (*take_field)(void *ctx, struct cursor name, struct cursor value), void *ctx)
{
	for (int flags = 0; !(flags & NGHTTP2_HD_INFLATE_FINAL);) {
		nghttp2_nv field;
		const ssize_t used = nghttp2_hd_inflate_hd2(h, &field, &flags, (const uint8_t *)block.p, block.n, true);

		if (used < 0 || !flags)
			return false;
		take(&block, (size_t)used);
		if (flags & NGHTTP2_HD_INFLATE_EMIT)
			take_field(ctx, (struct cursor){(const char *)field.name, field.namelen},
				   (struct cursor){(const char *)field.value, field.valuelen});
	}
	nghttp2_hd_inflate_end_headers(h);
	return true;
}

void hpack_free(struct nghttp2_hd_inflater *h)
{
	if (h)
		nghttp2_hd_inflate_del(h);
}
