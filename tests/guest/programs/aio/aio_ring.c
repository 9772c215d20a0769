/* Kernel AIO: a program may take events from the ring itself, which frees their slots. */
#include "kernel_aio.h"

#include <sys/mman.h>

static void limits(void)
{
	aio_context_t x = 1;
	char text[32];

	CHECK_ERR(syscall(SYS_io_setup, 1, &x), EINVAL);
	x = 0;
	CHECK_ERR(syscall(SYS_io_setup, 0, &x), EINVAL);
	CHECK_ERR(syscall(SYS_io_setup, 1 << 30, &x), EINVAL);
	CHECK_ERR(syscall(SYS_io_setup, 1, NULL), EFAULT);
	slurp("/proc/sys/fs/aio-nr", text, sizeof text);
	CHECK(strtol(text, NULL, 10) >= 8);
	slurp("/proc/sys/fs/aio-max-nr", text, sizeof text);
	if (strtol(text, NULL, 10) < 1 << 22)
		CHECK_ERR(syscall(SYS_io_setup, strtol(text, NULL, 10), &x), EAGAIN);
}

int main(void)
{
	const aio_context_t x = new_context(8);
	struct ring *ring = (struct ring *)x;
	struct io_event *events = calloc(ring->slots, sizeof *events);
	struct iocb cb;

	workdir();
	limits();
	CHECK(ring->magic == 0xa10a10a1 && !ring->incompat_features && ring->length == sizeof *ring);
	CHECK(ring->slots % 128 == 127 && !ring->head && !ring->tail);
	cb = request(IOCB_CMD_PWRITE, open_direct("direct", 0), block_of('a'), BLOCK, 0);
	for (int i = 0; i < 3; i++) {
		CHECK_EQ(submit(x, cb), 1);
		CHECK_EQ(reap(x).res, BLOCK);
	}
	CHECK_EQ(get_events(x, 0, 1, events, 0), 0);

	cb = request(IOCB_CMD_PWRITE, file_with("buffered", ""), "a", 1, 0);
	for (int round = 0; round < 3; round++) {
		for (cb.aio_data = 0; submit(x, cb) == 1;)
			CHECK(++cb.aio_data < ring->slots);
		CHECK(errno == EAGAIN && cb.aio_data >= 8);
		CHECK_ERR(get_events(x, 1, 1, NULL, 0), EFAULT);
		if (round == 1)
			CHECK_EQ(get_events(x, 1, ring->slots, events, 0), cb.aio_data);
		for (uint64_t i = 0; i < cb.aio_data; i++)
			CHECK_EQ(round == 1 ? events[i].data : reap(x).data, i);
		CHECK_EQ(ring->head, ring->tail);
	}
	free(events);
	CHECK_EQ(syscall(SYS_io_destroy, x), 0);
	CHECK_ERR(msync(ring, BLOCK, MS_ASYNC), ENOMEM);
	CHECK_ERR(syscall(SYS_io_destroy, x), EINVAL);
	return guest_ok();
}
