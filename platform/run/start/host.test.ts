import { mkdtempSync, rmSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { sql } from '../../../test/harness/database.ts';
import { openHost } from './host.ts';

test('the PostgreSQL of forty services takes more connections than they keep', async () => {
  const data = mkdtempSync('/var/tmp/tradewind-host-');
  const host = await openHost({ data, system: 'depot', port: 0, services: 40, say: () => undefined });
  try {
    const { depot } = await host.openDatabases(['depot']);
    expect(await sql(depot, 'show max_connections')).toEqual([{ max_connections: '740' }]);
  } finally {
    await host.stop();
    rmSync(data, { recursive: true });
  }
}, 60_000);
