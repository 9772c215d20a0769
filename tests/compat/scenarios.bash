# shellcheck shell=bash disable=SC2154,SC2016
# A release's runs and finds with Compose open in the present build.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with compose
cp -r "$release/examples/compose/uploads/." . && sed -i 's/-for 10s/-for 2s/' test.sh || exit 1
build_uploads
compose=(-compose compose.json -images images.tar)
as=(env "XDG_CACHE_HOME=$work/cache")
recorded 'a Compose file' 'all(.verdict == "pass")' "${compose[@]}" -faults none ./test.sh
run "$old" init "${compose[@]}" translated.json
run "$new" -q -c translated.json -faults none ./test.sh
ended 'its translation by simrun init is accepted' 0 'PASS seed 1 '
if [ -n "${EVERY_FIND-}" ]; then
	hunted 'a find with Compose' '.[1].faults | length > 0' "${compose[@]}" -shrink 8 -env UNSAFE=1 -faults power ./test.sh
	opens 'a find with Compose'
fi
# shellcheck disable=SC2034
as=()
