import { expect, test } from '@jest/globals';
import { Launched } from './launch.ts';

test('a program is awaited, and stopped once', async () => {
  const program = new Launched('sh', ['-c', 'trap "exit 3" TERM; echo up; while :; do sleep 0.1; done']);
  expect(await program.waitUntil('it is up', () => program.out)).toBe('up\n');
  await expect(program.waitUntil('more', () => false, 0)).rejects.toThrow('more: not within 0 s\nup');
  expect([await program.stop(), await program.stop()]).toEqual([3, 3]);
});

test.each([
  ['sh', 'echo no port >&2; exit 2', /ended with 2\nno port$/],
  ['sh', 'kill -9 $$', /ended with SIGKILL/],
  ['/nowhere/sh', '', /ENOENT/],
])('a wait fails when the program ends first: %s %s', async (command, script, message) => {
  await expect(new Launched(command, ['-c', script]).waitUntil('it is up', () => false)).rejects.toThrow(message);
});
