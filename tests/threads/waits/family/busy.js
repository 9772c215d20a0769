// busy.js LOOP ENDING SIGNALS MILLISECONDS: the Node.js member of the family (run.sh describes the arguments).
'use strict';
const fs = require('fs');
const { Worker } = require('worker_threads');

const [loop, ending, signals, milliseconds] = process.argv.slice(2);
const wait = Number(milliseconds);
const DONE = 0, LOCK = 1;
const shared = new Int32Array(new SharedArrayBuffer(12));
const cpuTime = () => { const { user, system } = process.cpuUsage(); return (user + system) / 1000; };
const now = { wall: Date.now, cpu: cpuTime }[loop] || (() => performance.now());
const queue = [1];
let deadline = 0, rounds = 0, x = 1;

const goesOn = () => (deadline ? now() < deadline : !Atomics.load(shared, DONE));
const readClock = () => { while (goesOn()) now(); };
const loops = {
	spin() { while (goesOn()); },
	count() { while (goesOn()) rounds++; },
	lock() {
		while (goesOn()) {
			while (Atomics.compareExchange(shared, LOCK, 0, 1));
			rounds++;
			Atomics.store(shared, LOCK, 0);
		}
	},
	async yield() { while (goesOn()) await new Promise(setImmediate); },
	requeue() { while (goesOn()) queue.push(queue.shift()); },
	paths() {
		while (goesOn()) {
			x = (Math.imul(x, 1103515245) + 12345) | 0;
			if ((x >> 16) & 1) rounds++;
			else for (let i = (x >> 20) & 3; i; i--) rounds--;
		}
	},
	poll() { while (goesOn()) fs.existsSync('/absent'); },
	wall: readClock,
	monotonic: readClock,
	cpu: readClock,
};

// A worker runs only once the main thread has returned to its event loop.
function start(code) {
	const prelude = `const shared = require('worker_threads').workerData, sleep = ms => Atomics.wait(shared, 2, 0, ms);`;
	return new Promise(resolve => new Worker(prelude + code, { eval: true, workerData: shared }).on('online', resolve));
}

async function main() {
	if (signals === 'signals') {
		process.on('SIGUSR2', () => {});
		await start(`for (;;) { process.kill(process.pid, 'SIGUSR2'); sleep(0.1); }`);
	}
	if (ending === 'thread') {
		await start(`sleep(${wait});
			while (Atomics.compareExchange(shared, ${LOCK}, 0, 1));
			Atomics.store(shared, ${DONE}, 1);
			Atomics.store(shared, ${LOCK}, 0);`);
	} else if (ending === 'signal') {
		process.on('SIGALRM', () => Atomics.store(shared, DONE, 1));
		await start(`sleep(${wait}); process.kill(process.pid, 'SIGALRM');`);
	} else {
		deadline = now() + wait;
	}
	await loops[loop]();
	fs.writeSync(1, 'ended\n');
	process.exit(0);
}

main();
