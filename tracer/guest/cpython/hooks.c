/*
 * Gives CPython switch points: before each line, before a lock is taken, and where a call returns into a line, as in
 * `d[k] += f()`. The code runs in guests, always with the interpreter's lock, except for thread_created().
 *
 * Lines come from a trace function and returns from a profile function. Both are set without an object, so
 * sys.gettrace() and sys.getprofile() do not show them. Locks come from wrappers in the method tables of _thread.lock
 * and _thread.RLock. Every thread of the module threading takes a lock as it starts, which gives it the two functions.
 */
#include "tracer/guest/hooks.h"

#include "binary/code/python_paths.h"
#include "tracer/guest/cpython/api.h"
#include "tracer/guest/cpython/image.h"

#include <stddef.h>

enum { SITES_MAX = 1 << 16, SLOTS = 2 * SITES_MAX, TRACERS_MAX = 4, METHODS_MAX = 16 };

/* cpython_start.S refers to these. */
#define IMPORT_MEMBER(result, name, ...) result (*name)(__VA_ARGS__); /* NOLINT(bugprone-macro-parentheses) */
#define IMPORT_NAME(result, name, ...) #name "\0"
struct {
	PY_IMPORTS(IMPORT_MEMBER)
} api;
const char import_names[] = PY_IMPORTS(IMPORT_NAME);
extern const struct cpython_image image __attribute__((visibility("hidden")));
void thread_created(void);

static struct hook_link link;

static bool same_text(const char *a, const char *b)
{
	while (*a && *a == *b)
		a++, b++;
	return *a == *b;
}

static void warn_once(bool *warned, const char *text)
{
	if (!*warned)
		hook_call(HOOK_WARN, text, 0);
	*warned = true;
}

/* ---- sites ---- */

static struct known_site {
	struct py_object *code; /* a reference, so that no other code gets its address */
	bool has_points;
	struct hook_site site;
} sites[SITES_MAX];
static unsigned nsites;
static uint32_t slots[SLOTS]; /* a hash table of 1 + an index into `sites` */

/* The text lives as long as the code. */
static const char *text_of(struct py_object *code, const char *attribute)
{
	struct py_object *value = api.PyObject_GetAttrString(code, attribute);
	const char *text = value ? api.PyUnicode_AsUTF8(value) : NULL;

	if (!text)
		api.PyErr_Clear();
	api.Py_DecRef(value);
	return text ? text : "";
}

static uint32_t first_line_of(struct py_object *code)
{
	struct py_object *value = api.PyObject_GetAttrString(code, "co_firstlineno");
	const long line = value ? api.PyLong_AsLong(value) : 0;

	api.PyErr_Clear();
	api.Py_DecRef(value);
	return line > 0 ? (uint32_t)line : 0;
}

/* The table has the line and the columns of each instruction. Its lines count from the function's first. */
static uint32_t digest_of(struct py_object *code)
{
	struct py_object *table = api.PyObject_GetAttrString(code, "co_linetable");
	const char *bytes = table ? api.PyBytes_AsString(table) : NULL;
	const long n = bytes ? api.PyBytes_Size(table) : 0;
	uint32_t digest = 0;

	for (long i = 0; i < n; i++)
		digest = hook_digest(digest, (uint8_t)bytes[i]);
	api.PyErr_Clear();
	api.Py_DecRef(table);
	return digest;
}

static void list_locals(struct py_object *code, char out[HOOK_TEXT_MAX])
{
	struct py_object *names = api.PyObject_GetAttrString(code, "co_varnames");
	size_t n = 0;

	for (long i = 0; names && i < api.PyTuple_Size(names); i++) {
		const char *name = api.PyUnicode_AsUTF8(api.PyTuple_GetItem(names, i));

		while (name && *name && n < HOOK_TEXT_MAX - 1)
			out[n++] = *name++;
		if (n < HOOK_TEXT_MAX - 1)
			out[n++] = ' ';
	}
	out[n] = 0;
	api.PyErr_Clear();
	api.Py_DecRef(names);
}

