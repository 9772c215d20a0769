/* The source files of the HTML report, as NUL-terminated strings. */
	.section .rodata
	.globl report_page_html, report_page_css
report_page_html:
	.incbin "engine/report/report_page.html"
	.byte 0
report_page_css:
	.incbin "engine/report/page/theme.css"
	.incbin "engine/report/report_page.css"
	.byte 0
	.section .note.GNU-stack,"",@progbits
