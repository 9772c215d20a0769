/* Nodes: which process tree is one, how it is started again, and what the driver sees of that. */
#ifndef TRACER_NODE_H
#define TRACER_NODE_H

#include "kernel/node.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct sim;
struct proc;
struct file;
struct fdtab;
struct kern;
struct fault;
struct listener_tree;

/*
 * A descriptor that a program was started with. Of a file the launch holds a reference. Of anything whose last close somebody
 * hears of (a pipe, a socket) it must not: such a one is looked for in the node when that goes down (node_keep_files()), and
 * is only used if it is still open there. Files have ids, since their memory is used again.
 */
struct saved_file {
	int fd;
	bool counted;
	struct file *file;
	uint64_t id;
};

/* All that execve needs to start a program again. Shared by the processes that a program forks. */
struct launch {
	unsigned refs;
	bool driver;         /* the driver's own: never the start of a node */
	char *path, *cwd;
	char *root;          /* of chroot(2), in the view; NULL: the view's own */
	char **argv, **envp; /* NULL-terminated */
	uint32_t uid, gid;   /* the effective ones at that exec */
	bool has_files;      /* the topmost program below the driver, or one that the script named: */
	struct saved_file *files; /* the descriptors that survived exec */
	size_t nfiles;
	uint64_t first_own_file;    /* files with a lower id existed before the exec */
	bool took_input;            /* its tree has read from such a pipe or socket */
	struct listener_tree *tree; /* auto_node.h; NULL: it has no socket that could listen */
};

struct launch *launch_new(const char *path, const char *cwd, char **argv, char **envp); /* copies; one reference */
struct launch *launch_ref(struct launch *l);                                            /* NULL is allowed */
void launch_unref(struct sim *s, struct launch *l);                                     /* NULL is allowed */
const char *launch_env(const struct launch *l, const char *name); /* the value, or NULL */
const char *launch_program(const struct launch *l);               /* the last component of argv[0] */

/* How a node's tree hangs in the simulation: node->host. */
struct nodehost {
	struct launch *launch;
	struct proc *root;  /* of the present incarnation; NULL while it is down */
	struct proc *held;  /* the root that was killed, kept as the driver's child until the restart; or NULL */
	bool crashing;      /* the tree is being killed by the simulator */
	bool over;          /* ended by itself or by the script: never started again */
	bool stopping;      /* a fault asked it to end: it will be started again */
	int asked;          /* the script asked it to end, by this signal: if it goes down before it has, it stays down; or 0 */
	int *closing;       /* pids of the servers that node_terminate() has asked to end; the root is asked when they have */
	size_t nclosing;
	uint64_t sent;      /* signals that other nodes have sent to its root: bit sig - 1 */
	int listener;       /* pid of the process that made it a node by listening; 0: it was named */
	struct listener_tree *tree;  /* auto_node.h; NULL: it was named */
	struct listener_tree *trees; /* of the driver: all of the run, as a list */
	bool exempt;        /* faults leave it alone, */
	const struct strvec *unlike; /* but for these kinds, of which it is the other way round; NULL: none */
	struct fdtab *kept; /* while it is down, or is being stopped: what it will be started with; or NULL */
	struct {
		uint64_t calls, disk_calls;
		uint64_t listed, state; /* of its disk, when a point was listed last, and now */
		int64_t last_ns;
		const char *last;   /* its last call */
		bool last_of_disk, stores;
		bool told, told_listed; /* it has sent something since its disk is as it is */
	} survey; /* survey.h */
	const struct fault *unpowered_by; /* the loss of power that has taken it down, until that ends; or NULL */
	struct fault *slow; /* the fault that makes its calls take longer; NULL: none */
};

static inline struct nodehost *node_host(const struct node *n)
{
	return n->host;
}

struct node *node_new(struct sim *s, const char *name);
struct node *node_find(struct sim *s, const char *name); /* or NULL */
void nodes_free(struct sim *s);
/* The topmost program below the driver that p is or descends from; NULL: p is the driver or a fork of it. */
struct proc *node_root_of(struct sim *s, struct proc *p);
/* The process has called exec with success; its hostproc.launch is set, `before` is what it was. */
void node_on_exec(struct sim *s, struct proc *p, const struct launch *before);
/* The process is about to end for the simulated kernel. */
void node_proc_ended(struct sim *s, struct proc *p);
/* Kills the whole tree without the driver hearing of it. The number of processes. */
unsigned node_crash(struct sim *s, struct node *n);
/*
 * SIGTERM for a node that is up. A root that would just die of it (sh -c, a start script) would take its servers along unasked:
 * the topmost processes that handle the signal get it first.
 */
void node_terminate(struct sim *s, struct node *n);
/* The wait status of its root is that of a signal which the script, or another node, has sent. */
bool node_killed_by_others(const struct node *n, int status);
/* Before it goes down: keeps what it is to be started with open. node_crash() does so itself. */
void node_keep_files(struct sim *s, struct node *n);
/* 0 or -errno. One that the script asked to end before it went down ends for good instead. */
int node_restart(struct sim *s, struct node *n);
/* Starts a program as a node without anybody's forking it; *rc is 0 or -errno. */
struct node *node_start(struct sim *s, const char *name, struct launch *l, int *rc);
/* The script killed a node that is down: it will not be started again (kern.held_killed). */
void node_killed_down(struct kern *k, struct proc *held, int status);
/* p, of another node than the sender, was sent the signal. */
void node_signalled(struct sim *s, struct proc *sender, struct proc *p, int sig);

#endif
