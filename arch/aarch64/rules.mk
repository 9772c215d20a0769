# The program of arch/sources.h. simrun finds its functions by their unwind tables, as in other programs.
ifeq ($(ARCH),aarch64)
GUEST_SRCS += arch/aarch64/sources_guest.c
EMBEDDED_OBJS += $(B)/arch/aarch64/sources_blob.o

$(B)/read_sources: arch/aarch64/sources_guest.c $(GUEST_HEADERS)
	@mkdir -p $(B)
	$(call say,CC $<)
	$(Q)$(CC) $(GUESTFILE_CFLAGS) -fasynchronous-unwind-tables -fno-pie -nostdlib -static \
		-Wl,-z,noexecstack,-z,noseparate-code,-z,norelro,--eh-frame-hdr,--build-id=none -s -o $@ $<

$(B)/arch/aarch64/sources_blob.o: arch/aarch64/sources_blob.S $(B)/read_sources
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -DSOURCES_PROGRAM='"$(B)/read_sources"' -c -o $@ $<
endif
