"""A product of matrices, which the threads of numpy's BLAS share; between products they wait for work, at first without a call."""
import numpy

a = numpy.arange(250_000, dtype=float).reshape(500, 500) % 7
b = a
for _ in range(4):
    b = (b @ a) % 11
print("ok", int(b.sum()))
