import { expect, test } from '@jest/globals';
import { findCause, findLimit } from './restore-log.ts';

test("the limit that a paused recovery needs is found in its pod's log", () => {
  const detail = 'max_connections = 250 is a lower setting than on the primary server, where its value was 400.';
  const log = JSON.stringify({ record: { error_severity: 'WARNING', detail } });
  expect(findLimit(log)).toEqual({ name: 'max_connections', value: '400' });
  expect(findLimit('{"msg":"max_connections = 250"}')).toBeUndefined();
});

const chosen = (error: string) => ({ msg: 'Target backup found', backup: { backup_id: '20300131T020000', error } });
const barman = (complaint: string) => ({ msg: `2030-01-31 14:05:00,025 [615] ERROR: ${complaint}` });
const missing = barman('WAL file 00000002.history for server database.1 does not exist');
const message = 'recovery ended before configured recovery target was reached';
const stopped = { record: { error_severity: 'FATAL', sql_state_code: 'XX000', message } };

test.each([
  [
    'the plugin chose the base backup 20300131T020000, which had failed',
    [chosen('failure uploading data'), barman('Missing file')],
  ],
  [
    'the replay stopped before the chosen time, since the bucket failed: Forbidden',
    [chosen(''), missing, barman('Forbidden'), stopped],
  ],
  [
    'the replay stopped before the chosen time, since the archive ends or has a gap there',
    [chosen(''), missing, stopped],
  ],
  ['no space left', [chosen(''), missing, { level: 'error', error: 'no space left' }]],
])('a log says that %s', (cause, lines) =>
  expect(findCause(lines.map((line) => JSON.stringify(line)).join('\n'))).toBe(cause),
);
