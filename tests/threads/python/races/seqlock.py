"""A reader that tests the sequence number, but does not try again when it has changed."""

from race import fixed, run, show

seq = a = b = 0
bad = []


def writer():
    global seq, a, b
    for i in range(1, 301):
        seq += 1
        a = i
        b = i
        seq += 1


def reader():
    for _ in range(300):
        before = seq
        if before % 2:
            continue
        x = a
        y = b
        if fixed and seq != before:
            continue
        if x != y:
            bad.append(x)


run(writer, reader, 1)
show(bad, "two values that belong together were read apart")
