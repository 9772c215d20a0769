/* The header of the image (struct cpython_image), and its entry. */
	.section .header,"ax"
header:
	.long image_end - header, entry - header, import_names - header, api - header, 0
	.globl image
	.hidden image
	.set image, header

/*
 * The thread comes from clone(), in a function call, so only the general registers are live. The return address is on
 * top of the stack. Returning needs a register: x17, which any call may lose to the linker's veneers.
 */
entry:
	mrs x17, nzcv
	.irp pair, "x0, x1", "x2, x3", "x4, x5", "x6, x7", "x8, x9", "x10, x11", "x12, x13", "x14, x15", "x16, x17", "x18, x30"
	stp \pair, [sp, #-16]!
	.endr
	bl thread_created
	.irp pair, "x18, x30", "x16, x17", "x14, x15", "x12, x13", "x10, x11", "x8, x9", "x6, x7", "x4, x5", "x2, x3", "x0, x1"
	ldp \pair, [sp], #16
	.endr
	msr nzcv, x17
	ldr x17, [sp], #16
	ret x17
	.section .note.GNU-stack,"",%progbits
