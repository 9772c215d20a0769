#include "symptom/former.h"

#include "base/parse/json_get.h"
#include "base/parse/match.h"
#include "base/parse/prefix.h"

#include <string.h>

/* Releases up to 0.5.0 ended the name of a pytest case at " - ". */
static bool is_cut_name(const json_t *symptom, const char *key)
{
	const char *whole = json_text_at(symptom, "key"), *dash = strstr(whole, " - ");

	return dash && !strcmp(json_text_at(symptom, "format"), "pytest") && strlen(key) == (size_t)(dash - whole) &&
	       !strncmp(whole, key, strlen(key));
}

bool symptom_has_stored_key(const json_t *symptom, const char *key)
{
	return !strcmp(json_text_at(symptom, "key"), key) || is_cut_name(symptom, key) ||
	       (*key && !strcmp(json_text_at(symptom, "former_key"), key));
}

/* The text is "TEST: MESSAGE (FILE:LINE)", or "TEST fails (FILE:LINE)". It may lack the line or the location. */
json_t *former_assertion(const char *text, const char *test)
{
	const char *rest = text_after(text, test) ?: "", *message = text_after(rest, ": "), *open = strrchr(rest, '(');
	const bool is_located =
		open && open != message && text_matches(open, "^\\([^()]+(\\.[[:alpha:]]+|:[0-9]+)\\)$", NULL);
	const size_t n = !message ? 0 : is_located ? (size_t)(open - message) - 1 : strlen(message);

	return json_pack("{s:s%, s:s%}", "message", message ?: "", n, "location", is_located ? open + 1 : "",
			 is_located ? strlen(open) - 2 : 0);
}
