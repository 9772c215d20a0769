"""A tiny correct test: two threads add to a counter under a lock."""

import threading

ROUNDS = 100


def test_counter() -> None:
    lock = threading.Lock()
    counter = [0]

    def add() -> None:
        for _ in range(ROUNDS):
            with lock:
                counter[0] += 1

    threads = [threading.Thread(target=add) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert counter == [2 * ROUNDS]
