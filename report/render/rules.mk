# The source files of a command's page are embedded in the program.
EMBEDDED_OBJS += $(B)/report/render/page.embed.o

$(B)/report/render/page.embed.o: report/render/page.embed.S report/page/theme.css \
		$(addprefix report/render/,page.html page.css tests.html tests.js live.js)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
