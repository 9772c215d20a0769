// The commands by which a test reports to simrun.
const { spawnSync } = require('child_process');

function simrun(...args) {
  spawnSync('simrun', args, { stdio: 'inherit' });
}

function fail(message) {
  simrun('fail', message);
  process.exit(1);
}

// Fails the run unless the promise settles in time. A stall of this process counts as one second, however long it is.
function within(seconds, message, promise) {
  const timer = setInterval(() => --seconds > 0 || fail(message), 1000);
  return Promise.resolve(promise).finally(() => clearInterval(timer));
}

module.exports = { simrun, fail, within };
