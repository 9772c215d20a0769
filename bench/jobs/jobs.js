// node jobs.js NAME SIZE: the jobs of measure.py for Node.js.
'use strict';
const http = require('http');

// Grows by one MiB at a time, and asks for its resident size after each.
function resident(mebibytes) {
  const live = [];
  while (live.length < mebibytes) {
    live.push(Buffer.alloc(1 << 20, 1));
    process.memoryUsage.rss();
  }
}

// Fetches replies of 200 chunks from its own server, which sends each reply with writev.
function chunks(requests) {
  const row = Buffer.alloc(80, 'x');
  const server = http.createServer((request, reply) => {
    for (let i = 0; i < 200; i++) reply.write(row);
    reply.end();
  });
  function fetchNext() {
    if (requests-- === 0) process.exit(0);
    http.get({host: '127.0.0.1', port: server.address().port}, reply => reply.resume().on('end', fetchNext));
  }
  server.listen(0, '127.0.0.1', fetchNext);
}

// Keeps this many binary trees alive, and replaces each four times.
function heap(trees) {
  const grow = depth => (depth ? {left: grow(depth - 1), right: grow(depth - 1)} : {left: null, right: null});
  const live = [];
  for (let i = 0; i < 5 * trees; i++) live[i % trees] = grow(14);
}

({resident, chunks, heap})[process.argv[2]](Number(process.argv[3]));
