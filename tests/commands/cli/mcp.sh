#!/usr/bin/env bash
# simrun mcp: a client that speaks the Model Context Protocol, as assistants do.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
export SIMRUN=$simrun
python3 - >out 2>&1 <<'PY'
import json, os, subprocess, time

server = subprocess.Popen([os.environ['SIMRUN'], 'mcp'], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
ids = iter(range(1, 1000))

def say(text):
    server.stdin.write(text + '\n')
    server.stdin.flush()

def send(method, **params):
    i = next(ids)
    say(json.dumps(dict(jsonrpc='2.0', id=i, method=method, params=params)))
    return i

def hear():
    return json.loads(server.stdout.readline())

def ask(method, **params):
    i = send(method, **params)
    answer = hear()
    assert answer['id'] == i and answer['jsonrpc'] == '2.0', answer
    return answer['result'] if 'result' in answer else answer['error']

def call(tool, **arguments):
    return ask('tools/call', name=tool, arguments=arguments)

def test(what, good, *why):
    print('ok' if good else 'not ok', what, *([] if good else [json.dumps(w)[:1000] for w in why]), flush=True)

r = ask('initialize', protocolVersion='2025-03-26', capabilities={}, clientInfo={'name': 't', 'version': '1'})
test('initialize', r['protocolVersion'] == '2025-03-26' and 'tools' in r['capabilities'] and r['serverInfo']['name'] == 'simrun', r)
r = ask('initialize', protocolVersion='1999-01-01', capabilities={})
test('a version that is not known', r['protocolVersion'] == '2025-11-25', r)
r = ask('initialize', protocolVersion='2025-06-18', capabilities={})
test('the newest version of release 0.1.0', r['protocolVersion'] == '2025-06-18', r)
say(json.dumps(dict(jsonrpc='2.0', method='notifications/initialized')))
tools = {t['name']: t for t in ask('tools/list')['tools']}
test('the tools', set(tools) == {'simrun_run', 'simrun_replay', 'simrun_shrink', 'simrun_check', 'simrun_hunt', 'simrun_exec',
                                 'simrun_read', 'simrun_retest', 'simrun_pin', 'simrun_pack', 'simrun_export', 'simrun_why',
                                 'simrun_flaky'} and
     all(t['inputSchema']['type'] == 'object' and t['description'] for t in tools.values()), tools)
test('ping', ask('ping') == {})

script = '''simrun prop sometimes luck "$([ $((RANDOM % 3)) = 0 ] && echo true || echo false)"
simrun event here '{"a":1}'
[ $((RANDOM % 2)) = 0 ]'''
os.makedirs('bin')
os.symlink(os.environ['SIMRUN'], 'bin/simrun')
path = ['-env', 'PATH=%s/bin:%s' % (os.getcwd(), os.environ['PATH'])]
r = call('simrun_run', command=['bash', '-c', script], seeds='1-12', options=path, jobs=2)
s = r['structuredContent']
test('a sweep', s['seeds'] == 12 and 0 < s['passed'] < 12 and s['exit_status'] == 1 and not r['isError'] and len(s['first_failures']) <= 5, r)
test('its properties', [p['message'] for p in s['properties']] == ['luck'] and s['properties'][0]['seeds_reached'] == 12, s)
test('its report', 'reproduce: ' + os.path.realpath(os.environ['SIMRUN']) in r['content'][0]['text'], r)
failure = s['first_failures'][0]
r = call('simrun_replay', run='seed-%d' % failure['seed'])
s = r['structuredContent']
test('a replay is the same run', s['determinism_hash'] == failure['determinism_hash'] and s['exit_status'] == 1, r)
test('and has its events', [e.get('name') for e in s['events']] == ['here'], s)
r = call('simrun_shrink', run='seed-%d' % failure['seed'])
test('shrink', r['structuredContent']['exit_status'] == 1 and r['structuredContent']['verdict'] == 'fail', r)
os.makedirs('sub')
open('sub/h.jsonl', 'w').write('''{"process":0,"f":"put","key":"x","value":"1","start":1,"end":2}
{"process":1,"f":"get","key":"x","output":"","start":3,"end":4}
''')
r = call('simrun_check', history='h.jsonl', model='kv', directory='sub', options=['-timeline', 'none'])
test('check, in another directory', r['structuredContent']['verdict'] == 'not linearizable' and r['structuredContent']['exit_status'] == 1, r)

# From a hunt to a fix, in another directory. The node cannot start a second time.
def in_sub(tool, **arguments):
    r = call(tool, directory='sub', **arguments)
    return dict(r['structuredContent'], error=r['isError'], content=[c['text'] for c in r['content']])

def write_test(flag):
    open('sub/test.sh', 'w').write('''echo early >state
SIMRUN_NODE=db sh -c 'mkdir %s lock || echo >stuck; exec sleep 1000' &
sleep 60
echo late >state
[ ! -e stuck ]
''' % flag)

write_test('')
s = in_sub('simrun_hunt', command=['sh', 'test.sh'], runs=100, seed=2, faults='crash', until_fail=True)
test('hunt', s['exit_status'] == 1 and not s['error'] and len(s['failures']) == 1 and s['runs'] == s['passed'] + 1 > 1, s)
find = s['failures'][0]
run = os.path.basename(find['run_folder'])
test('hunt: the find is shrunk', run.startswith('hunt-2-') and [f['kind'] for f in find['faults']] == ['crash'] and ' crashes (' in s['report'], s)
s = in_sub('simrun_replay', run=run)
test('hunt: the find replays', s['determinism_hash'] == find['determinism_hash'] and s['class'] == find['class'], s, find)
s = in_sub('simrun_why', run=run, samples=2, moments=8, later='drop')
test('why', (s['exit_status'], s['error'], s['samples']) == (0, False, 2) and s['determinism_hash'] == find['determinism_hash'] and
     len(s['moments']) >= 2 and s['inevitable'] and s['report'] and 'meaning' not in s, s)

s = in_sub('simrun_exec', run=run, until='30s', exec='cat state; exit 7')
test('exec at a time', (s['output'], s['exit_status'], s['error']) == ('early\n', 7, False) and s['content'][0] == 'early\n', s)
s = in_sub('simrun_exec', run=run, exec='cat state; no-such-program 2>/dev/null')
test('exec at the end', (s['output'], s['exit_status'], s['error']) == ('late\n', 127, False) and 'meaning' not in s, s)
s = in_sub('simrun_exec', run=run, until='30s', node='nobody', exec='true')
test('exec on an unknown node', s['error'] and s['exit_status'] == 125 and 'nobody' in s['report'], s)

s = in_sub('simrun_read', run=run)
test('read lists a directory', s['type'] == 'directory' and {'files/', 'run.json'} <= set(s['text'].split()), s)
state = 'files' + os.path.realpath('sub/state')
s = in_sub('simrun_read', run=run, path=state)
test('read a file of the run', (s['text'], s['size'], s['content']) == ('late\n', 5, ['late\n']) and 'next_offset' not in s, s)
test('read from the end', in_sub('simrun_read', run=run, path=state, offset=-3)['text'] == 'te\n')
test('read after the end', in_sub('simrun_read', run=run, path=state, offset=99)['text'] == '')
stored = 'sub/.simrun/%s/' % run
whole = '\u20ac' * 10000 + '\0end'
open(stored + 'long', 'wb').write(whole.encode())
a = in_sub('simrun_read', run=run, path='long')
b = in_sub('simrun_read', run=run, path='long', offset=a['next_offset'])
test('read in parts, which split no character', a['text'] + b['text'] == whole and 'next_offset' not in b, a['next_offset'])
os.symlink('../../test.sh', stored + 'link')
os.mkfifo(stored + 'fifo')
for name, word in [('../../test.sh', 'outside'), (os.path.abspath('sub/test.sh'), 'outside'), ('link', 'outside'),
                   ('fifo', 'not a regular file'), ('absent', 'cannot open')]:
    s = in_sub('simrun_read', run=run, path=name)
    test('read refuses ' + ('an absolute path' if name[0] == '/' else name), s['error'] and word in s['text'], s)
for name in 'long', 'link', 'fifo':
    os.unlink(stored + name)
s = in_sub('simrun_read', run='.', path='test.sh')
test('read refuses another directory', s['error'] and 'not a run directory' in s['text'], s)

s = in_sub('simrun_export', run=run, perfetto=True, file='trace.json')
test('export', s['report'] == 'trace.json\n' and json.load(open('sub/trace.json'))['traceEvents'], s)
s = in_sub('simrun_export', run=run)
test('export without a format', s['error'] and s['exit_status'] == 129, s)
s = in_sub('simrun_pack', run=run, file='bug.tar.zst')
test('pack', s['exit_status'] == 0 and 'test.sh' in s['report'] and 'secrets' in s['report'], s)
s = in_sub('simrun_pin', run=run, file='bug.json')
test('pin', s['exit_status'] == 0 and json.load(open('sub/bug.json'))['argv'] == ['sh', 'test.sh'], s)
test('pin replaces a file only on request', in_sub('simrun_pin', run=run, file='bug.json')['error'] and
     not in_sub('simrun_pin', run=run, file='bug.json', replace=True)['error'])
s = in_sub('simrun_retest', targets=['bug.json'], runs=4)
test('retest before the fix', s['exit_status'] == 1 and s['runs'] == 4 and s['failures'][0]['same_failure'], s)
write_test('-p')
s = in_sub('simrun_retest', targets=['bug.json', run], runs=4)
test('retest after the fix', (s['exit_status'], s['runs'], s['passed'], s['failures']) == (0, 8, 8, []), s)
s = in_sub('simrun_replay', run='bug.tar.zst')
test('the archive still has the bug', s['determinism_hash'] == find['determinism_hash'] and s['exit_status'] == 1, s)

s = in_sub('simrun_hunt', runs=2, vary=['A=1,2'], command=['sh', '-c', '[ $A = 1 ]'])
test('a find has its values', s['exit_status'] == 1 and s['failures'][0]['vary'] == {'A': '2'}, s)

coin = ['bash', '-c', '((SRANDOM % 2))']
s = in_sub('simrun_flaky', command=coin, runs_per_test=30, options=['-shrink', '0'])
test('flaky', (s['exit_status'], s['error'], s['results']) == (1, False, {'flaky': 1}) and 'flaky' in s['report'], s)
s = in_sub('simrun_replay', run=s['tests'][0]['finds'][0]['run_folder'])
test('flaky: the find replays', (s['exit_status'], s['class']) == (1, 'exit'), s)
s = in_sub('simrun_flaky', command=['echo', 'fine'], runs_per_test=2)
test('flaky only counts a test that passes', (s['exit_status'], s['results'], s['tests']) == (0, {'passed': 1}, []), s)
s = in_sub('simrun_flaky', command=coin, list=True)
test('flaky lists tests', (s['exit_status'], s['results']) == (0, {}) and 'bash' in s['report'], s)
s = in_sub('simrun_flaky', command=coin, fail_on='some')
test('flaky with a wrong value', s['error'] and s['exit_status'] == 129 and 'likely' in s['report'], s)

r = call('simrun_run', command=['./nothing'])
test('a program that is not there', r['isError'] and r['structuredContent']['exit_status'] == 127 and 'no such file' in r['content'][0]['text'], r)
r = call('simrun_run', command=['true'], directory='/no/such')
test('a directory that is not there', r['isError'] and '/no/such' in r['content'][0]['text'], r)
for what, answer, code, word in [
        ('a wrong argument', call('simrun_run', comand=['true']), -32602, 'comand'),
        ('an argument of the wrong type', call('simrun_run', command='true'), -32602, 'array of strings'),
        ('a missing one', call('simrun_replay'), -32602, '"run"'),
        ('no such tool', call('simrun_fly'), -32602, 'tool'),
        ('no such method', ask('resources/list'), -32601, 'method')]:
    test(what, answer['code'] == code and word in answer['message'], answer)
say('{"jsonrpc":')
test('no JSON', hear()['error']['code'] == -32700)
say('[1]')
test('no request', hear()['error']['code'] == -32600)

# While a tool runs: a ping is answered, a second call waits, and the first can be cancelled.
i = send('tools/call', name='simrun_run', arguments=dict(command=['true'], seeds='1-1000000'))
test('a ping meanwhile', ask('ping') == {})
j = send('tools/call', name='simrun_run', arguments=dict(command=['true']))
time.sleep(.5)
say(json.dumps(dict(jsonrpc='2.0', method='notifications/cancelled', params=dict(requestId=i))))
b = hear()
test('a cancelled call gets no response, and the next one is served', b['id'] == j and b['result']['structuredContent']['verdict'] == 'pass', b)
send('tools/call', name='simrun_run', arguments=dict(command=['sleep', '1'], seeds='1-1000000'))
for _ in range(200):
    time.sleep(.3)
    children = open('/proc/%d/task/%d/children' % (server.pid, server.pid)).read().split()
    if children:
        break
server.stdin.close()
test('the end of the client is the end of the server', server.wait(20) == 0 and len(children) == 1)
test('and of what ran', not os.path.exists('/proc/' + children[0]))
PY
said=$(cat out)
while read -r word rest; do
	case $word in
	ok) ok "$rest" ;;
	not) not_ok "${rest#ok }" "" ;;
	*) not_ok "the client" "$(tail -n 12 <<<"$said")" && break ;;
	esac
done <<<"$said"
done_testing
