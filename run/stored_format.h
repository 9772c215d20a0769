#ifndef RUN_STORED_FORMAT_H
#define RUN_STORED_FORMAT_H

#include "run/behaviour.h"

/*
 * The format number of new files, which is the last release that has changed the form of any. migrate() in
 * store/migrate/ converts the files with other numbers.
 */
enum { STORED_FORMAT = RELEASE_0_9_0 };

#endif
