#include "image/engine.h"

#include "base/mem.h"
#include "image/digest.h"
#include "image/host_program.h"
#include "image/name.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const programs[] = {"docker", "podman"};

/* Podman prints an id without the name of its algorithm. */
static bool is_id(const char *text)
{
	char *digest = xasprintf("%s%s", strncmp(text, "sha256:", strlen("sha256:")) ? "sha256:" : "", text);
	const bool valid = blob_digest_is_valid(digest);

	free(digest);
	return valid;
}

static int inspect(struct engine_image *out, const char *name, struct err *e)
{
	const char *const argv[] = {out->program, "image", "inspect", "--format", "{{.Id}}", name, NULL};
	struct buf text = {0};
	int rc = host_program_output(argv, &text, NULL, e);

	if (!rc) {
		snprintf(out->id, sizeof out->id, "%.*s", (int)strcspn(text.data, "\n"), text.data);
		if (!is_id(out->id))
			rc = err_set(e, 0, "%s image inspect printed no image id", out->program);
	}
	buf_clear(&text);
	return rc;
}

int engine_image_find(struct engine_image *out, const char *name, struct err *e)
{
	struct buf reasons = {0};
	int rc = -1;

	if (!image_name_is_valid(name))
		return err_set(e, 0, "invalid image name; expected one such as redis:7");
	for (size_t i = 0; rc < 0 && i < ARRAY_LEN(programs); i++) {
		struct err why = {0};

		out->program = programs[i];
		rc = inspect(out, name, &why);
		if (rc < 0 && why.code != ENOENT)
			buf_addf(&reasons, "%s; ", why.msg);
	}
	if (rc < 0 && reasons.len)
		err_set(e, 0, "%ssimrun never pulls, so pull or build the image first", reasons.data);
	else if (rc < 0)
		err_set(e, 0, "neither docker nor podman is installed; name an archive of the image (-images FILE)");
	buf_clear(&reasons);
	return rc;
}

/* By id, because the name may have moved since, and because `docker save redis` saves every tag. */
int engine_image_save(const struct engine_image *image, int fd, struct err *e)
{
	return host_program_run((const char *const[]){image->program, "save", image->id, NULL}, fd, e);
}
