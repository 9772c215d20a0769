# The source files of the timeline page are embedded in the program.
EMBEDDED_OBJS += $(B)/checker/report/timeline.embed.o

$(B)/checker/report/timeline.embed.o: checker/report/timeline.embed.S \
		$(addprefix checker/report/,timeline.html timeline.css timeline.js timeline_controls.js)
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -c -o $@ $<
