/* The source files of the timeline page, as NUL-terminated strings. */
	.section .rodata
	.globl timeline_html, timeline_css, timeline_js
timeline_html:
	.incbin "checker/report/timeline.html"
	.byte 0
timeline_css:
	.incbin "checker/report/timeline.css"
	.byte 0
timeline_js:
	.incbin "checker/report/timeline.js"
	.incbin "checker/report/timeline_controls.js"
	.byte 0
	.section .note.GNU-stack,"",@progbits
