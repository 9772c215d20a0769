// Any query may fail, but queries work again once the database is healthy.
const { setTimeout: sleep } = require('timers/promises');
const knex = require('knex')({ client: 'pg', connection: { host: '127.0.0.1', user: 'postgres' } });
const { simrun, fail } = require('./control');

const log = (error) => console.log(error.message);
const query = () => Promise.race([knex.raw('SELECT 1').then(() => true, log), sleep(5000, false)]);

async function main() {
  process.on('uncaughtException', log); // the application of the report also outlives the error
  await query();
  simrun('setup-complete');
  for (let page = 0; page < 10; page++) {
    await query();
    await sleep(1000);
  }
  simrun('quiet', '1h');
  for (let attempt = 0; attempt < 60; attempt++) {
    if (await query()) process.exit(0);
    await sleep(1000);
  }
  fail('queries fail although the database is healthy');
}

main();
