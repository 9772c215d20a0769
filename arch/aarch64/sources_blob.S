	.section .rodata
	.globl sources_program, sources_program_end
sources_program:
	.incbin SOURCES_PROGRAM
sources_program_end:
	.section .note.GNU-stack,"",@progbits
