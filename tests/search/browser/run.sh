#!/usr/bin/env bash
# simrun flaky finds the race of examples/playwright, and passes its fixed test. With the argument `list` it starts no
# browser.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/npm.bash
. "$top/tests/lib/npm.bash"
requires browser jq node npm
[ "${1-}" = list ] || requires browser chromium-headless-shell
out_file=$work/out json=$work/tests.json time_limit=3600
mkdir shop && cd shop || exit 1
cp -r "$top/examples/playwright/." .
if ! install_packages "$playwright"; then
	skip browser 'npm cannot install Playwright'
	done_testing
fi

answers 0 'npx playwright test' 'with Playwright' simrun flaky -list -json "$json" npx playwright test cart -g racy
equal 'its filters apply' "$(jq -r .test "$json")" 'cart.spec.js > racy: adds to the cart'
mkdir serial && echo 'module.exports = {};' >serial/playwright.config.js
cat >serial/options.spec.js <<'END'
const { test, expect } = require('@playwright/test');
test('options', () => expect(test.info().config).toMatchObject({ globalTimeout: 9000000, updateSnapshots: 'none', quiet: true }));
test('other', () => expect(1).toBe(2));
END
answers 0 'options reach the test' '^1 test: 1 passed' simrun flaky -runs 2 -timeout 10m \
	npx playwright test -c serial --global-timeout 9000000 -j 2 -u none -G other --quiet options
says 'or they are named' '^ignored: -j,'
rm serial/options.spec.js
if [ "${1-}" != list ]; then
	cat >serial/serial.spec.js <<'END'
const { test, expect } = require('@playwright/test');
test.describe.configure({ mode: 'serial' });
const cart = [];
test('fill', () => { cart.push('a'); });
test('buy', () => { expect(cart).toEqual(['a']); });
END
	answers 0 'a serial group' '^2 tests: 2 passed' simrun flaky -runs 2 -timeout 10m npx playwright test -c serial
	rm -r serial
	exits 1 'npm test' simrun flaky -runs 6 -timeout 10m -fail-on likely -json "$json" npm test
	says 'the cause' 'fails if the reply to GET /api/price is [0-9]{1,2} ms late'
	equal 'the fixed and the racy test' "$(jq -rs 'sort_by(.test)[].result' "$json" | xargs)" 'passed flaky'
	answers 1 'a find replays' '^the same run as recorded$' sh -c "$(jq -rs '[.[].finds[]][0].reproduce' "$json")"
	answers 0 'branches equal runs from the beginning' '^1 test: 1 passed' \
		simrun flaky -check -runs 4 -timeout 10m npx playwright test cart -g fixed
fi
done_testing
