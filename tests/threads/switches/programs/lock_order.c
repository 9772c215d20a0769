/* Two locks are taken in opposite orders. */
#include <pthread.h>
#include <stdlib.h>
static pthread_mutex_t routes = PTHREAD_MUTEX_INITIALIZER, peers = PTHREAD_MUTEX_INITIALIZER;
static int n;
static void *add_route(void *a)
{
	pthread_mutex_lock(&routes);
	pthread_mutex_lock(&peers);
	n++;
	pthread_mutex_unlock(&peers);
	pthread_mutex_unlock(&routes);
	return a;
}
static void *drop_peer(void *a)
{
	pthread_mutex_lock(&peers);
	pthread_mutex_lock(&routes);
	n--;
	pthread_mutex_unlock(&routes);
	pthread_mutex_unlock(&peers);
	return a;
}
int main(void)
{
	pthread_t t[2];
	pthread_create(t, 0, add_route, 0);
	pthread_create(t + 1, 0, drop_peer, 0);
	pthread_join(t[0], 0);
	pthread_join(t[1], 0);
	return n;
}
