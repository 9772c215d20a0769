# shellcheck shell=bash disable=SC2154
# Builds the release as $old, and its examples and test programs, against its own SDKs, into $programs.
# shellcheck source=tests/compat/checks.bash
. "$here/checks.bash"
build_release
old=$work/old/simrun
new=$work/new/simrun
programs=$work/programs
[ ! -d "$programs" ] || return 0
# Copies, which an ordinary user can reach.
install_as "$release/simrun" "$old"
install_as "$simrun" "$new"

# Prints the path of a folder of the release's tests. Since 0.3.0 these are in groups.
tests_of() { # GROUP/FOLDER
	if ((format < 4)); then echo "$release/tests/${1#*/}"; else echo "$release/tests/$1"; fi
}

# Writes images.tar for the example "uploads". The releases' own scripts could pack libraries that an image does not find.
build_uploads() {
	python3 "$top/tests/network/compose/example_images.py" images.tar uploads || exit 1
}

compile() { # PROGRAM SOURCE [FLAG...]
	gcc -D_GNU_SOURCE -O1 -pthread -I"$release/sdk/c" -I"$release/examples/lib" -o "$1" "${@:2}" sdk.o || exit 1
}

enter programs
mkdir kvlog liveness
gcc -O1 -c -o sdk.o "$release/sdk/c/simrun.c" || exit 1
for program in kvlog/{server,client} liveness/{server,client,finally}; do
	compile "$program" "$release/examples/$program.c"
done
compile prop "$release/tests/sdk/prop.c"
compile history "$release/tests/sdk/history.c"
compile spin "$(tests_of threads/waits)/spin.c"
# With optimisation, GCC 16 makes the increment one instruction. No release up to 0.9.0 can find a race within that.
compile counter "$(tests_of threads/races)/counter.c" -O0
gcc -O1 -pthread -o clocks "$here/clocks.c" || exit 1
gcc -shared -fPIC -I"$release" -o max_register.so "$release/examples/model/max_register.c" || exit 1
cp "$release/examples/kvlog/cluster.sh" kvlog
cp "$release/examples/liveness/simrun.json" liveness
cp "$release/examples/sdk/workload.sh" .

# Enters a new directory, which any user may write, with copies of these programs.
enter_with() { # NAME FILE...
	local file
	enter "stored-$1"
	for file in "${@:2}"; do cp -r "$programs/$file" . || exit 1; done
	chmod 777 .
}
