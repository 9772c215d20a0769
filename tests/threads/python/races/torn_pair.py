"""A reader of two values that must agree: a seqlock without the retry."""

from race import fixed, run, show

seq = a = b = 0
bad = []


def writer():
    global seq, a, b
    for i in range(1, 201):
        seq += 1
        a = i
        b = -i
        seq += 1


def reader():
    for _ in range(200):
        for _ in range(20):
            before = seq
            x = a
            y = b
            if not fixed or (before % 2 == 0 and before == seq):
                if x != -y:
                    bad.append(x)
                break


run(writer, reader, 1)
show(bad, "the two values did not agree")
