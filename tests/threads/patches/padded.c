/* A function symbol on the zeros before other code, as Go's runtime.etext is before the PLT. */
#include <pthread.h>

int after_zeros(void);

/* From the symbol on, the last zero and the MOV decode as one instruction of six bytes. */
__asm__(".text; .balign 64\n"
	".type end_of_text, @function\n"
	"end_of_text: .cfi_startproc; .zero 3; .cfi_endproc\n"
	"after_zeros: mov $7, %eax; ret; .fill 32, 1, 0xcc");

static void *idle(void *arg)
{
	return arg;
}

int main(void)
{
	pthread_t t;

	return pthread_create(&t, NULL, idle, NULL) || pthread_join(t, NULL) || after_zeros() != 7;
}
