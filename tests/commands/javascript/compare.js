// compare.js OUTPUT CONVERSATION [optimised] [collected]: checks simrun's frames against the traces of generate.js's program.
// Optimised code may lack the lines of running functions, and inlined functions. The collector may remove abandoned chains.
const fs = require('fs');
const [output, conversation] = process.argv.slice(2, 4).map(path => fs.readFileSync(path, 'utf8'));
const [optimised, collected] = ['optimised', 'collected'].map(word => process.argv.includes(word));
const traces = [...output.matchAll(/trace (\[.*)/g)].map(match => JSON.parse(match[1])).map(([what, frames]) => ({
	what,
	frames: frames.filter(([, path]) => path?.startsWith('/')).map(([name, path, line]) =>
		({ name: name || '<anonymous>', file: path.endsWith('app.js') ? 'app.js' : 'lib/index.js', line })),
}));
const at = f => `${f.file}:${f.line}`;
const long = frames => frames.map(f => `${f.name} in ${at(f)}`).join(', ');
const counts = { messages: 0, exact: 0, waits: 0, wrong: 0 };
const wrong = (...words) => { counts.wrong++; console.log(...words); };

function isPartOf(source, frames) {
	const [program, via] = source.split(', via ');
	let next = 0;
	return [...(via ? [via] : []), ...program.split(', from ')].every(text =>
		(next = 1 + frames.findIndex((f, i) => i >= next && [at(f), `${f.name} (${f.file})`].includes(text))));
}

const events = conversation.trim().split('\n').map(line => JSON.parse(line));
for (const { what, frames } of traces.filter(trace => trace.what.startsWith('f'))) {
	const source = events.find(event => event.text?.startsWith(what))?.source ?? '';
	if (frames[0].name == 'then') frames.length = 1; // a documented limit; V8 has it too before Node.js 26
	const own = frames.filter(f => f.file == 'app.js'), called = frames[(own.length ? frames.indexOf(own[0]) : frames.length) - 1];
	const expected = [own.slice(0, 2).map(at).join(', from '), called && at(called)].filter(Boolean).join(', via ');
	counts.messages++;
	if (source == expected) counts.exact++;
	else if (!optimised || !isPartOf(source, frames)) wrong(`${what}: "${source}", but V8 has`, long(frames));
}

const waits = new Set(traces.filter(trace => trace.what == 'waits').map(trace => long(trace.frames)));
const abandoned = [...waits].filter(chain => collected && /^f\d*[05]z/.test(chain));
waits.add(long(traces[0].frames.slice(0, 1)));
for (const [, lines] of output.matchAll(/an async function: .*\n((?: +#.*\n)+)/g)) {
	const chain = lines.replace(/ +#\d+ +/g, '').trim().replaceAll('\n', ', ');
	counts.waits++;
	if (!waits.delete(chain) && !abandoned.some(whole => `${whole},`.includes(`${chain},`))) wrong('V8 has no wait', chain);
}
for (const chain of waits) if (!abandoned.includes(chain)) wrong('not shown:', chain);
console.log(Object.entries(counts).map(([name, n]) => `${n} ${name}`).join(', '));
