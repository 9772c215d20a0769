#include "tracer/sandbox/set_id.h"

#include "kernel/cred.h"
#include "run/behaviour.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/remount.h"

#include <errno.h>
#include <linux/capability.h>
#include <string.h>

static bool has_set_id_files; /* a supervisor executes one run */

void set_id_note_mode(struct sim *s, mode_t mode)
{
	if (S_ISREG(mode) && (mode & (S_ISUID | S_ISGID)) && run_has(s->cfg, BEHAVIOUR_WRITES_CLEAR_SET_ID))
		has_set_id_files = true;
}

/* Follows setattr_should_drop_suidgid() in Linux's fs/attr.c. */
void set_id_clear(struct sim *s, int fd)
{
	struct proc *p = s->kern.current ? s->kern.current->proc : NULL;
	struct elevation el;
	struct stat st;
	mode_t lost;

	if (!has_set_id_files || !p || cred_capable(&s->kern, p, CAP_FSETID) || view_fstat(fd, &st) < 0)
		return;
	lost = st.st_mode & S_ISUID;
	if ((st.st_mode & S_IXGRP) || !cred_in_group(&s->kern, p, st.st_gid))
		lost |= st.st_mode & S_ISGID;
	if (!lost || !S_ISREG(st.st_mode) || elevation_begin(&el) < 0)
		return;
	if (view_chmod(fd, st.st_mode & ALLPERMS & ~lost) < 0)
		sim_warn(s, "a write could not clear a file's set-user-ID or set-group-ID bit: %s", strerror(errno));
	elevation_end(&el);
}
