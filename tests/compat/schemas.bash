# shellcheck shell=bash disable=SC2154
# The release's examples, and what it wrote in the earlier parts, fit the present JSON Schemas.
have 'the schemas' jsonschema || return 0
build_release
mapfile -t schema_arguments < <(
	find "$release/examples" -name simrun.json -printf '-config\n%p\n' -o -name '*.pin.json' -printf '-pin\n%p\n'
	for schema in result pin flaky; do
		[ ! -e "$work/reports/all.$schema" ] || printf '%s\n' "-$schema" "$work/reports/all.$schema"
	done
)
clean "the release's files fit the schemas" \
	"$("$top/tests/commands/schemas/validate.py" "${simrun%/*}" "${schema_arguments[@]}")"
