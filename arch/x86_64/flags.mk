# For simrun, for all code that runs inside guests, and for the vDSO besides.
ARCH_CFLAGS :=
ARCH_GUEST_CFLAGS := -fcf-protection=none
ARCH_VDSO_CFLAGS := -mno-sse
