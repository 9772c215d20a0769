"""Two tasks of a thread pool take two locks in opposite orders."""

import threading
from concurrent.futures import ThreadPoolExecutor

from race import fixed

accounts, journal = threading.Lock(), threading.RLock()


def transfer():
    with accounts:  # noqa: SIM117
        with journal:
            pass


def audit():
    first, second = (accounts, journal) if fixed else (journal, accounts)
    with first:  # noqa: SIM117
        with second:
            pass


with ThreadPoolExecutor(2) as pool:
    for task in [pool.submit(transfer), pool.submit(audit)]:
        task.result()
