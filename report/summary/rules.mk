# The source files of a command's page are embedded in the program.
EMBEDDED_OBJS += $(B)/report/summary/page.embed.o

$(B)/report/summary/page.embed.o: report/summary/page.embed.S report/page/theme.css \
		$(addprefix report/summary/,page.html page.css tests.html tests.js live.js)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
