/* The source files of a run's page, as NUL-terminated strings. */
	.section .rodata
	.globl run_page_html, run_page_css, run_page_js
run_page_html:
	.incbin "report/page/run_page.html"
	.byte 0
run_page_css:
	.incbin "report/page/theme.css"
	.incbin "report/page/run_page.css"
	.incbin "report/page/sequence.css"
	.byte 0
run_page_js:
	.incbin "report/page/model.js"
	.incbin "report/page/plot.js"
	.incbin "report/page/why.js"
	.incbin "report/page/log.js"
	.incbin "report/page/sequence.js"
	.incbin "report/page/controls.js"
	.byte 0
	.section .note.GNU-stack,"",@progbits
