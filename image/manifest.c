#include "image/manifest.h"

#include "arch/arch.h"
#include "base/buf.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "image/digest.h"
#include "image/name.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PLATFORM "linux/" ARCH_OCI_NAME

enum { DOCUMENTS_MAX = 1000, NAMES_SHOWN = 300 /* bytes */ };

/* The first rule by which a name matches counts. */
enum rule {
	MATCH_NAME,        /* as in Docker */
	MATCH_LOCAL_BUILD, /* Podman calls what it builds localhost/NAME */
	MATCH_END,         /* "7" and "redis:7" both match "example/redis:7" */
	MATCH_RULES
};

struct search {
	const struct blobs *blobs;
	const char *tag;
	enum rule rule;
	struct manifest *found;
	bool found_baseline, several;
	bool tag_exists;
	unsigned documents;
	struct buf tags, platforms; /* for messages */
	struct err absent;          /* the last platform whose blobs are missing */
	struct err *e;
};

static void add_name(struct buf *list, const char *name)
{
	if (*name && list->len < NAMES_SHOWN)
		buf_addf(list, "%s%.100s", list->len ? ", " : "", name);
}

static bool same_full_name(const char *a, const char *b)
{
	char *x = image_name_full(a), *y = image_name_full(b);
	const bool same = !strcmp(x, y);

	free(x);
	free(y);
	return same;
}

static bool has_tag(struct search *s, const char *name)
{
	static const char local[] = "localhost/";
	const size_t n = strlen(name), wanted = s->tag ? strlen(s->tag) : 0;

	if (!s->tag)
		return true;
	if (s->rule == MATCH_NAME)
		return *name && same_full_name(name, s->tag);
	if (s->rule == MATCH_LOCAL_BUILD)
		return !strncmp(name, local, strlen(local)) && same_full_name(name + strlen(local), s->tag);
	return n >= wanted && !strcmp(name + n - wanted, s->tag) && (n == wanted || strchr(":/", name[n - wanted - 1]));
}

static bool has_digest(const struct search *s, const json_t *descriptor)
{
	const char *at = s->tag ? strchr(s->tag, '@') : NULL;

	return at && !strcmp(at + 1, json_text_at(descriptor, "digest"));
}

/* `j` is a descriptor's platform, or a configuration. */
static bool runs_here(struct search *s, const json_t *j)
{
	const char *os = json_text_at(j, "os"), *architecture = json_text_at(j, "architecture");
	char *platform = xasprintf("%s/%s", *os ? os : "linux", *architecture ? architecture : ARCH_OCI_NAME);
	const bool runs = !strcmp(platform, PLATFORM);

	if (!runs && strcmp(os, "unknown") != 0) /* an attestation */
		add_name(&s->platforms, platform);
	free(platform);
	return runs;
}

/* Takes over `m`. An image for every processor (v1; on Arm, v8) is preferred to later variants. */
static void offer(struct search *s, struct manifest *m, const char *variant)
{
	const bool baseline = !*variant || !strcmp(variant, "v1") || !strcmp(variant, "v8");

	if (!runs_here(s, m->config)) {
		manifest_clear(m);
	} else if (!s->found->config || (baseline && !s->found_baseline)) {
		manifest_clear(s->found);
		*s->found = *m;
		s->found_baseline = baseline;
	} else {
		s->several |= baseline && !json_equal(m->config, s->found->config);
		manifest_clear(m);
	}
}

/* ---- OCI layouts ---- */

static json_t *load_described(struct search *s, const json_t *descriptor)
{
	const char *digest = json_text_at(descriptor, "digest");
	char *path = blob_path(digest, s->e);
	json_t *j = NULL;

	if (path && ++s->documents > DOCUMENTS_MAX)
		err_set(s->e, 0, "it has more than %d manifests; name one image with PATH:TAG", DOCUMENTS_MAX);
	else if (path)
		j = blob_json(s->blobs, path, digest, s->e);
	free(path);
	return j;
}

static int visit_manifest(struct search *s, const json_t *j, const char *variant)
{
	const json_t *layers = json_object_get(j, "layers");
	struct manifest m = {.config = load_described(s, json_object_get(j, "config"))};

	if (!m.config)
		return -1;
	m.id = xstrdup(json_text_at(json_object_get(j, "config"), "digest"));
	for (size_t i = 0; i < json_array_size(layers); i++) {
		const char *digest = json_text_at(json_array_get(layers, i), "digest");
		char *path = blob_path(digest, s->e);

		if (!path) {
			manifest_clear(&m);
			return -1;
		}
		strvec_add(&m.layers, path);
		strvec_add(&m.digests, digest);
		free(path);
	}
	/* Signatures and other artifacts have a manifest too. */
	if (json_object_get(m.config, "rootfs"))
		offer(s, &m, variant);
	else
		manifest_clear(&m);
	return 0;
}

static int visit_descriptor(struct search *s, const json_t *descriptor)
{
	const json_t *platform = json_object_get(descriptor, "platform"), *entries;
	json_t *j;
	int rc = 0;

	/* An archive may lack the blobs of other platforms, and those of manifests that only refer to an image. */
	if (!runs_here(s, platform) || json_object_get(descriptor, "artifactType") ||
	    *json_text_at(json_object_get(descriptor, "annotations"), "io.containerd.manifest.subject"))
		return 0;
	j = load_described(s, descriptor);
	if (!j)
		return -1;
	entries = json_object_get(j, "manifests");
	for (size_t i = 0; !rc && i < json_array_size(entries); i++) {
		rc = visit_descriptor(s, json_array_get(entries, i));
		/* `docker save` writes the whole index, but only the variant that was pulled. */
		if (rc < 0 && s->e->code == ENOENT) {
			s->absent = *s->e;
			rc = 0;
		}
	}
	if (!entries)
		rc = visit_manifest(s, j, json_text_at(platform, "variant"));
	json_decref(j);
	return rc;
}

