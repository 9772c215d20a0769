# shellcheck shell=bash disable=SC2154,SC2034
# A script stands in for ctest, and lists the tests that its arguments name.
enter ctest
capture cc -g -pthread suite.c -o suite
cat >ctest <<'END'
#!/bin/sh
case " $* " in *' --show-only=json-v1 '*) ;; *) exit 1 ;; esac
for name; do
	case $name in
	-*) ;;
	missing) jq -n '{name: "missing"}' ;;
	unselected) jq -n '{name: "unselected", command: ["echo", "1..0"]}' ;;
	done-first) jq -n '{name: "done-first", command: ["./suite", "healthy"]}' ;;
	dated) jq -n '{name: "dated", command: ["sh", "-c", "date +%m%d%H | grep -v 010100"]}' ;;
	endless) jq -n '{name: "endless", command: ["sh", "-c", "while :; do echo >/dev/null; done"]}' ;;
	*) jq -n --arg name "$name" '{name: $name, command: ["./suite", ($name | sub("-.*"; ""))]}' ;;
	esac
done | jq -s '{tests: .}'
END
chmod +x ctest
flaky=(simrun flaky -env FROM_CTEST=1 -shrink 6 -json "$json")
results() {
	jq -r '"\(.test):\(.result)"' "$json" | paste -sd' '
}
