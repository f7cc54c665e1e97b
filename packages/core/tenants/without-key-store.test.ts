import path from 'node:path';
import { expect, test } from '@jest/globals';
import lockers from './conformance/lockers.ts';
import { ServedBed } from './conformance/served-bed.ts';

class LockersBed extends ServedBed {
  checkout = { name: 'lockers', file: path.join(import.meta.dirname, 'conformance/lockers.ts') };

  async open(): Promise<void> {
    await this.openDatabase({});
    this.running = await this.database.serve(lockers, this.env);
  }
}

test('on one database, a tenant is not deleted without a key store to remember that', async () => {
  const bed = new LockersBed('lockers');
  try {
    await bed.open();
    await bed.send('north', 'POST /lockers', { lockerId: 'of-north' });
    await bed.run('tenants suspend north');
    const env = { ...bed.env, PERSONAL_KEYS_URL: '' };
    expect(await bed.run('tenants delete north --confirm north', { env })).toEqual({
      code: 2,
      text: expect.stringContaining('would bring north back: set PERSONAL_KEYS_URL'),
    });
    expect(await bed.dump('of-north')).not.toEqual([]);
    expect(await bed.run('tenants delete north --dry-run')).toMatchObject({ code: 0 });
  } finally {
    await bed.close();
  }
}, 90_000);
