/* Decides whether the expiry of keys could explain a violation, so that a hunt does not report it after idle time. */
#ifndef JUDGE_EXPIRY_H
#define JUDGE_EXPIRY_H

#include "checker/check.h"

/*
 * Returns whether the violation of this key is no expiry. That holds if each read of the counterexample has returned a
 * value, or if the store has kept a value that is older than the lost one, because old keys expire first. In a queue,
 * expiry also explains a dequeue that returns a later element, if the earlier one never comes out.
 */
bool expiry_is_ruled_out(const struct part_result *p);

#endif
