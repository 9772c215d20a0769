/* Flat code without data, which begins with the section .entry. */
ENTRY(fast_entry)
SECTIONS
{
	.text 0 : { *(.entry) *(.text*) *(.rodata*) }
	.data : { *(.data*) *(.bss*) *(.got*) }
	/DISCARD/ : { *(.comment) *(.note*) *(.eh_frame*) }
}
ASSERT(SIZEOF(.data) == 0, "guests get only the code")
