/* Serves the kv workload from the store of store.h, and closes it on SIGTERM. */
#include "store.h"

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int perform(struct simrun_request *request, void *unused)
{
	(void)unused;
	char key[32];
	snprintf(key, sizeof key, "key%lld", (long long)request->key);
	const char *value = strcmp(request->type, "write") == 0 ? request->text : NULL;
	pthread_mutex_lock(&lock);
	int error = strcmp(request->type, "read") == 0 ? store_read(key, request)
						       : store_change(key, value, request->length);
	pthread_mutex_unlock(&lock);
	if (!error)
		return 0;
	char text[64];
	snprintf(text, sizeof text, "%s: error %d", request->type, error);
	return simrun_reply_error(request, SIMRUN_UNKNOWN, text);
}

static void *serve(void *unused)
{
	simrun_listen(7001, perform, unused);
	err(1, "listen");
}

int main(void)
{
	sigset_t stop;
	sigemptyset(&stop);
	sigaddset(&stop, SIGTERM);
	pthread_sigmask(SIG_BLOCK, &stop, NULL);
	store_open();
	pthread_t listener;
	if (pthread_create(&listener, NULL, serve, NULL))
		errx(1, "cannot start the listener");
	int received = 0;
	sigwait(&stop, &received);
	pthread_mutex_lock(&lock);
	store_close();
	return 0;
}
