/* Finds the end of start-up in a run without clients and servers, such as a unit test. */
#ifndef TRACER_OBSERVE_LOADING_H
#define TRACER_OBSERVE_LOADING_H

#include "base/map.h"
#include "run/observed.h"

struct call;
struct sim;

struct loading_watch {
	struct map loaded;          /* the paths, sizes and processes that were seen */
	struct loading_mark *marks; /* in order */
	size_t nmarks;
	bool work_is_marked;       /* since the last load */
	struct startup_end runner; /* once a test runner has loaded its tests */
};

void loading_call(struct loading_watch *w, struct call *c);
/* A test runner says that it has loaded its tests. */
void loading_runner_is_done(struct loading_watch *w, const struct sim *s);
struct startup_end loading_conclude(const struct loading_watch *w, bool has_servers);

#endif
