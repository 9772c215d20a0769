# The source files of a run's page are embedded in the program.
EMBEDDED_OBJS += $(B)/engine/report/page/run_page.embed.o

$(B)/engine/report/page/run_page.embed.o: engine/report/page/run_page.embed.S \
		$(addprefix engine/report/page/,run_page.html theme.css run_page.css model.js plot.js why.js log.js controls.js \
			sequence.css sequence.js)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
