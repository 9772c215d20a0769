// One of three members of an embedded Antietcd. It syncs every change, and serves no stale reads.
'use strict';
const net = require('node:net');
const readline = require('node:readline');
const AntiEtcd = require('antietcd');

const member = Number(process.argv[2]);
const store = new AntiEtcd({
  ip: '127.0.0.1',
  port: 8000 + member,
  node_id: `n${member}`,
  cluster: [1, 2, 3].map((n) => `n${n}=http://127.0.0.1:${8000 + n}`).join(),
  cluster_key: 'pool',
  data: `data/${member}/db.gz`,
  use_locks: true,
  stale_read: false,
  election_timeout: 1000,
  heartbeat_timeout: 200,
  reconnect_interval: 300,
  replication_timeout: Number(process.env.REPLICATION_MS),
  compact_revisions: Number(process.env.KEPT_REVISIONS),
});

/** @param {{type: string, key: number, value?: string}} request */
async function perform(request) {
  const key = btoa(`/kv/${request.key}`);
  if (request.type === 'read') {
    const { kvs } = await store.api('kv_range', { key });
    return kvs.length ? atob(kvs[0].value) : null;
  }
  if (request.type === 'write') await store.api('kv_put', { key, value: btoa(request.value) });
  else await store.api('kv_deleterange', { key });
  return undefined;
}

/** @param {string} line */
async function answer(line) {
  try {
    const request = JSON.parse(line);
    return { type: `${request.type}_ok`, value: await perform(request) };
  } catch (error) {
    return { type: 'error', text: String(error.message ?? error) };
  }
}

/** @param {net.Socket} socket */
function converse(socket) {
  const drop = () => socket.destroy();
  socket.on('error', drop);
  const lines = readline.createInterface({ input: socket }).on('error', drop);
  lines.on('line', async (line) => socket.write(`${JSON.stringify(await answer(line))}\n`));
}

store.start().then(() => net.createServer(converse).listen(7000 + member, '127.0.0.1'));
