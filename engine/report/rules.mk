# The source files of the HTML report are embedded in the program.
EMBEDDED_OBJS += $(B)/engine/report/report_page.embed.o

$(B)/engine/report/report_page.embed.o: engine/report/report_page.embed.S \
		$(addprefix engine/report/,report_page.html report_page.css page/theme.css)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
