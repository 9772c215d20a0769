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
    this.seen.add(`${test.status} ${idOf(test)}`);
    events.report(['passed', 'failed'].includes(test.status) ? test.status : 'skipped', idOf(test), test.failureMessages[0]);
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
