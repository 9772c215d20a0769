/* The rules are those of "User" in config.md of the OCI image specification. */
#include "tracer/roots/user.h"

#include "base/array.h"
#include "base/mem.h"
#include "kernel/cred.h"

#include <grp.h>
#include <pwd.h>
#include <stdlib.h>

static bool parse_id(const char *text, uint32_t *id)
{
	const unsigned long long n = strtoull(text, NULL, 10);

	if (!*text || text[strspn(text, "0123456789")] || n >= UINT32_MAX)
		return false;
	*id = (uint32_t)n;
	return true;
}

/* A number needs no entry. *name is that of the entry, on the heap. */
static bool find_user(struct root_user *out, FILE *passwd, const char *user, char **name)
{
	const bool numeric = parse_id(user, &out->uid);

	for (const struct passwd *p; passwd && (p = fgetpwent(passwd));) {
		if (numeric ? p->pw_uid != out->uid : strcmp(p->pw_name, user) != 0)
			continue;
		*out = (struct root_user){p->pw_uid, p->pw_gid, p->pw_dir && *p->pw_dir ? xstrdup(p->pw_dir) : NULL};
		*name = xstrdup(p->pw_name);
		return true;
	}
	return numeric || !strcmp(user, "root");
}

static bool find_group(uint32_t *gid, FILE *groups, const char *group)
{
	if (parse_id(group, gid))
		return true;
	for (const struct group *g; groups && (g = fgetgrent(groups));) {
		if (!strcmp(g->gr_name, group)) {
			*gid = g->gr_gid;
			return true;
		}
	}
	*gid = 0;
	return !strcmp(group, "root");
}

static void add_group(struct node_root *r, uint32_t gid)
{
	for (unsigned i = 0; i < r->ngroups; i++)
		if (r->groups[i] == gid)
			return;
	if (r->ngroups == CRED_GROUPS_MAX)
		return;
	ARRAY_APPEND(r->groups, r->ngroups, gid);
}

static void add_memberships(struct node_root *r, FILE *groups, const char *name)
{
	for (const struct group *g; groups && (g = fgetgrent(groups));)
		for (char **member = g->gr_mem; *member; member++)
			if (!strcmp(*member, name))
				add_group(r, g->gr_gid);
}

int root_user_find(struct root_user *out, struct sim *s, struct node_root *r, const char *text, struct err *e)
{
	FILE *passwd = inside_read(s, r, "/etc/passwd"), *groups = inside_read(s, r, "/etc/group");
	char *group = xstrdup(text), *user = strsep(&group, ":"), *name = NULL;
	int rc = 0;

	*out = (struct root_user){0};
	if (!find_user(out, passwd, *user ? user : "0", &name))
		rc = err_set(e, 0, "its /etc/passwd has no user '%.100s'; give a number", user);
	else if (group && *group && !find_group(&out->gid, groups, group))
		rc = err_set(e, 0, "its /etc/group has no group '%.100s'; give a number", group);
	r->ngroups = 0;
	add_group(r, out->gid);
	if (name && !(group && *group))
		add_memberships(r, groups, name);
	if (!out->home)
		out->home = xstrdup(out->uid ? "/" : "/root");
	if (passwd)
		fclose(passwd);
	if (groups)
		fclose(groups);
	free(user);
	free(name);
	return rc;
}

int root_group_add(struct sim *s, struct node_root *r, const char *group, struct err *e)
{
	FILE *groups = inside_read(s, r, "/etc/group");
	uint32_t gid;
	const bool found = find_group(&gid, groups, group);

	if (groups)
		fclose(groups);
	if (!found)
		return err_set(e, 0, "its /etc/group has no group '%.100s'; give a number", group);
	add_group(r, gid);
	return 0;
}
