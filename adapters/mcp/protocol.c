#include "adapters/mcp/protocol.h"

#include "adapters/mcp/mcp_tools.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "masking/masked_stream.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VERSION_KEY "io.modelcontextprotocol/protocolVersion"
#define CAPABILITIES_KEY "io.modelcontextprotocol/clientCapabilities"
#define SERVER_KEY "io.modelcontextprotocol/serverInfo"

enum { CACHE_MS = 3600 * 1000 }; /* the tools change only with the binary */

static const char *const version_names[] = {
	[MCP_2024_11_05] = "2024-11-05", [MCP_2025_03_26] = "2025-03-26", [MCP_2025_06_18] = "2025-06-18",
	[MCP_2025_11_25] = "2025-11-25", [MCP_2026_07_28] = "2026-07-28",
};

static const char instructions[] =
	"simrun runs unmodified programs and clusters in a deterministic simulation: the same seed gives the same run. "
	"Check a new test with simrun_run and faults \"none\", then look for bugs with simrun_hunt. Inspect a failure "
	"with simrun_read, simrun_replay, simrun_why and simrun_exec. After a fix, use simrun_retest, and keep the "
	"failure as a regression test with simrun_pin. For an existing test suite, use simrun_flaky.";

struct mcp_batch {
	json_t *responses;
	size_t references;
};

static void write_line(json_t *j)
{
	FILE *out = masked_fopen("-", "w", MASK_JSON);

	json_dumpf(j, out, JSON_COMPACT);
	json_decref(j);
	fputc('\n', out);
	fclose(out);
}

struct mcp_batch *mcp_batch_new(void)
{
	struct mcp_batch *batch = xnewn(struct mcp_batch, 1);

	*batch = (struct mcp_batch){.responses = json_array(), .references = 1};
	return batch;
}

void mcp_batch_release(struct mcp_batch *batch)
{
	if (!batch || --batch->references)
		return;
	if (json_array_size(batch->responses))
		write_line(batch->responses);
	else
		json_decref(batch->responses);
	free(batch);
}

struct mcp_request mcp_request_new(json_t *message, struct mcp_batch *batch, enum mcp_version negotiated)
{
	if (batch)
		batch->references++;
	return (struct mcp_request){.message = json_incref(message), .batch = batch, .version = negotiated};
}

json_t *mcp_param(const struct mcp_request *r, const char *key)
{
	return json_object_get(json_object_get(r->message, "params"), key);
}

json_t *mcp_meta(const struct mcp_request *r, const char *key)
{
	return json_object_get(mcp_param(r, "_meta"), key);
}

void mcp_drop(struct mcp_request *r)
{
	json_decref(r->message);
	mcp_batch_release(r->batch);
	*r = (struct mcp_request){0};
}

static void respond(struct mcp_request *r, const char *key, json_t *value)
{
	json_t *id = json_object_get(r->message, "id");
	json_t *response = json_pack("{s:O?, s:o, s:s}", "id", id, key, value, "jsonrpc", "2.0");

	if (r->batch)
		json_array_append_new(r->batch->responses, response);
	else
		write_line(response);
	mcp_drop(r);
}

static json_t *server_info(void)
{
	return json_pack("{s:s, s:s}", "name", "simrun", "version", SIMRUN_VERSION);
}

void mcp_reply(struct mcp_request *r, json_t *result)
{
	if (r->version >= MCP_2026_07_28) {
		json_object_set_new(result, "resultType", json_string("complete"));
		json_object_set_new(result, "_meta", json_pack("{s:o}", SERVER_KEY, server_info()));
	}
	respond(r, "result", result);
}

void mcp_refuse(struct mcp_request *r, enum mcp_error code, const char *text)
{
	respond(r, "error", json_pack("{s:i, s:o}", "code", (int)code, "message", json_bytes(text, strlen(text))));
}

void mcp_notify(const char *method, json_t *params)
{
	write_line(json_pack("{s:s, s:o, s:s}", "method", method, "params", params, "jsonrpc", "2.0"));
}

static bool find_version(const char *name, enum mcp_version *version)
{
	for (size_t i = 0; name && i < ARRAY_LEN(version_names); i++) {
		if (!strcmp(name, version_names[i])) {
			*version = (enum mcp_version)i;
			return true;
		}
	}
	return false;
}

static json_t *supported_versions(void)
{
	json_t *list = json_array();

	for (size_t i = ARRAY_LEN(version_names); i-- > 0;)
		json_array_append_new(list, json_string(version_names[i]));
	return list;
}

/* Applies the version that the request names, if any. Returns false after refusing the request. */
static bool apply_own_version(struct mcp_request *r, bool required)
{
	json_t *asked = mcp_meta(r, VERSION_KEY);

	if (!asked && !required)
		return true;
	if (!json_is_string(asked))
		mcp_refuse(r, MCP_INVALID_PARAMS, "_meta needs the string \"" VERSION_KEY "\"");
	else if (!find_version(json_string_value(asked), &r->version))
		respond(r, "error",
			json_pack("{s:i, s:s, s:{s:o, s:O}}", "code", (int)MCP_UNSUPPORTED_VERSION, "message",
				  "unsupported protocol version", "data", "supported", supported_versions(),
				  "requested", asked));
	else if (!json_is_object(mcp_meta(r, CAPABILITIES_KEY)))
		mcp_refuse(r, MCP_INVALID_PARAMS, "_meta needs the object \"" CAPABILITIES_KEY "\"");
	else
		return true;
	return false;
}

static json_t *description(void)
{
	return json_pack("{s:{s:{}}, s:s}", "capabilities", "tools", "instructions", instructions);
}

static void initialize(struct mcp_request *r, enum mcp_version *negotiated)
{
	json_t *result = description();

	if (!find_version(json_string_value(mcp_param(r, "protocolVersion")), negotiated) ||
	    *negotiated > MCP_LAST_HANDSHAKE)
		*negotiated = MCP_LAST_HANDSHAKE;
	json_object_set_new(result, "protocolVersion", json_string(version_names[*negotiated]));
	json_object_set_new(result, "serverInfo", server_info());
	mcp_reply(r, result);
}

static void reply_cacheable(struct mcp_request *r, json_t *result)
{
	if (r->version >= MCP_2026_07_28) {
		json_object_set_new(result, "ttlMs", json_integer(CACHE_MS));
		json_object_set_new(result, "cacheScope", json_string("public"));
	}
	mcp_reply(r, result);
}

static void discover(struct mcp_request *r)
{
	json_t *result = description();

	r->version = MCP_2026_07_28; /* the result has no older form */
	json_object_set_new(result, "supportedVersions", supported_versions());
	reply_cacheable(r, result);
}

bool mcp_answer(struct mcp_request *r, const char *method, enum mcp_version *negotiated)
{
	const bool discovers = !strcmp(method, "server/discover");

	if (!strcmp(method, "initialize")) {
		initialize(r, negotiated);
		return true;
	}
	if (!apply_own_version(r, discovers))
		return true;
	if (!strcmp(method, "tools/call"))
		return false;
	if (discovers)
		discover(r);
	else if (!strcmp(method, "tools/list"))
		reply_cacheable(r, json_pack("{s:o}", "tools", mcp_tools_list()));
	else if (!strcmp(method, "ping") && r->version < MCP_2026_07_28)
		mcp_reply(r, json_object());
	else
		mcp_refuse(r, MCP_NO_METHOD, "unknown method");
	return true;
}
