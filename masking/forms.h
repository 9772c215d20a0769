/* The other forms in which programs send and print a secret. matcher.h adds the escapes of single characters. */
#ifndef MASKING_FORMS_H
#define MASKING_FORMS_H

#include "base/strvec.h"

/*
 * Adds the value in base64 and percent-encoding, and decoded if it has percent-encoding itself.
 *
 * A login encodes the value together with other text, as in "user:VALUE". Its base64 then depends on its offset modulo
 * three, so each alphabet gives three forms. They lack the first and last digit if those have bits of the other text.
 */
void secret_add_encodings(const char *value, struct strvec *forms);
/* Adds its random words. A request has only the path of a webhook's URL, for example. */
void secret_add_random_words(const char *value, struct strvec *forms);

#endif
