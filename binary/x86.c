#include "binary/x86.h"

#include "arch/x86_code.h"

bool insn_decode(const unsigned char *code, size_t n, ZydisDecodedInstruction *i, ZydisDecodedOperand *op)
{
	ZydisDecoder dec;

	X86_ONLY();
	ZydisDecoderInit(&dec, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
	return ZYAN_SUCCESS(ZydisDecoderDecodeFull(&dec, code, n, i, op));
}

unsigned detour_fits(const unsigned char *code, size_t n)
{
	ZydisDecodedOperand op[ZYDIS_MAX_OPERAND_COUNT];
	ZydisDecodedInstruction i;
	/* glibc jumps over a lock prefix; a repeated instruction is interrupted in its middle. */
	const ZydisInstructionAttributes no = ZYDIS_ATTRIB_HAS_LOCK | ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE |
					      ZYDIS_ATTRIB_HAS_REPNE;

	if (!insn_decode(code, n, &i, op) || i.length < JMP_LEN || (i.attributes & no))
		return 0;
	switch (i.meta.category) {
	case ZYDIS_CATEGORY_CALL:
	case ZYDIS_CATEGORY_COND_BR:
	case ZYDIS_CATEGORY_UNCOND_BR:
	case ZYDIS_CATEGORY_RET:
	case ZYDIS_CATEGORY_SYSCALL:
	case ZYDIS_CATEGORY_SYSRET:
	case ZYDIS_CATEGORY_INTERRUPT:
	case ZYDIS_CATEGORY_SYSTEM:
	case ZYDIS_CATEGORY_RDRAND:
	case ZYDIS_CATEGORY_RDSEED:
		return 0;
	default:
		return i.length;
	}
}
