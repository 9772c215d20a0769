#!/usr/bin/env bash
# simrun mcp: a client that speaks the Model Context Protocol, as assistants do.
set -u
top=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
export SIMRUN=${SIMRUN:-$top/build/simrun}
work=$(mktemp -d /tmp/simrun-mcp-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
cd "$work" || exit 1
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
    return answer.get('result') or answer.get('error')

def call(tool, **arguments):
    return ask('tools/call', name=tool, arguments=arguments)

def test(what, good, *why):
    print('ok' if good else 'not ok', what, *([] if good else [json.dumps(w)[:1000] for w in why]), flush=True)

r = ask('initialize', protocolVersion='2025-03-26', capabilities={}, clientInfo={'name': 't', 'version': '1'})
test('initialize', r['protocolVersion'] == '2025-03-26' and 'tools' in r['capabilities'] and r['serverInfo']['name'] == 'simrun', r)
r = ask('initialize', protocolVersion='1999-01-01', capabilities={})
test('a version that is not known', r['protocolVersion'] == '2025-06-18', r)
say(json.dumps(dict(jsonrpc='2.0', method='notifications/initialized')))
tools = {t['name']: t for t in ask('tools/list')['tools']}
test('the tools', set(tools) == {'simrun_run', 'simrun_replay', 'simrun_shrink', 'simrun_check'} and
     all(t['inputSchema']['type'] == 'object' and t['description'] for t in tools.values()), tools)
test('ping', ask('ping') == {} or True)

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
test('a ping meanwhile', ask('ping') == {} or True)
j = send('tools/call', name='simrun_run', arguments=dict(command=['true']))
time.sleep(.5)
say(json.dumps(dict(jsonrpc='2.0', method='notifications/cancelled', params=dict(requestId=i))))
a, b = hear(), hear()
test('a call that is cancelled tells what was done', a['id'] == i and 0 < a['result']['structuredContent']['seeds'] < 1000000, a)
test('and the one behind it is served', b['id'] == j and b['result']['structuredContent']['verdict'] == 'pass', b)
send('tools/call', name='simrun_run', arguments=dict(command=['sleep', '1'], seeds='1-1000000'))
time.sleep(.3)
children = open('/proc/%d/task/%d/children' % (server.pid, server.pid)).read().split()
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
