/* The server of gdb's remote protocol. Only gdb includes this file. */
#ifndef ADAPTERS_GDB_SERVER_H
#define ADAPTERS_GDB_SERVER_H

#include "adapters/gdb/packet.h"
#include "adapters/gdb/timeline.h"

struct server {
	struct timeline *timeline;
	struct connection connection;
	struct buf reply;
	bool over, detached;
	bool host_files; /* gdb reads programs from the host, and not from the sandbox */

	int pid;     /* that gdb knows; it stays the same when the node restarts */
	int thread;  /* whose registers gdb reads */
	int resumed; /* the thread that a reverse step is for; 0: the one that stopped */
	uint64_t passed_signals;
	int *files; /* the descriptors that gdb has opened */
	size_t nfiles;

	bool knows_module_id;
	uint32_t module_id_offset; /* of l_tls_modid in glibc's struct link_map */

	/* gdb calls a function in the process. */
	bool call_announced;
	int call_tid; /* the thread whose stack or instruction pointer differs from the run's; 0: none */
	uint64_t run_pc, run_sp;
};

/* A packet's handler gets the text after the packet's name, and appends to sv->reply. */
typedef void packet_handler(struct server *sv, const char *args);

/* server.c: returns when gdb has ended the session. */
void server_run(struct server *sv);
/* Parses "pPID.TID" or "TID", and advances *text. 0: any thread, or all. */
int server_parse_thread(const char **text);

/* control.c */
packet_handler control_continue, control_reverse_continue, control_reverse_step, control_why_stopped;
packet_handler control_insert_point, control_remove_point, control_pass_signals;
void control_describe_stop(const struct server *sv, struct buf *out);

/* memory.c */
packet_handler memory_read, memory_write, memory_read_registers, memory_write_registers;
packet_handler memory_symbol, memory_thread_local;
bool memory_fetch(struct server *sv, uint64_t address, void *to, size_t n);

/* files.c */
packet_handler files_open, files_read, files_stat, files_close;
/* Whether every program and library that the process has mapped is the same file on the host. */
bool files_same_on_host(struct server *sv);
void files_close_all(struct server *sv);

#endif
