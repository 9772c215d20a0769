# For simrun, for all code that runs inside guests, and for the vDSO besides.
ARCH_CFLAGS := -fsigned-char
ARCH_GUEST_CFLAGS := -fsigned-char -mbranch-protection=none -mno-outline-atomics
# The kernel may guard the vDSO's pages, so its functions need landing pads. The file must fit into one page.
ARCH_VDSO_CFLAGS := -mgeneral-regs-only -mcmodel=tiny -mbranch-protection=bti -s
