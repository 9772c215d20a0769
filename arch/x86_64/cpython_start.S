/* The header of the image (struct cpython_image), and its entry. */
	.section .header,"ax"
header:
	.long image_end - header, entry - header, import_names - header, api - header, 0
	.globl image
	.hidden image
	.set image, header

/* The thread comes from clone(), in a function call, so only the general registers are live. */
entry:
	pushfq
	.irp r, rax, rcx, rdx, rsi, rdi, r8, r9, r10, r11, rbp
	push %\r
	.endr
	mov %rsp, %rbp
	and $-16, %rsp
	call thread_created
	mov %rbp, %rsp
	.irp r, rbp, r11, r10, r9, r8, rdi, rsi, rdx, rcx, rax
	pop %\r
	.endr
	popfq
	ret $128
	.section .note.GNU-stack,"",@progbits
