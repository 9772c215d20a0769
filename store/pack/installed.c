#include "store/pack/installed.h"

#include "base/mem.h"
#include "run/host_files/record.h"
#include "store/pack/query.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MD5_DIGITS = 32 };

/* The last components of directories that a package manager, a toolchain or a build tool fills. */
static const char *const tool_directories[] = {
	"node_modules",
	".yarn/cache",
	".yarn/releases",
	".nvm/versions",
	"ms-playwright",
	"site-packages",
	"dist-packages",
	"lib/python[23].*",
	".pyenv/versions",
	"uv/python",
	"*.egg-info",
	"*.dist-info",
	".pytest_cache",
	"pkg/mod",
	"go-build",
	".cargo/registry",
	".cargo/git/checkouts",
	".rustup/toolchains",
	"cargo/registry",
	"rustup/toolchains",
	".fingerprint",
	".m2/repository",
	".m2/wrapper",
	".gradle/caches/modules-*",
	".gradle/wrapper",
	".sdkman/candidates",
	"maven-status",
	"lib/ruby",
	"vendor/bundle",
	".nuget/packages",
	".asdf/installs",
	"mise/installs",
	"hostedtoolcache",
};

static const char *const system_directories[] = {
	"/@(bin|sbin|lib|lib32|lib64)",
	"/usr?(/local)/@(bin|sbin|lib|lib32|lib64|libexec|include|share)",
	"/@(nix|gnu)/store",
	"/var/@(cache/fontconfig|lib/gems)",
	"/etc/@(fonts|terminfo|ssl/certs|pki/ca-trust/extracted|crypto-policies|ld.so.conf.d)",
};

static const char server_settings[] = "/usr/share/*/@(conf|config|etc)";

/* Files of /etc that count as installed by their name. They are generated, so no package lists their digest. */
static const char system_files[] =
	"/etc/@(ld.so.cache|ld.so.conf|ld-musl-*.path|passwd|group|shells|hosts|hostname|host.conf|resolv.conf|nsswitch.conf|"
	"gai.conf|services|protocols|networks|localtime|timezone|locale.alias|mime.types|os-release|default/locale)";

/* Recognizes installations: in a directory that contains `marker`, the entries that match `parts` are installed. */
static const struct toolchain {
	const char *marker, *parts;
} toolchains[] = {
	{"pyvenv.cfg", "@(pyvenv.cfg|bin|lib|lib64|include|share)"},
	{"conda-meta", "@(bin|sbin|lib|lib64|libexec|include|share|ssl|*-conda-linux-gnu)"},
	{"lib/jrt-fs.jar", "@(bin|conf|lib|jmods|release)"},
	{"src/runtime/runtime.go", "@(VERSION|go.env|api|bin|lib|misc|pkg|src)"},
	{"lib/rustlib", "@(bin|lib|libexec|share)"},
	{"bin/m2.conf", "@(bin|boot|lib)"},
	{"modules.txt", "*.*"},        /* go mod vendor, whose entries are names of hosts */
	{".cargo-checksum.json", "*"}, /* cargo vendor */
	{"composer/installed.json", "*"},
};

/* Returns the slash after the path's first directory, or after its first directory below `project`; or NULL. */
static const char *first_slash(const char *path, const char *project)
{
	const char *rest = project ? input_path_below(path, project) : NULL;

	return rest && *rest ? strchr(rest + 1, '/') : strchr(path + 1, '/');
}

static bool ends_with(const char *dir, const char *pattern)
{
	for (const char *at = dir; (at = strchr(at, '/'));)
		if (!fnmatch(pattern, ++at, FNM_PATHNAME))
			return true;
	return false;
}

static bool is_installation(const char *dir)
{
	for (size_t i = 0; i < ARRAY_LEN(system_directories); i++)
		if (!fnmatch(system_directories[i], dir, FNM_EXTMATCH))
			return true;
	for (size_t i = 0; i < ARRAY_LEN(tool_directories); i++)
		if (ends_with(dir, tool_directories[i]))
			return true;
	return false;
}

bool installed_by_path(const char *path, const char *project)
{
	bool found = !fnmatch(system_files, path, FNM_EXTMATCH);

	if (!fnmatch(server_settings, path, FNM_EXTMATCH | FNM_PATHNAME | FNM_LEADING_DIR))
		return false;
	for (const char *slash = first_slash(path, project); slash && !found; slash = strchr(slash + 1, '/')) {
		char *dir = xstrndup(path, (size_t)(slash - path));

		found = is_installation(dir);
		free(dir);
	}
	return found;
}

bool installed_by_marker(const char *path, const char *project)
{
	bool found = false;

	for (const char *slash = first_slash(path, project); slash && !found; slash = strchr(slash + 1, '/')) {
		char *part = xstrndup(slash + 1, strcspn(slash + 1, "/"));

		for (const struct toolchain *t = toolchains; !found && t < toolchains + ARRAY_LEN(toolchains); t++) {
			char *marker = xasprintf("%.*s/%s", (int)(slash - path), path, t->marker);

			found = !fnmatch(t->parts, part, FNM_EXTMATCH) && !access(marker, F_OK);
			free(marker);
		}
		free(part);
	}
	return found;
}

bool installed_as_default(const char *path, struct buf *conffiles)
{
	struct buf digest = {0};
	const char *line;
	char *start;
	bool same;

	if (!input_path_below(path, "/etc"))
		return false;
	if (!conffiles->len) {
		buf_addc(conffiles, '\n');
		pack_query((const char *[]){"dpkg-query", "-W", "-f", "${Conffiles}\\n", NULL}, conffiles,
			   &(struct err){0});
	}
	start = xasprintf("\n %s ", path);
	line = memmem(conffiles->data, conffiles->len, start, strlen(start));
	same = line && !pack_query((const char *[]){"md5sum", path, NULL}, &digest, &(struct err){0}) &&
	       !strncmp(line + strlen(start), digest.data, MD5_DIGITS);
	buf_clear(&digest);
	free(start);
	return same;
}
