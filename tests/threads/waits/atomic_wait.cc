// std::atomic::wait, which looks a few times, gives way a few times, and then sleeps on a futex; threads pass a token round.
#include <atomic>
#include <cstdio>
#include <thread>
#include <unistd.h>

static std::atomic<int> turn;

static void play(int me)
{
	for (int i = 0; i < 50; i++) {
		for (int now; (now = turn.load()) % 3 != me;)
			turn.wait(now);
		if (i % 10 == me)
			usleep(10);
		turn++;
		turn.notify_all();
	}
}

int main()
{
	std::thread a(play, 0), b(play, 1), c(play, 2);

	a.join();
	b.join();
	c.join();
	std::puts(turn == 150 ? "ok" : "a turn was lost");
}
