// A reporter of Mocha for simrun flaky. It also selects and orders the tests.
'use strict';
const events = require('./events.cjs');

const exit = process.exit.bind(process); // a test file may replace it as it loads
const fileOf = (test) => events.relative(test.file || test.parent.file || '.');
const idOf = (test) => `${fileOf(test)} ${test.fullTitle()}`;
const testsOf = (suite) => [...suite.tests, ...suite.suites.flatMap(testsOf)];

// Returns the position of the suite's first test. Mocha skips the hooks of a suite without tests.
function arrange(suite) {
  const position = (test) => events.wanted.get(idOf(test)) ?? 0;
  const first = new Map(suite.suites.map((child) => [child, arrange(child)]));
  suite.bail(false);
  suite.tests = suite.tests.filter((test) => events.isWanted(idOf(test))).sort((a, b) => position(a) - position(b));
  suite.suites.sort((a, b) => first.get(a) - first.get(b));
  return Math.min(events.wanted.size, ...suite.tests.map(position), ...first.values());
}

module.exports = function report(runner) {
  const selected = (suite) => testsOf(suite).filter((test) => (test.fullTitle().search(runner._grep) >= 0) !== !!runner._invert);

  runner.on('start', () => {
    if (events.isListing) {
      const argv = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
      const entry = (test) => ({ id: idOf(test), loads: idOf(test), groups: [fileOf(test), ...test.parent.titlePath()] });
      events.list({ unit: 'mocha', argv, orders: true }, selected(runner.suite).map(entry));
      exit(0);
    }
    if (events.unfiltered) runner.grep(/.*/, false);
    if (events.asks) {
      const ids = [...events.wanted.keys()];
      events.endLoading(Math).forEach((position, i) => events.wanted.set(ids[position], i));
    } else if (events.wanted.size === 1) {
      events.endLoading(Math); // for the runs of its hunt
    }
    arrange(runner.suite);
  });
  runner.on('test', (test) => events.send('started', idOf(test)));
  runner.on('pass', (test) => events.report('passed', idOf(test)));
  runner.on('pending', (test) => test.type === 'test' && events.report('skipped', idOf(test)));
  runner.on('retry', (test, error) => {
    runner.failures++; // Mocha's exit status
    events.report('failed', idOf(test), error);
  });
  runner.on('fail', (failed, error) => {
    let tests = failed.type === 'test' ? [failed] : [failed.ctx?.currentTest].filter(Boolean);
    if (failed.type === 'hook' && /^"(before|after) all"/.test(failed.title)) tests = selected(failed.parent);
    for (const test of tests) events.report('failed', idOf(test), error);
    if (!tests.length) events.printError(error);
  });
  runner.on('end', events.end);
};
