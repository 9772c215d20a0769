/* The source files of a command's page, as NUL-terminated strings. */
	.section .rodata
	.globl summary_page_html, summary_page_css, summary_tests_html, summary_tests_js, summary_live_js
summary_page_html:
	.incbin "report/render/page.html"
	.byte 0
summary_page_css:
	.incbin "report/page/theme.css"
	.incbin "report/render/page.css"
	.byte 0
summary_tests_html:
	.incbin "report/render/tests.html"
	.byte 0
summary_tests_js:
	.incbin "report/render/tests.js"
	.byte 0
summary_live_js:
	.incbin "report/render/live.js"
	.byte 0
	.section .note.GNU-stack,"",@progbits
