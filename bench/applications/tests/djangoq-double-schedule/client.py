"""A schedule of the type ONCE creates one task, however many clusters share the database."""

import itertools
import time
from datetime import datetime, timedelta

import django
from control import fail, simrun


def add_reminder(number):
    """Returns its name. Each attempt has its own, because a failed one may have been stored."""
    from django_q.tasks import schedule  # needs django.setup()

    for attempt in itertools.count():
        name = f"reminder{number}.{attempt}"
        try:
            schedule("time.sleep", 0.1, name=name, next_run=datetime.now() + timedelta(seconds=20 * number))
            return name
        except django.db.Error as error:
            print(error, flush=True)
            django.db.connection.close()
            time.sleep(1)


def main():
    from django_q.models import Task  # needs django.setup()

    names = [add_reminder(number) for number in range(3)]
    django.db.connection.close()
    simrun("setup-complete")
    time.sleep(70)
    simrun("quiet", "1h")
    for _ in range(10):
        time.sleep(20)
        try:
            # A task that the broker delivers again keeps its row.
            counts = [Task.objects.filter(group=name).count() for name in names]
        except django.db.Error as error:
            print(error, flush=True)
            django.db.connection.close()
            continue
        if max(counts) > 1:
            fail("one schedule created two tasks")
        if all(counts):
            return
    fail("a scheduled task has no result")


django.setup()
main()
