// append() reads the length under the lock, and uses it after the lock was released. All methods are inlined.
#include <cassert>
#include <memory>
#include <mutex>
#include <thread>
#include <unistd.h>

#define INLINE __attribute__((always_inline)) inline

class Buffer
{
	std::mutex lock;
	int count = 8;

      public:
	INLINE int length()
	{
		const std::lock_guard<std::mutex> guard(lock);
		return count; // mark: length
	}

	INLINE void append()
	{
		const int n = length();                        // mark: append
		const std::lock_guard<std::mutex> guard(lock); // mark: relock
		assert(n <= count);
	}

	INLINE void erase()
	{
		const std::lock_guard<std::mutex> guard(lock);
		count = 0; // mark: erase
	}
};

int main()
{
	const auto buffer = std::make_unique<Buffer>();
	std::thread eraser([&] {
		usleep(100);
		buffer->erase();
	});

	buffer->append();
	eraser.join();
}
