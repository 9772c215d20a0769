/* The source files of a run's page, as NUL-terminated strings. */
	.section .rodata
	.globl run_page_html, run_page_css, run_page_js
run_page_html:
	.incbin "engine/report/page/run_page.html"
	.byte 0
run_page_css:
	.incbin "engine/report/page/theme.css"
	.incbin "engine/report/page/run_page.css"
	.incbin "engine/report/page/sequence.css"
	.byte 0
run_page_js:
	.incbin "engine/report/page/model.js"
	.incbin "engine/report/page/plot.js"
	.incbin "engine/report/page/why.js"
	.incbin "engine/report/page/log.js"
	.incbin "engine/report/page/sequence.js"
	.incbin "engine/report/page/controls.js"
	.byte 0
	.section .note.GNU-stack,"",@progbits
