// Each mode has a bug whose report names a line. run.sh finds the lines by their comments.
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

#include <cstring>

namespace store
{
static volatile int balance;
static int *volatile nowhere;
static pthread_mutex_t ledger = PTHREAD_MUTEX_INITIALIZER;

static inline __attribute__((always_inline)) void poke()
{
	*nowhere = 1; // crash
}

static __attribute__((noinline)) int save()
{
	const int fd = open("log", O_WRONLY | O_APPEND);

	if (write(fd, "x\n", 2) != 2) // save
		return 1;
	return write(1, "saved\n", 6) != 6 || sleep(2);
}

static __attribute__((noinline)) int audit()
{
	pthread_mutex_lock(&ledger);
	return pthread_mutex_lock(&ledger) + 1; // deadlock
}

static void *deposit(void *)
{
	const int seen = balance;

	balance = seen + 1; // race
	return nullptr;
}

static int race()
{
	pthread_t threads[2];

	for (pthread_t &t : threads)
		pthread_create(&t, nullptr, deposit, nullptr);
	for (const pthread_t t : threads)
		pthread_join(t, nullptr);
	return balance != 2;
}

static int greet()
{
	const sockaddr_in to = {AF_INET, htons(7000), {htonl(INADDR_LOOPBACK)}, {}};
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (connect(fd, reinterpret_cast<const sockaddr *>(&to), sizeof to))
		return 1;
	return write(fd, "hello\n", 6) != 6; // message
}
} // namespace store

int main(int, char **argv)
{
	if (!strcmp(argv[1], "crash"))
		store::poke();
	if (!strcmp(argv[1], "save"))
		return store::save();
	if (!strcmp(argv[1], "deadlock"))
		return store::audit();
	return strcmp(argv[1], "race") ? store::greet() : store::race();
}
