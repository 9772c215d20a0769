# The code that answers syscalls inside guests. It must leave the vector registers alone.
GUEST_SRCS += tracer/guest/vdso/fast_calls.c
EMBEDDED_OBJS += $(B)/tracer/guest/fast_blob.o
FAST_CALLS_SRCS := tracer/guest/vdso/fast_calls.c vclock/backlog.c vclock/clock.c
OBJCOPY ?= objcopy

$(B)/fast_calls.bin: $(FAST_CALLS_SRCS) tracer/guest/vdso/fast_calls.lds tracer/guest/fast_page.h tracer/guest/vdso.h \
		vclock/backlog.h vclock/clock.h
	@mkdir -p $(B)
	$(call say,CC $<)
	$(Q)$(CC) $(VDSO_CFLAGS) -mgeneral-regs-only -ffunction-sections -nostdlib -static -Wl,--gc-sections \
		-Wl,--build-id=none -Wl,-T,tracer/guest/vdso/fast_calls.lds -o $(B)/fast_calls.elf $(FAST_CALLS_SRCS)
	$(Q)$(OBJCOPY) -O binary -j .text $(B)/fast_calls.elf $@

$(B)/tracer/guest/fast_blob.o: tracer/guest/fast_blob.S $(B)/fast_calls.bin
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -DFAST_CALLS_BIN='"$(B)/fast_calls.bin"' -c -o $@ $<
