# The source files of a run's page are embedded in the program.
EMBEDDED_OBJS += $(B)/report/page/run_page.embed.o

$(B)/report/page/run_page.embed.o: report/page/run_page.embed.S \
		$(addprefix report/page/,run_page.html theme.css run_page.css model.js plot.js why.js log.js controls.js \
			sequence.css sequence.js)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
