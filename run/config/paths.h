/* Where simrun stores what it keeps between commands. */
#ifndef CONFIG_PATHS_H
#define CONFIG_PATHS_H

/* Where the command keeps run folders, in the launch directory. No guest sees it. */
#define RUNDIR_PARENT ".simrun"

/* As mkdir -p. A RUNDIR_PARENT on the way gets a .gitignore. Returns 0, or -1 with errno. */
int make_directories(const char *path);

#endif
