# `simrun sdk go` copies the Go SDK out of the program, so it works wherever simrun is installed.
EMBEDDED_OBJS += $(B)/cli/sdk/go_files.embed.o

$(B)/cli/sdk/go_files.embed.o: cli/sdk/go_files.embed.S LICENSE sdk/go/go.mod $(wildcard sdk/go/*.go)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
