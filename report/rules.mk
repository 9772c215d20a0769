# The source files of the HTML report are embedded in the program.
EMBEDDED_OBJS += $(B)/report/report_page_files.o

$(B)/report/report_page_files.o: report/report_page.S \
		$(addprefix report/,report_page.html report_page.css)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