static int visit_index(struct search *s, const json_t *entries)
{
	for (size_t i = 0; i < json_array_size(entries); i++) {
		const json_t *descriptor = json_array_get(entries, i);
		const json_t *annotations = json_object_get(descriptor, "annotations");
		const char *name = json_text_at(annotations, "io.containerd.image.name");
		const char *reference = json_text_at(annotations, "org.opencontainers.image.ref.name");

		add_name(&s->tags, *name ? name : reference);
		if (!has_tag(s, name) && !has_tag(s, reference) && !has_digest(s, descriptor))
			continue;
		s->tag_exists = true;
		if (visit_descriptor(s, descriptor) < 0)
			return -1;
	}
	return 0;
}

/* ---- docker save ---- */

/* The configuration is named after its digest: HEX.json, or blobs/sha256/HEX. */
static int load_saved_config(struct search *s, const char *path, struct manifest *m)
{
	const char *name = path + strlen(path);

	while (name > path && !strchr("/:", name[-1]))
		name--;
	m->id = xasprintf("sha256:%.*s", (int)strcspn(name, "."), name);
	if (blob_digest_is_valid(m->id))
		m->config = blob_json(s->blobs, path, m->id, s->e);
	else
		err_set(s->e, 0, "manifest.json: the configuration '%.200s' is not named after its digest", path);
	if (m->config)
		return 0;
	manifest_clear(m);
	return -1;
}

static int visit_saved(struct search *s, const json_t *image)
{
	const json_t *tags = json_object_get(image, "RepoTags"), *layers = json_object_get(image, "Layers");
	struct manifest m = {0};
	bool wanted = !s->tag;

	for (size_t i = 0; i < json_array_size(tags); i++) {
		const char *name = json_string_value(json_array_get(tags, i));

		add_name(&s->tags, name ? name : "");
		wanted |= name && has_tag(s, name);
	}
	if (!wanted)
		return 0;
	s->tag_exists = true;
	if (load_saved_config(s, json_text_at(image, "Config"), &m) < 0)
		return -1;
	for (size_t i = 0; i < json_array_size(layers); i++) {
		const char *path = json_string_value(json_array_get(layers, i));

		strvec_add(&m.layers, path ? path : "");
		strvec_add(&m.digests, "");
	}
	offer(s, &m, "");
	return 0;
}

/* ---- both ---- */

static bool has_file(const struct blobs *b, const char *name)
{
	return !faccessat(b->dir, name, F_OK, AT_SYMLINK_NOFOLLOW);
}

/* Docker 25 and later write both formats, but leave an image without a tag out of index.json. */
static int visit_all(struct search *s)
{
	const bool layout = has_file(s->blobs, "oci-layout");
	json_t *j = layout ? blob_json(s->blobs, "index.json", NULL, s->e) : NULL;
	const json_t *entries = json_object_get(j, "manifests");
	int rc = layout && !j ? -1 : layout;

	if (json_array_size(entries)) {
		rc = visit_index(s, entries) < 0 ? -1 : 1;
	} else if (rc >= 0 && has_file(s->blobs, "manifest.json")) {
		json_decref(j);
		j = blob_json(s->blobs, "manifest.json", NULL, s->e);
		/* A root file system may have another file of this name. */
		rc = !j ? -1 : layout || json_object_get(json_array_get(j, 0), "Config");
		for (size_t i = 0; rc > 0 && i < json_array_size(j); i++)
			rc = visit_saved(s, json_array_get(j, i)) < 0 ? -1 : 1;
	}
	json_decref(j);
	return rc;
}

static int check_choice(const struct search *s)
{
	const char *tags = s->tags.len ? s->tags.data : "none";

	if (s->tag && !s->tag_exists && !s->tags.len) /* the classic store of Docker saves NAME@DIGEST so */
		return err_set(
			s->e, 0,
			"its images have no names, so simrun cannot find '%.200s'; save the image by a tag, or take it "
			"from the engine (with -compose, leave out -images)",
			s->tag);
	if (s->tag && !s->tag_exists && strchr(s->tag, '@'))
		return err_set(s->e, 0, "it records no image as '%.200s'; name the image by one of its tags: %s",
			       s->tag, tags);
	if (s->tag && !s->tag_exists)
		return err_set(s->e, 0, "no image has the tag '%.100s'; its tags: %s", s->tag, tags);
	if (s->several)
		return err_set(s->e, 0, "it holds several images; choose one with PATH:TAG; its tags: %s", tags);
	if (!s->found->config && s->absent.code)
		return err_set(s->e, 0, "%s", s->absent.msg);
	if (!s->found->config && s->platforms.len)
		return err_set(s->e, 0, "it has no image for " PLATFORM ", only for %s", s->platforms.data);
	return s->found->config ? 1 : err_set(s->e, 0, "it holds no image");
}

int manifest_find(struct manifest *out, const struct blobs *b, const char *tag, struct err *e)
{
	struct search s = {.blobs = b, .tag = tag, .found = out, .e = e};
	int rc;

	*out = (struct manifest){0};
	do {
		buf_clear(&s.tags);
		rc = visit_all(&s);
	} while (rc > 0 && tag && !s.tag_exists && ++s.rule < MATCH_RULES);
	if (rc > 0)
		rc = check_choice(&s);
	if (rc <= 0)
		manifest_clear(out);
	buf_clear(&s.tags);
	buf_clear(&s.platforms);
	return rc;
}

void manifest_clear(struct manifest *m)
{
	json_decref(m->config);
	free(m->id);
	strvec_clear(&m->layers);
	strvec_clear(&m->digests);
	*m = (struct manifest){0};
}
