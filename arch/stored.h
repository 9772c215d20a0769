#ifndef ARCH_STORED_H
#define ARCH_STORED_H

/* The architecture of a stored run that names none. */
#define ARCH_NAME_OF_OLD_RUNS "x86_64"

#endif
