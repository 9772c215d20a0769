/* The built code of vdso/fast_calls.c, as bytes of the program. */
	.section .rodata
	.globl fast_code_start, fast_code_end
fast_code_start:
	.incbin FAST_CALLS_BIN
fast_code_end:
	.section .note.GNU-stack,"",@progbits
