import { expect, test } from '@jest/globals';
import { service } from '@tradewind/core/services/service.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { checkContracts } from './check.ts';
import { releaseRecordOf } from './release-record.ts';

const row = z.object({ id: z.string(), cents: z.int() });
type Row = z.output<typeof row>;
const till = contract('till', { events: { Sold: row } });
const release = (Sold: (before: unknown, data: Row) => Row, more = {}) => [
  service(contract('desk'), [view('sales', { from: [till], row, key: 'id', on: { Sold }, ...more })]),
];

test('a handler that a start would refuse is a break, until a version or a revision is raised', () => {
  const recorded = release((_, data) => data).map(releaseRecordOf);
  const findings = (more: object) =>
    checkContracts(
      release((_, data) => ({ ...data, cents: 0 }), more),
      recorded,
    ).findings;
  expect([{}, { version: 2 }, { revision: 1 }].map(findings)).toMatchObject([
    [{ level: 'break', code: 'view-edited', message: 'desk.sales', cure: expect.stringContaining('revision: 1') }],
    [],
    [],
  ]);
});
