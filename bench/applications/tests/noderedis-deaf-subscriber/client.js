// A subscriber may miss messages, but receives new ones once Redis is healthy.
const execFile = require('util').promisify(require('child_process').execFile);
const { setTimeout: sleep } = require('timers/promises');
const { createClient } = require('redis');
const { simrun, fail } = require('./control');

const log = (error) => console.log(error.message);
const publish = (text) => execFile('redis-cli', ['publish', 'news', text], { timeout: 5000 }).catch(log);

async function main() {
  const subscriber = createClient({ url: 'redis://127.0.0.1' }).on('error', log);
  await subscriber.connect();
  const receive = (text) => text === 'last' && process.exit(0);
  while (!(await subscriber.subscribe('news', receive).then(() => true, log))) await sleep(1000);
  simrun('setup-complete');
  for (let id = 0; id < 10; id++) {
    await publish(JSON.stringify({ id, text: 'news '.repeat(40) }));
    await sleep(1000);
  }
  simrun('quiet', '1h');
  for (let attempt = 0; attempt < 20; attempt++) {
    await publish('last');
    await sleep(5000);
  }
  fail('the subscriber receives nothing although Redis is healthy');
}

main();
