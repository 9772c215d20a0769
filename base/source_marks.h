/* The marks around the source code that a page quotes, by which `simrun pack -mask` finds and removes it. */
#ifndef BASE_SOURCE_MARKS_H
#define BASE_SOURCE_MARKS_H

/* A page must escape every line of source, and put it between these two. */
#define SOURCES_BEGIN "<!--source-->"
#define SOURCES_END "<!--/source-->"

#endif
