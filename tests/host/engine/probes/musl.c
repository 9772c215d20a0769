/* Prints what a program with musl sees in its container. */
#include <netdb.h>
#include <pthread.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

static volatile sig_atomic_t received;

static void note_signal(int sig)
{
	received = sig;
}

static void *return_argument(void *argument)
{
	return argument;
}

int main(void)
{
	const struct passwd *user = getpwuid(getuid());
	struct addrinfo *address;
	char name[64] = "";
	void *result = NULL;
	pthread_t thread;

	gethostname(name, sizeof name - 1);
	printf("user=%s\nhostname=%s\n", user ? user->pw_name : "", name);
	printf("localhost=%d\n", getaddrinfo("localhost", "80", NULL, &address));
	if (!pthread_create(&thread, NULL, return_argument, "ran") && !pthread_join(thread, &result))
		printf("thread=%s\n", (const char *)result);
	signal(SIGUSR1, note_signal);
	if (!fork())
		_exit(kill(1, SIGTERM) || kill(1, SIGUSR1));
	wait(NULL);
	printf("signal=%d\nend=\n", received);
	return 0;
}
