// README, "Stalling Jobs": each job is processed at least once, also if a worker crashes or is disconnected.
const { setTimeout: sleep } = require('timers/promises');
const Queue = require('./build/node_modules/bee-queue');
const { simrun, fail } = require('../lib/clients/control');

// Each attempt has its own connection, so that only the worker's recovery is under test.
async function retry(action) {
  for (let tries = 0; tries < 100; tries++, await sleep(1000)) {
    const queue = new Queue('jobs', { isWorker: false, getEvents: false }).on('error', () => {});
    const result = await Promise.race([queue.ready().then(action), sleep(3000)]).catch(() => {});
    queue.client?.end(true);
    if (result) return result;
  }
  fail('Redis is down');
}

async function main() {
  await retry((queue) => new Promise((resolve) => queue.client.get('worker', (_, ready) => resolve(ready))));
  simrun('setup-complete');
  const kinds = [(job) => job, (job) => job.retries(3).backoff('fixed', 500), (job) => job.delayUntil(Date.now() + 1000), (job) => job];
  for (const [id, kind] of kinds.entries()) {
    await retry((queue) => kind(queue.createJob({ flaky: id === 1 }).setId(`job${id}`)).save());
    await sleep(1000);
  }
  await sleep(2000);

  simrun('quiet', '2h');
  // A worker notices a silent connection after 15 minutes, and polls for delayed jobs every 20 minutes.
  let health;
  for (const seconds of [0, 5, 20, 60, 900, 600]) {
    await sleep(seconds * 1000);
    health = await retry((queue) => queue.checkHealth());
    if (health.succeeded === kinds.length) process.exit(0);
  }
  console.log(JSON.stringify(health));
  fail(`a job stays ${['waiting', 'active', 'delayed', 'failed'].find((state) => health[state]) ?? 'in no list'}`);
}

main();
