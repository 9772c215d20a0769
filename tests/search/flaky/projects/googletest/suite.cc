#include <gtest/gtest.h>

#include <thread>

static bool prepared;
static volatile int total;

static void add()
{
	const int seen = total;

	total = seen + 1;
}

TEST(Suite, Healthy)
{
	prepared = true;
}

TEST(Suite, Flaky)
{
	std::thread first(add), second(add);

	first.join();
	second.join();
	EXPECT_TRUE(total == 2) << "lost an update";
}

TEST(Suite, NeedsOther)
{
	EXPECT_TRUE(prepared) << "not prepared";
}

TEST(Suite, Skipped)
{
	GTEST_SKIP();
}

TEST(Suite, Wrong)
{
	FAIL() << "wrong answer";
}
