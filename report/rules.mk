# The source files of the HTML report are embedded in the program.
EMBEDDED_OBJS += $(B)/report/report_page.embed.o

$(B)/report/report_page.embed.o: report/report_page.embed.S \
		$(addprefix report/,report_page.html report_page.css page/theme.css)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
