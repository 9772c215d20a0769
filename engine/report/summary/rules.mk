# The source files of a command's page are embedded in the program.
EMBEDDED_OBJS += $(B)/engine/report/summary/page.embed.o

$(B)/engine/report/summary/page.embed.o: engine/report/summary/page.embed.S engine/report/page/theme.css \
		$(addprefix engine/report/summary/,page.html page.css tests.html tests.js live.js)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
