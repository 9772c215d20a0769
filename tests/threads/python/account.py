"""A lost update that needs a switch before line 15. It also is a test module, and can start a trace function."""

import os
import sys
import threading


class Account:
    def __init__(self):
        self.balance = 0

    def deposit(self):
        old = self.balance
        new = old + 1
        self.balance = new


def test_deposits():
    account = Account()
    threads = [threading.Thread(target=account.deposit) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert account.balance == 2, "a deposit was lost"


def traced():
    lines = []

    def tracer(frame, event, _):
        if frame.f_code.co_name == "deposit" and event == "line":
            lines.append(frame.f_lineno)
        return tracer

    threading.settrace(tracer)
    try:
        test_deposits()
    finally:
        print("traced", sorted(lines))


def forked():
    thread = threading.Thread(target=int)
    thread.start()
    thread.join()
    if os.fork():
        sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))
    test_deposits()


def introspect():
    test_deposits()
    lock = threading.Lock()
    print(sys.gettrace(), sys.getprofile(), sorted(sys.modules), sys.path, sorted(os.environ.items()))
    print(type(lock), lock.acquire(timeout=1), lock.acquire(False), lock.release(), os.dup(0))
    try:
        lock.release()
    except RuntimeError as error:
        print(error)


if __name__ == "__main__":
    globals()[sys.argv[1] if sys.argv[1:] else "test_deposits"]()
