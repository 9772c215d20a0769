# `simrun init` copies these scripts out of the program, so it works wherever simrun is installed.
EMBEDDED_OBJS += $(B)/cli/starter/files.embed.o

$(B)/cli/starter/files.embed.o: cli/starter/files.embed.S cli/starter/compose.sh $(wildcard cli/starter/*/*.sh cli/starter/*/*.py sdk/python/src/simrun/*.py)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
