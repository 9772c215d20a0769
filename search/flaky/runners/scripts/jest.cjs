// A reporter of Jest for simrun flaky.
'use strict';
const events = require('./events.cjs');

const idOf = (test) => [...test.ancestorTitles, test.title].join(' ');

// jest-circus reads these two members of its state once the file has loaded.
function askForSeed(global) {
  const state = global[Object.getOwnPropertySymbols(global).find((key) => key.description === 'JEST_STATE_SYMBOL')];
  if (!state) return;
  const { seed, randomize } = state;
  let answer;
  const shuffle = () => (answer ??= events.endLoading(global.Math))[0];
  Object.defineProperties(state, {
    seed: { enumerable: false, get: () => shuffle() || seed, set() {} },
    randomize: { enumerable: false, get: () => shuffle() > 0 || randomize, set() {} },
  });
}

// A setup file would reach that state too, but would change the keys of Jest's cache.
function watchRuntime() {
  for (const [file, { exports }] of Object.entries(require.cache)) {
    const runtime = file.endsWith('/jest-runtime/build/index.js') && exports.default?.prototype;
    const original = runtime?.setGlobalsForRuntime;
    if (!original) continue;
    runtime.setGlobalsForRuntime = function setGlobalsForRuntime(...args) {
      askForSeed(this._environment?.global ?? {});
      return original.apply(this, args);
    };
  }
}

module.exports = class {
  constructor(config) {
    this.config = config;
    this.seen = new Set();
    if (events.asks) watchRuntime();
  }

  onTestCaseStart(file, test) {
    if (!events.isListing) events.send('started', idOf(test));
  }

  onTestCaseResult(file, test) {
    if (events.isListing) return;
    if (test.invocations > 1 && test.status === 'passed') this.reportRetry(test);
    this.seen.add(`${test.status} ${idOf(test)}`);
    events.report(['passed', 'failed'].includes(test.status) ? test.status : 'skipped', idOf(test), test.failureMessages[0]);
  }

  reportRetry(test) {
    if (!events.isWanted(idOf(test))) return;
    this.error = 'it passed only on a retry';
    if (!this.seen.has(`failed ${idOf(test)}`)) events.report('failed', idOf(test), test.retryReasons?.[0] ?? this.error);
  }

  // Jest fails if a reporter has an error.
  getLastError() {
    return this.error && new Error(this.error);
  }

  // Only this has the skipped tests.
  onTestResult(file, { testResults, testExecError, failureMessage }) {
    if (!events.isListing) {
      for (const test of testResults) if (!this.seen.has(`${test.status} ${idOf(test)}`)) this.onTestCaseResult(file, test);
      if (testExecError) events.printError(failureMessage);
      events.end();
    } else if (testExecError) {
      events.problem(file.path, failureMessage);
    } else {
      events.listFile(file.path, testResults.map(idOf), {
        paths: [...(this.config.nonFlagArgs || []), '--runTestsByPath'],
        selector: ['--runTestsByPath', events.relative(file.path)],
        flags: 'i',
        shuffles: 'randomize' in this.config,
      });
    }
  }
};
