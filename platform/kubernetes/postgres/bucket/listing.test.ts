import { expect, test } from '@jest/globals';
import { chooseBaseBackup, findFailedDefault, hasReplayed, listFailed, type Listing } from './listing.ts';

/** Makes a backup a day, whose id is the day. `LATE` has failed in its last upload, and `EARLY` before that. */
function folderOf(states: string): Listing {
  const backups = states.split(' ').map((state, at) => ({
    id: String(at + 1),
    status: ['LATE', 'EARLY'].includes(state) ? 'FAILED' : state,
    end: ['DONE', 'LATE'].includes(state) ? `2030-01-0${at + 1}T02:00:00.250400+00:00` : undefined,
  }));
  return { backups };
}

test.each([
  ['DONE DONE', undefined, '2'],
  ['DONE LATE', undefined, '1'],
  ['DONE EARLY STARTED', undefined, '1'],
  ['DONE LATE DONE', '2030-01-02T12:00Z', '1'],
  ['DONE DONE', '2030-01-02T02:00:00.250Z', '1'],
  ['DONE DONE', '2030-01-02T02:00:00.251Z', '2'],
  ['LATE DONE', '2030-01-01T12:00Z', undefined],
  ['LATE', undefined, undefined],
])('of the backups %s, a restore to %s starts from number %s', (states, to, id) =>
  expect(chooseBaseBackup(folderOf(states), to === undefined ? to : new Date(to))).toBe(id),
);

test.each([
  ['DONE DONE', [], undefined],
  ['DONE LATE', ['2'], '2'],
  ['DONE LATE EARLY', ['2', '3'], '2'],
  ['LATE DONE EARLY', ['1', '3'], undefined],
  ['STARTED DONE STARTED', ['1'], undefined],
])('of the backups %s, %j have failed, and the plugin would wrongly choose %s', (states, failed, chosen) =>
  expect([listFailed(folderOf(states)), findFailedDefault(folderOf(states))]).toEqual([failed, chosen]),
);

test.each([
  ['a file that was switched', '000000010000000000000007', ['1\t0/8000000'], true],
  ['a file whose last record goes on in a lost one', '000000010000000000000007', ['1\t0/7FFFFC8'], true],
  ['a failover that was followed', '0000000A0000000100000002', ['9\t0/50000A0', '10\t1/3000000'], true],
  ['a later failover of the restored cluster', '000000010000000000000007', ['1\t0/8000000', '2\t0/9000000'], true],
  ['a last file that was not fetched', '000000010000000000000007', ['1\t0/7000000'], false],
  ['a gap', '000000010000000100000002', ['1\t0/FF000000'], false],
  ['a failover whose history file was not fetched', '000000020000000000000007', ['1\t0/9000000'], false],
])('the replay of an archive with %s', (_, lastWal, switches, isWhole) => {
  const history = switches.map((each) => `${each}\tno recovery target specified\n`).join('\n');
  expect(hasReplayed(lastWal, { history, walFileBytes: 16 * 2 ** 20 })).toBe(isWhole);
});

test('the size of WAL files counts', () =>
  expect(hasReplayed('000000010000000000000007', { history: '1\t0/8000000\t', walFileBytes: 64 * 2 ** 20 })).toBe(
    false,
  ));
