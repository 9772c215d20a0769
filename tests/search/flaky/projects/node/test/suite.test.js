const assert = require('node:assert');
const fs = require('node:fs/promises');
const { test } = require('node:test');

let prepared = false;

test('healthy (with special characters)', () => {
  prepared = true;
});

test('flaky', async () => {
  const order = [];
  await Promise.all(['first', 'second'].map((name) => fs.stat('.').then(() => order.push(name))));
  assert.ok(order[0] === 'first', 'lost an update');
});

test('needs other', () => assert.ok(prepared, 'not prepared'));

test('skipped', { skip: true }, () => {});

test('wrong', () => assert.fail('wrong answer'));
