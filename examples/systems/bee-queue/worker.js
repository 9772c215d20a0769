// A worker as the README recommends it: with checks for stalled jobs, and a graceful shutdown.
const { setTimeout: sleep } = require('timers/promises');
const Queue = require('./build/node_modules/bee-queue');

const queue = new Queue('jobs', { stallInterval: 2000, activateDelayedJobs: true, getEvents: false });
const log = (error) => console.log(error.message);
queue.on('error', log);
queue.checkStalledJobs(2000).catch(log);
queue.process(async (job) => {
  await sleep(200);
  if (job.data.flaky && job.options.stacktraces.length === 0) throw new Error('the first attempt fails');
});
process.on('SIGTERM', () => queue.close(5000).catch(log).finally(() => process.exit(0)));
queue.ready().then(() => queue.client.set('worker', 'ready'), () => process.exit(1));
