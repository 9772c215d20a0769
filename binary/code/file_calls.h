/*
 * Finds the calls in a program's own code that change files, directly or through its other functions. It knows the
 * functions of the C, C++, Rust and Go libraries by their names. It cannot follow function pointers, and does not count
 * write(), which may as well go to a socket.
 */
#ifndef BINARY_CODE_FILE_CALLS_H
#define BINARY_CODE_FILE_CALLS_H

#include "binary/code/code_scan.h"

struct file_call {
	uint64_t caller, target;      /* the addresses of functions; the target is 0 for an imported one */
	uint32_t line;                /* as given to file_calls_add() */
	const char *library_function; /* the target's symbol, if that changes files by its name; otherwise NULL */
	bool changes_files;
	bool is_to_own; /* it does so through a function of the program; file_calls_end() sets this */
};

/* All zero but for `map` at first. */
struct file_calls {
	struct code_map *map;
	struct file_call *v;
	size_t n;
	struct map slots; /* the address of an entry of the GOT -> its Elf64_Rela */
	struct map known; /* the address of a function or of an imported symbol -> its name if that changes files, else
			     "" */
	bool has_slots;
};

/* What a call or a jump to another function leads to. Both members are zero for a call through a pointer. */
struct callee {
	uint64_t address;   /* 0 for an imported function */
	const char *symbol; /* if the call goes through the GOT; otherwise nullptr */
};

/* Returns whether the symbol is that of a library's function that changes files. It may be nullptr. */
bool file_calls_changes_files(const char *symbol);
/* Returns whether the call at `address` is the one in os.Open(), which Go inlines, and which only reads. */
bool file_calls_is_go_open(struct code_map *m, uint64_t address);
struct callee file_calls_callee(struct file_calls *calls, const struct code_insn *insn);
/* Records the instruction of function `f` if it is a call. */
void file_calls_add(struct file_calls *calls, const struct code_function *f, const struct code_insn *insn,
		    uint32_t line);
/* Marks the calls of the functions that change files through the recorded calls. */
void file_calls_end(struct file_calls *calls);
void file_calls_clear(struct file_calls *calls);

#endif
