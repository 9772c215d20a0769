/*
 * Command-line options as a table: parsing, -h and the options in simrun(1) (tools/manual_page.py) are made from it.
 *
 * One or two dashes are the same; a value is the next word or follows "=". -j2 and --jobs mean -j. Options end at the first
 * word that is none, or after "--".
 */
#ifndef TRACER_OPTIONS_H
#define TRACER_OPTIONS_H

#include "base/buf.h"
#include "base/err.h"
#include "base/text.h"
#include "run/option.h"

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum { OPTIONS_HELP = -2 }; /* -h was given */

/*
 * Parses argv[0..argc). The index of the first word after the options, -1 with *e filled in, or OPTIONS_HELP.
 * Options marked OPTION_REPRO are appended to *repro (may be NULL), quoted for a shell, each followed by a space.
 */
int options_parse(const struct option *table, void *to, int argc, char **argv, struct buf *repro, struct err *e);
/*
 * The same for a command whose options and operands come in any order. Calls `operand`, which returns 0 or -1, for each word that
 * is not an option and for each word after "--". Returns 0, -1 with *e filled in, or OPTIONS_HELP.
 */
int options_parse_mixed(const struct option *table, void *to, int argc, char **argv,
                        int (*operand)(void *to, const char *word, struct err *e), struct err *e);
/* Stores the value of one option, as the parsers do. Returns 0, or -1 with *e. */
int option_set(const struct option *o, void *to, const char *value, struct err *e);
/* Says that a command does not honour an option of a run, and which commands do. Returns -1. */
int option_refuse(const struct option *o, const char *command, struct err *e);
/* The option that a word such as "-j" or "--j=2" names, or NULL. */
const struct option *options_named(const struct option *table, const char *word);
/* 2 if the word is an option whose value is the next word, else 1. */
int option_words(const struct option *table, const char *word);
void option_help(const struct option *o, FILE *out);
void options_help(const struct option *table, FILE *out);

/* Values. Each takes the whole text or fails with a message that says what would be right. */
int parse_epoch(const char *s, int64_t *seconds, struct err *e);      /* 2027-01-01[T00:00:00Z] or @SECONDS */

#endif
