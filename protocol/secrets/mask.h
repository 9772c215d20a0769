/* Masks the secrets that their form reveals. masking/values.h also masks values that are known from elsewhere. */
#ifndef PROTOCOL_SECRETS_MASK_H
#define PROTOCOL_SECRETS_MASK_H

/* Overwrites the secrets of a command, a URL or one of simrun's own lines with stars. */
void secret_mask_line(char *line);

#endif
