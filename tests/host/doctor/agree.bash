# shellcheck shell=bash
# Sourced by the doctor tests, in the checkout: a work directory with simrun and refuse, and comparisons of doctor with a run.
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
have_namespaces 'hosts that lack something' 'the tests start from a host that has them' || done_testing
export SIMRUN_SANDBOX=namespaces # or most of these hosts would get the plain one
work=$(mktemp -d /tmp/simrun-doctor-XXXXXX)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
cp "${SIMRUN:-./simrun}" "$work/simrun" && cp tests/host/doctor/imitate.sh "$work/" || exit 1
gcc -o "$work/refuse" tests/host/doctor/refuse.c -lseccomp || exit 1
chmod 777 "$work"
cd "$work" || exit 1
# shellcheck disable=SC2034
as_user=(setpriv --reuid 65534 --regid 65534 --clear-groups)

# Runs doctor and a simulation behind the prefix. Sets doctor, run (their output), doctor_status and run_status.
both() { # PREFIX...
	doctor=$(timeout -k 5 60 "$@" ./simrun doctor 2>&1)
	doctor_status=$?
	run=$(timeout -k 5 60 "$@" ./simrun -faults none /bin/sh -c 'echo written >file && cat file' 2>&1)
	run_status=$?
	rm -rf .simrun
}

conclude() { # NAME STATUS
	if [ "$2" = 0 ]; then
		ok "$1"
	else
		not_ok "$1" "doctor: status $doctor_status"$'\n'"$doctor"$'\n'"run: status $run_status"$'\n'"$run"
	fi
}

works() { # NAME PREFIX...
	both "${@:2}"
	[[ $doctor_status$run_status = 00 && $run = *written* && $doctor != *FAIL* && $doctor = *'can run simulations' ]]
	conclude "$1: doctor passes, and so does a run" $?
}

# Both end with 125, and both give the advice (an extended regular expression) in one line.
fails() { # NAME ADVICE PREFIX...
	both "${@:3}"
	[[ $doctor_status = 125 && $run_status = 125 && $doctor = *'cannot run simulations yet' ]] &&
		grep -A 1 '^FAIL run ' <<<"$doctor" | grep -qE "to do: $2" && grep -qE "to do: $2" <<<"$run"
	conclude "$1: doctor and a run fail, and name the remedy" $?
}
