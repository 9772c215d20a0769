/* A growing list of strings. */
#ifndef BASE_STRVEC_H
#define BASE_STRVEC_H

#include <stdbool.h>
#include <stddef.h>

struct strvec {
	char **v; /* NULL-terminated once it holds anything; owned, as are the strings */
	size_t n;
};

void strvec_add(struct strvec *l, const char *s);
void strvec_addf(struct strvec *l, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
bool strvec_has(const struct strvec *l, const char *s);
void strvec_clear(struct strvec *l);

#endif
