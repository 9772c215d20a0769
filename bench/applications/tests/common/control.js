// The commands by which a test reports to simrun.
const { spawnSync } = require('child_process');

function simrun(...args) {
  spawnSync('simrun', args, { stdio: 'inherit' });
}

function fail(message) {
  simrun('fail', message);
  process.exit(1);
}

module.exports = { simrun, fail };
