// Watches node:test in one file for simrun flaky. Each test is an asynchronous resource. A reporter would get its events
// too late for a crash.
'use strict';
const { createHook } = require('node:async_hooks');
const fs = require('node:fs');
const events = require('./events.cjs');

const quoted = (text) => text.replace(/[\\.[\]()*+?{}|^$]/g, '\\$&');
const isTest = (test) => test.parent && !/Suite|Hook/.test(test.constructor.name);
const onEachTest = (see) => createHook({ init: (id, type, trigger, resource) => type === 'Test' && see(resource) }).enable();

function parsePattern(text) {
  const literal = /^\/(.*)\/([a-z]*)$/.exec(text);
  return literal ? new RegExp(literal[1], literal[2]) : new RegExp(text);
}

const patterns = events.patterns.map(parsePattern);

function isSelected(test) {
  return !patterns.length || (test.parent && (patterns.some((p) => p.test(test.name)) || isSelected(test.parent)));
}

// The options of node that are not the test runner's.
function ownOptions() {
  const words = process.execArgv;
  const isOurs = (word) => word.includes(__filename) || word.startsWith('--test');
  const isValue = (i) => i > 0 && !words[i].startsWith('-') && isOurs(words[i - 1]);
  return words.filter((word, i) => !isOurs(word) && !isValue(i));
}

// A file without known tests passes or fails by its exit status.
function write(tests) {
  const file = events.relative(process.argv[1]);
  const native = [process.execPath, ...ownOptions()];
  const command = [...native, '--test-reporter=tap'];
  if (!tests.length) {
    const filters = events.patterns.map((pattern) => `--test-name-pattern=${pattern}`);
    events.list({ unit: file, opaque: true, argv: [...command, ...filters, file] }, [{ id: file, may_be_left_out: true }]);
    return;
  }
  const entry = ({ name }) => ({ id: name, prefix: file, argv: [...command, `--test-name-pattern=^${quoted(name)}$`, file] });
  events.list({ unit: file, argv: [...command, `--require=${__filename}`], native, all: [file], is_filtered: patterns.length > 0 },
    tests.filter(isSelected).map(entry));
}

function list() {
  const resources = [];
  process.on('exit', () => write(resources.filter(isTest)));
  // Loading any other file could be running its test.
  if (!fs.readFileSync(process.argv[1], 'utf8').includes('node:test')) process.exit(0);
  Object.assign(require('node:test'), { before() {}, after() {} });
  require('node:module').syncBuiltinESMExports();
  onEachTest((resource) => resources.push(resource));
}

function send(test, state) {
  const names = [];
  for (let at = test; at.parent; at = at.parent) names.unshift(at);
  const path = names.slice(names.findIndex(isTest)).map(({ name }) => name);
  events.send(state, path.join('/'), test.error?.cause ?? test.error, path.length > 1 ? path[0] : undefined);
}

function stateOf(test) {
  if (test.skipped || test.isTodo) return 'skipped';
  return test.passed || test.error?.failureType === 'subtestsFailed' ? 'passed' : 'failed';
}

function watch(test) {
  const { run, postRun } = test;
  test.run = (...args) => {
    if (isTest(test)) send(test, 'started');
    return run.apply(test, args);
  };
  test.postRun = (...args) => {
    if (isTest(test)) send(test, stateOf(test));
    postRun.apply(test, args);
  };
}

// The runner itself loads this file too, and so do worker threads.
if (require('node:worker_threads').isMainThread && !process.execArgv.includes('--test')) {
  if (events.isListing) list();
  else onEachTest(watch);
}
