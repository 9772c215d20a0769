// Two workers increment a counter in a SharedArrayBuffer. counter.js [fixed]
const { Worker, isMainThread, workerData } = require('worker_threads');

const ROUNDS = 1000;

if (isMainThread) {
  const counter = new Int32Array(new SharedArrayBuffer(4));
  let running = 2;
  for (let i = 0; i < 2; i++) {
    new Worker(__filename, { workerData: { counter, fixed: process.argv[2] === 'fixed' } }).on('exit', () => {
      if (--running === 0 && counter[0] !== 2 * ROUNDS) process.exitCode = 1;
    });
  }
} else {
  const { counter, fixed } = workerData;
  for (let k = 0; k < ROUNDS; k++) {
    if (fixed) Atomics.add(counter, 0, 1);
    else counter[0]++;
  }
}
