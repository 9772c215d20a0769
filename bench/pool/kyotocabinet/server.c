/* Kyoto Cabinet. Every change is a transaction that is synchronized with the device, either explicit or automatic. */
#include <kclangc.h>

#include "store.h"

static KCDB *db;
static int automatic;

void store_open(void)
{
	char path[256];
	snprintf(path, sizeof path, "data/db.%s#log=+#logkinds=warn#bnum=%s#msiz=%s#dfunit=%s", setting("TYPE"),
		 setting("BUCKETS"), setting("MAP_BYTES"), setting("DEFRAG_UNIT"));
	automatic = number_setting("AUTOMATIC");
	db = kcdbnew();
	if (!kcdbopen(db, path, KCOWRITER | KCOCREATE | (automatic ? KCOAUTOTRAN | KCOAUTOSYNC : 0)))
		errx(1, "open: %s", kcdbemsg(db));
}

void store_close(void)
{
	kcdbclose(db);
}

static int last_error(void)
{
	return kcdbecode(db) == KCESUCCESS ? KCEMISC : kcdbecode(db);
}

int store_read(const char *key, struct simrun_request *request)
{
	size_t length = 0;
	char *value = kcdbget(db, key, strlen(key), &length);
	if (!value)
		return last_error() == KCENOREC ? 0 : last_error();
	simrun_reply_text(request, value, length);
	kcfree(value);
	return 0;
}

int store_change(const char *key, const char *value, size_t length)
{
	if (!automatic && !kcdbbegintran(db, 1))
		return last_error();
	int done = value ? kcdbset(db, key, strlen(key), value, length)
			 : kcdbremove(db, key, strlen(key)) || last_error() == KCENOREC;
	if (!automatic && !kcdbendtran(db, done))
		return last_error();
	return done ? 0 : last_error();
}
