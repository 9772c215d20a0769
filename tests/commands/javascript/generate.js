// generate.js SEED: writes app.js and a package, with random chains of calls. Each chain sends messages and at last waits
// forever. The program prints V8's own stack trace for each message and each wait; compare.js reads them.
const fs = require('fs');
const CHAINS = 30;
let state = Number(process.argv[2]);
const below = n => ((state = (Math.imul(state, 1103515245) + 12345) >>> 0) >>> 8) % n;
const pick = list => list[below(list.length)];
const names = n => Array.from({ length: n }, (_, i) => `v${i}`);

// F is the function, G its callee, and ~ a possible end of a line.
const links = [
	'async function F(x) {~await G(x);~}',
	'async function F(x) {~await 0;~await G(x);~await 0; }',
	'async function F(x) {~await pause();~return G(x); }',
	'function F(x) {~return G(x); }',
	'function F(x) {~return new Promise((yes, no) =>~G(x).then(yes, no)); }',
	'const F = async x => {~try {~await G(x)~.then(y => y)~.catch(() => {}); } finally { x++; } };',
	'async function F(x) {~await G(x).finally(() => {}); }',
	'async function F(x) {~await Promise.all([1,~G(x)]); }',
	'async function F(x) {~await Promise.race([new Promise(() => {}),~G(x)]); }',
	'async function F(x) {~await Promise.any([G(x)]); }',
	'async function F(x) {~for await (const y of Fs(x))~x += y; }~async function* Fs(x) {~yield 1;~await G(x);~yield 2; }',
	'const F = x => new Fc(x).run();~class Fc { constructor(x) {~this.p = G(x); }~async run() {~await this.p; } }',
	'const Fo = {};~Fo.größe = async function (x) {~await G(x); };~const F = Fo.größe.bind(7);',
	'async function F(x) {~await storage.run(x, () =>~G(x)); }',
	// A closure whose context looks like that of a promise's resolve function.
	'async function F(x) { const other = bystander;~await G(x).then(() => !other); }',
	// Wide operands, a table of names, and a loop that is compiled while it runs.
	`async function F(x) { let ${names(300)};~await 0;~await G(x);~return [${names(300)}]; }`,
	`async function F(x) { let ${names(80)};~await G(x);~return () => [${names(80)}]; }`,
	'function F(x) { let n = 0;~for (let i = 0; i < 3000; i++) n += i;\nreturn G(x, n); }',
];
// The trace follows the write, because it makes V8 compute positions that it might lack.
const write = `{ socket.write(label('F', x) + '\\n'); trace(label('F', x)); }`;
const writes = [write, write, `await pause().then(() =>~${write});`, `await Promise.reject().catch(() =>~${write});`,
	`await { then(done) {~${write} done(); } };`];
const leaf = () => `async function F(x) {~${pick(['', 'await 0;', 'await pause();'])}~if (x) { ${pick(writes)} return; }
	await settled;~await (trace('waits'), forever(KEPT));~}`;
const start = `
globalThis.storage = new (require('async_hooks').AsyncLocalStorage)();
globalThis.pause = () => new Promise(setImmediate);
globalThis.kept = [];
globalThis.forever = keeps => new Promise(done => keeps && kept.push(done));
globalThis.label = (name, x) => (name + 'x' + x).replace(/\\d/g, digit => 'ghijklmnop'[digit]);
Error.stackTraceLimit = 100;
Error.prepareStackTrace = (_, all) => all.map(f => [f.getFunctionName(), f.getFileName(), f.getLineNumber()]);
globalThis.trace = what => console.log('trace', JSON.stringify([what, new Error().stack.slice(1)]));
globalThis.bystander = forever(true);
(async function standBy() { await (trace('stands by'), bystander); })();
function compile(step) {
	const all = Object.keys(globalThis).filter(name => /^f\\d+z/.test(name) && globalThis[name].name == name);
	if (process.execArgv.includes('--allow-natives-syntax')) all.map(name => globalThis[name]).forEach(new Function('f', '%' + step + '(f)'));
}
const net = require('net'), { once } = require('events');
net.createServer(c => c.on('data', () => c.write('ok\\n'))).listen(7000, '127.0.0.1', async () => {
	await once(globalThis.socket = net.connect(7000, '127.0.0.1').resume(), 'connect');
	for (let round = 1; round <= 4; round++) {
		if (round < 3) compile(round == 1 ? 'PrepareFunctionForOptimization' : 'OptimizeFunctionOnNextCall');
		for (const chain of chains) { const reply = once(socket, 'data'); await chain(round); await reply; }
		globalThis.gc?.();
	}
	globalThis.settled = new Promise(done => setTimeout(done, 1000));
	for (const chain of chains) { chain(0); await pause(); globalThis.gc?.({ type: 'minor' }); }
	await settled;
	await pause();
	for (let i = 0; globalThis.gc && i < 3; i++) { i == 1 ? gc() : gc({ type: 'minor' }); Array.from({ length: 999 }, async () => await i); }
});`;

const app = ['require("lib"); const chains = [];'], lib = [];
const ends = [' ', '\n', '\n', '\n\n', '\r\n', '\r', '/* é */\n'];
for (let chain = 0; chain < CHAINS; chain++) {
	const length = 2 + below(5), ofPackage = below(length);
	for (let i = 0; i < length; i++) {
		const text = i ? pick(links) : leaf().replace('KEPT', chain % 5 > 0);
		(i < ofPackage ? lib : app).push(`${text} globalThis.F = F;`.replace(/\bF/g, `f${chain}z${i}`).replace(/\bG/g, `f${chain}z${i - 1}`)
			.replace(/~/g, () => pick(i < ofPackage ? ends : [...ends, '/* 😀 */\u2028'])));
	}
	app.push(`chains.push(f${chain}z${length - 1});`);
}
fs.mkdirSync('node_modules/lib', { recursive: true });
fs.writeFileSync('node_modules/lib/index.js', lib.join('\n'));
fs.writeFileSync('app.js', app.join('\n') + start);
