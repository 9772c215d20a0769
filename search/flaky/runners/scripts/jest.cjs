// A reporter of Jest for simrun flaky.
'use strict';
const events = require('./events.cjs');

const idOf = (test) => [...test.ancestorTitles, test.title].join(' ');

module.exports = class {
  constructor(config) {
    this.config = config;
    this.seen = new Set();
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
