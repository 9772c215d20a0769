/*
 * The schema of simrun.json, and what takes values from parsed JSON by it. Each member is one row, from which come the parser, its
 * errors (file, line, member and what would be right), simrun-config(5) and simrun init. For the parsers in run/config/ only.
 */
#ifndef TRACER_SCENARIO_READ_H
#define TRACER_SCENARIO_READ_H

#include "run/config/scenario.h"

enum { DEPTH_MAX = 8 };

/* A place in the file: the way to it from the top. */
struct step {
	const char *key; /* NULL: an element */
	size_t index;
	const struct field *field; /* NULL: the key is none of the schema's */
};

struct parser {
	struct scenario *sc;
	const char *name, *text;
	size_t n;
	struct step way[DEPTH_MAX];
	unsigned depth;
	struct err *e;
};

/* A member of an object. In texts, `this` is what one writes literally. */
struct field {
	const char *name;
	int (*take)(struct parser *p, const json_t *j, void *to);
	const char *example;          /* JSON that is right for it */
	const char *help;             /* one line, without a capital or a full stop */
	const char *more;             /* sentences that the manual adds, or NULL */
	const char *also;             /* another name for it, or NULL */
	const struct schema *objects; /* of the objects that it holds, or NULL */
	enum {
		INIT_COMMENT, /* simrun init writes the example as a comment, */
		INIT_ON,      /* or in force, */
		INIT_SPREAD,  /* or an array of one object, member by member */
		INIT_NONE,    /* or not at all: it changes the meaning of other members */
	} init;
};

/* A kind of object. */
struct schema {
	const char *title, *intro;   /* of its section in the manual; intro may be NULL */
	const struct field *fields;  /* up to one without a name */
	const struct schema *shared; /* whose members it has too, or NULL */
};

extern const struct schema scenario_schema; /* the whole file; all others are reached from it */
extern const struct schema program_schema, service_schema, network_schema;

/* The place goes along. */
void json_enter_key(struct parser *p, const char *key);
void json_enter_index(struct parser *p, size_t i);
void json_leave(struct parser *p);
unsigned json_line(const struct parser *p); /* of the place */
/* Each gives -1, with the error in *p->e. */
int json_fail(struct parser *p, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
int json_fail_example(struct parser *p, const char *what); /* with the example of the member that the place is in */
int json_wrong_type(struct parser *p, const json_t *j, const char *expected);

/* 0 with *out set (texts: the old one is freed), or -1 with the error. */
int json_take_text(struct parser *p, const json_t *j, char **out);
int json_take_bool(struct parser *p, const json_t *j, bool *out);
int json_take_count(struct parser *p, const json_t *j, int64_t *out); /* at least 1 */
int json_take_duration(struct parser *p, const json_t *j, int64_t *out); /* nanoseconds, at least 1 */
int json_take_delay(struct parser *p, const json_t *j, int64_t *out);    /* or 0 */
int json_take_strings(struct parser *p, const json_t *j, struct strvec *out);
int json_take_object(struct parser *p, const json_t *j, const struct schema *s, void *to);

/* scenario_program.c: a program or an array of them; a command; variables, as K=V */
int scenario_take_programs(struct parser *p, const json_t *j, enum role role);
int scenario_take_command(struct parser *p, const json_t *j, struct strvec *out);
int scenario_take_env(struct parser *p, const json_t *j, struct strvec *out);

/* scenario_workload.c: the member "generate". It is checked in its turn, and taken when the program's command is known. */
extern const struct schema generate_schema;
int scenario_check_generate(struct parser *p, const json_t *j, void *to);
int scenario_take_generate(struct parser *p, const json_t *j, struct program *program);

/* scenario_network.c: the member "network" */
int scenario_take_network(struct parser *p, const json_t *j, void *to);

#endif
