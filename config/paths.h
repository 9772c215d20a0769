/* Where simrun stores what it keeps between commands. */
#ifndef CONFIG_PATHS_H
#define CONFIG_PATHS_H

/* Where the command keeps run folders, in the launch directory. No guest sees it. */
#define RUNDIR_PARENT ".simrun"

#endif
