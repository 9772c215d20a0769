/* A program that is to start in an image: the options of `simrun start -root`, or the members of simrun.json. */
#ifndef IMAGE_REQUEST_H
#define IMAGE_REQUEST_H

struct root_request {
	const char *node;
	const char *source;                  /* PATH or PATH:TAG; NULL: the node has no root of its own */
	const char *entrypoint, *user, *cwd; /* NULL: the image's */
	const char *hostname;                /* NULL: the node's name */
	char *const *volumes;                /* as for volume_spec_parse(); may be NULL */
	char *const *argv;                   /* NULL or empty: the image's command */
	char *const *inherited;              /* the environment of the caller */
	char *const *env;                    /* variables that override all others; may be NULL */
};

#endif