static void describe(struct known_site *known)
{
	struct hook_site *site = &known->site;
	const enum python_role role = python_role_of(site->source = text_of(known->code, "co_filename"));
	char locals[HOOK_TEXT_MAX];

	site->own = role == PYTHON_OWN;
	if (!site->own && (role == PYTHON_MACHINERY || site->kind == HOOK_ASSIGN))
		return;
	site->function = text_of(known->code, "co_qualname");
	site->function_line = first_line_of(known->code);
	site->function_digest = digest_of(known->code);
	if (site->kind == HOOK_LINE || site->kind == HOOK_ASSIGN) {
		list_locals(known->code, locals);
		site->variable = locals;
	}
	site->passive = site->kind == HOOK_UNLOCK;
	hook_define(site);
	site->variable = NULL;
	known->has_points = true;
}

/* The site of this kind in the frame's current line; NULL if it has no switch points. */
static struct hook_site *site_of(struct py_object *frame, enum hook_kind kind)
{
	static bool warned;
	const int number = frame && !api.PyErr_Occurred() ? api.PyFrame_GetLineNumber(frame) : 0;
	const uint32_t line = number > 0 ? (uint32_t)number : 0;
	struct py_object *code = line ? api.PyFrame_GetCode(frame) : NULL;
	uint64_t at = ((uintptr_t)code + ((uint64_t)line << 3) + kind) * UINT64_C(0x9e3779b97f4a7c15) >> 40;
	struct known_site *known;

	if (!code)
		return NULL;
	for (; slots[at % SLOTS]; at++) {
		known = &sites[slots[at % SLOTS] - 1];
		if (known->code == code && known->site.line == line && known->site.kind == kind) {
			api.Py_DecRef(code);
			return known->has_points ? &known->site : NULL;
		}
	}
	if (nsites == SITES_MAX) {
		warn_once(&warned, "a Python process has more than 65536 switch points; code that runs later has none");
		api.Py_DecRef(code);
		return NULL;
	}
	known = &sites[nsites++];
	slots[at % SLOTS] = nsites;
	known->code = code;
	known->site.line = line;
	known->site.kind = (uint8_t)kind;
	describe(known);
	return known->has_points ? &known->site : NULL;
}

static void pass(struct hook_site *site, const void *object)
{
	if (!site)
		return;
	if (hook_due(&link, site, (uintptr_t)object)) {
		struct py_thread *thread = api.PyEval_SaveThread();

		hook_park();
		api.PyEval_RestoreThread(thread);
	}
	hook_log(&link, site, (uintptr_t)object);
}

/* ---- lines ---- */

static int trace(struct py_object *context, struct py_object *frame, int event, struct py_object *value)
{
	if (event == PY_LINE)
		pass(site_of(frame, HOOK_LINE), NULL);
	return 0;
}

/* A thread has one trace function. That of the program, as of coverage or a debugger, is called by one of ours. */
static py_trace_fn *tracers[TRACERS_MAX];

static int trace_beside(unsigned i, struct py_object *context, struct py_object *frame, int event,
			struct py_object *value)
{
	static bool warned;
	int rc;

	trace(context, frame, event, value);
	rc = tracers[i](context, frame, event, value);
	if (!rc && event == PY_CALL && !warned && !((char *)frame)[PY_FRAME_TRACE_LINES] && site_of(frame, HOOK_ASSIGN))
		warn_once(&warned, "a trace function has turned off line events in a part of the Python program; "
				   "there only locks and calls are switch points");
	return rc;
}

#define TRACE_BESIDE(i)                                                                                                \
	static int trace_beside_##i(struct py_object *context, struct py_object *frame, int event,                     \
				    struct py_object *value)                                                           \
	{                                                                                                              \
		return trace_beside(i, context, frame, event, value);                                                  \
	}
TRACE_BESIDE(0)
TRACE_BESIDE(1)
TRACE_BESIDE(2)
TRACE_BESIDE(3)

static py_trace_fn *besides[TRACERS_MAX];

/* Returns our function that also calls `theirs`. */
static py_trace_fn *beside(py_trace_fn *theirs)
{
	static bool warned;

	for (unsigned i = 0; i < TRACERS_MAX; i++) {
		if (theirs == besides[i])
			return theirs;
		if (!tracers[i])
			tracers[i] = theirs;
		if (tracers[i] == theirs)
			return besides[i];
	}
	warn_once(&warned,
		  "a Python process uses too many trace functions; some threads have no switch points at lines");
	return theirs;
}

