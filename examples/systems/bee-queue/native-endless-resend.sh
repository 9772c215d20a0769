#!/bin/bash
# Without simrun: a queue has two commands waiting for its reconnection, and the new connection is reset just after the
# reply to its ready check. Exits with 0 only if the process then spins in send_offline_queue.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"

start_redis 6380
# The proxy is in the same thread, so that the reset has arrived when the client reads the reply.
cat >test.js <<'END'
const net = require('net');
const Queue = require('bee-queue');
const sockets = [];
net.createServer((socket) => {
  const second = sockets.push(socket.on('error', () => {})) === 2;
  socket.pipe(net.connect(6380, '127.0.0.1')).on('data', (reply) => {
    socket.write(reply);
    if (second) socket.resetAndDestroy();
  });
}).listen(6379, '127.0.0.1');

const queue = new Queue('jobs', { isWorker: false, getEvents: false }).on('error', () => {});
queue.ready().then(() => {
  const send = queue.client.internal_send_command;
  let sends = 0;
  queue.client.internal_send_command = function (command) {
    if (++sends === 1e5) require('fs').writeSync(1, new Error('100000 attempts').stack + '\n'), process.exit(0);
    return send.call(this, command);
  };
  queue.client.once('reconnecting', () => [1, 2].forEach(() => queue.createJob({}).save().catch(() => {})));
  sockets[0].destroy();
});
END
NODE_PATH=$here/build/node_modules timeout 30 node test.js | grep -B3 send_offline_queue
