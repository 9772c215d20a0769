// The client resends unanswered commands after it reconnects, so each one resolves or rejects.
const { setTimeout: sleep } = require('timers/promises');
const Redis = require('ioredis');
const { simrun, fail } = require('./control');

const log = (error) => console.log(error.message);

async function main() {
  const redis = new Redis({ host: '127.0.0.1' }).on('error', log);
  while (!(await redis.ping().catch(log))) await sleep(1000);
  simrun('setup-complete');
  const pending = new Set();
  for (let user = 0; user < 20; user++) {
    pending.add(user);
    redis.set(`session:${user}`, 'active', 'EX', 3600).catch(log).finally(() => pending.delete(user));
    await sleep(500);
  }
  simrun('quiet', '1h');
  // Replies come in order, so no earlier command can be waiting after this one.
  while (!(await redis.ping().catch(log))) await sleep(1000);
  await sleep(1000);
  if (pending.size) fail('a command neither resolved nor rejected');
  redis.disconnect();
}

main();
