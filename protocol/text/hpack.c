#include "protocol/text/hpack.h"

#include <dlfcn.h>
#include <nghttp2/nghttp2.h>

enum { TABLE_MAX = 1 << 20 }; /* bytes, whatever the receiver's SETTINGS allow */

#define FUNCTIONS(X) X(new) X(del) X(change_table_size) X(hd2) X(end_headers)

static struct {
#define X(name) __typeof__ (&nghttp2_hd_inflate_##name)(name);
	FUNCTIONS(X)
#undef X
} inflate;

bool hpack_is_available(void)
{
	static bool is_tried, is_loaded;
	void *library;

	if (is_tried)
		return is_loaded;
	is_tried = true;
	library = dlopen(HPACK_LIBRARY, RTLD_NOW | RTLD_LOCAL);
	is_loaded = library;
#define X(name) is_loaded = is_loaded && (inflate.name = dlsym(library, "nghttp2_hd_inflate_" #name));
	FUNCTIONS(X)
#undef X
	return is_loaded;
}

struct nghttp2_hd_inflater *hpack_new(void)
{
	nghttp2_hd_inflater *h;

	if (!hpack_is_available() || inflate.new(&h))
		return NULL;
	inflate.change_table_size(h, TABLE_MAX);
	return h;
}

bool hpack_read(struct nghttp2_hd_inflater *h, struct cursor block,
		void (*take_field)(void *ctx, struct cursor name, struct cursor value), void *ctx)
{
	for (int flags = 0; !(flags & NGHTTP2_HD_INFLATE_FINAL);) {
		nghttp2_nv field;
		const ssize_t used = inflate.hd2(h, &field, &flags, (const uint8_t *)block.p, block.n, true);

		if (used < 0 || !flags)
			return false;
		take(&block, (size_t)used);
		if (flags & NGHTTP2_HD_INFLATE_EMIT)
			take_field(ctx, (struct cursor){(const char *)field.name, field.namelen},
				   (struct cursor){(const char *)field.value, field.valuelen});
	}
	inflate.end_headers(h);
	return true;
}

void hpack_free(struct nghttp2_hd_inflater *h)
{
	if (h)
		inflate.del(h);
}
