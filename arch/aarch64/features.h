/* The features that guests are shown, for the files of this folder. */
#ifndef ARCH_AARCH64_FEATURES_H
#define ARCH_AARCH64_FEATURES_H

#include "arch/cpu.h"

/* A system register, as the instruction that reads it into x0. */
#define MRS(op1, crn, crm, op2) (0xd5380000u | (op1) << 16 | (crn) << 12 | (crm) << 8 | (op2) << 5)
#define MRS_TARGET 31u

#define MIDR MRS(0, 0, 0, 0)
#define PFR0 MRS(0, 0, 4, 0)
#define PFR1 MRS(0, 0, 4, 1)
#define ISAR0 MRS(0, 0, 6, 0)
#define ISAR1 MRS(0, 0, 6, 1)
#define MMFR2 MRS(0, 0, 7, 2)

/* The value of an ID register that agrees with the record's hwcaps. */
uint64_t features_id_register(const struct cpu_record *cpu, uint32_t id);

#endif
