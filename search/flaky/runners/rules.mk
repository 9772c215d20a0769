# The scripts with which adapters list tests are embedded in the program.
EMBEDDED_OBJS += $(B)/search/flaky/runners/scripts.embed.o

$(B)/search/flaky/runners/scripts.embed.o: search/flaky/runners/scripts.embed.S \
		$(wildcard search/flaky/runners/scripts/*.*)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
