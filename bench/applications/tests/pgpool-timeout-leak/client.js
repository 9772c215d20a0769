// Each request releases its client, so all clients are idle once the requests have ended.
const { setTimeout: sleep } = require('timers/promises');
const Pool = require('pg-pool');
const { simrun, fail } = require('./control');

const log = (error) => console.log(error.message);

async function request(pool) {
  const client = await pool.connect();
  try {
    await client.query('SELECT pg_sleep(0.05)');
    client.release();
  } catch (error) {
    client.release(error); // closes the connection
    throw error;
  }
}

async function main() {
  const pool = new Pool({ max: 3, connectionTimeoutMillis: 2000, query_timeout: 1000 });
  pool.on('error', log).on('connect', (client) => client.on('error', log));
  simrun('setup-complete');
  for (let page = 0; page < 10; page++) {
    console.log('page', page);
    await Promise.all(Array.from({ length: 5 }, () => request(pool).catch(log)));
    await sleep(1000);
  }
  simrun('quiet', '1h');
  await sleep(5000);
  if (pool.idleCount < pool.totalCount) fail('a client is checked out although no request runs');
  process.exit(0);
}

main();