static py_trace_fn profile;

/* The program may replace the functions at any time. PyThreadState has c_profilefunc directly before c_tracefunc. */
static void keep_tracing(void)
{
	py_trace_fn **tracer = (py_trace_fn **)((char *)api.PyThreadState_Get() + image.trace_function);

	if (api.PyErr_Occurred())
		return;
	if (!*tracer)
		api.PyEval_SetTrace(trace, NULL);
	else if (*tracer != trace)
		*tracer = beside(*tracer);
	if (!tracer[-1])
		api.PyEval_SetProfile(profile, NULL);
}

static int profile(struct py_object *context, struct py_object *frame, int event, struct py_object *value)
{
	keep_tracing();
	if (event == PY_C_RETURN) {
		pass(site_of(frame, HOOK_ASSIGN), NULL);
	} else if (event == PY_RETURN && value) {
		struct py_object *caller = api.PyFrame_GetBack(frame);

		pass(site_of(caller, HOOK_ASSIGN), NULL);
		api.Py_DecRef(caller);
	}
	return 0;
}

/* ---- locks ---- */

static struct wrapped_method {
	py_method_fn *function;
	bool locks;
} methods[METHODS_MAX];
static unsigned nmethods;
static struct py_object *py_false;

static struct py_object *call_method(const struct wrapped_method *m, struct py_object *lock, void *a, void *b, void *c,
				     void *d)
{
	struct py_object *frame = api.PyEval_GetFrame(), *result;
	struct hook_site *unlock = site_of(frame, HOOK_UNLOCK); /* now, as the method may raise an exception */

	keep_tracing();
	if (m->locks)
		pass(site_of(frame, HOOK_LOCK), lock);
	result = m->function(lock, a, b, c, d);
	if (!m->locks || !result || result == py_false)
		pass(unlock, lock);
	return result;
}

/* clang-format off */
#define EACH_METHOD(F) F(0) F(1) F(2) F(3) F(4) F(5) F(6) F(7) F(8) F(9) F(10) F(11) F(12) F(13) F(14) F(15)
/* clang-format on */
#define WRAPPER(i)                                                                                                     \
	static struct py_object *wrapper_##i(struct py_object *lock, void *a, void *b, void *c, void *d)               \
	{                                                                                                              \
		return call_method(&methods[i], lock, a, b, c, d);                                                     \
	}
EACH_METHOD(WRAPPER)

static py_method_fn *wrappers[METHODS_MAX];

static void wrap_methods(struct py_object *module, const char *type_name)
{
	struct py_object *type = api.PyObject_GetAttrString(module, type_name);
	struct py_method *m = type ? *(struct py_method **)((char *)type + PY_TYPE_METHODS) : NULL;

	for (; m && m->name && nmethods < METHODS_MAX; m++) {
		const bool locks = python_path_has(m->name, "acquire") || same_text(m->name, "__enter__");

		if (!locks && !python_path_has(m->name, "release") && !same_text(m->name, "__exit__"))
			continue;
		methods[nmethods] = (struct wrapped_method){m->function, locks};
		m->function = wrappers[nmethods++];
	}
	api.PyErr_Clear();
	api.Py_DecRef(type);
}

/* ---- the start ---- */

/* The tables are filled here, because the image has no relocations. */
static int begin(void *unused)
{
	struct py_object *module;

	if (link.page || !hook_begin(&link))
		return 0;
	besides[0] = trace_beside_0;
	besides[1] = trace_beside_1;
	besides[2] = trace_beside_2;
	besides[3] = trace_beside_3;
#define SET_WRAPPER(i) wrappers[i] = wrapper_##i;
	EACH_METHOD(SET_WRAPPER)
	py_false = api.PyBool_FromLong(0);
	module = api.PyImport_ImportModule("_thread");
	if (module) {
		wrap_methods(module, "LockType");
		wrap_methods(module, "RLock");
	}
	api.PyErr_Clear();
	api.Py_DecRef(module);
	keep_tracing();
	return 0;
}

/* The creator of a thread may lack the interpreter's lock. The main thread makes the pending call when it has it. */
void thread_created(void)
{
	if (api.Py_IsInitialized())
		api.Py_AddPendingCall(begin, NULL);
}
