import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { declareRetention } from '../retention/hotel.ts';

// Runs the Jobs that delete data in the kind cluster CLUSTER, with the rights that the chart gives them: e2e/README.md.

const PERIOD_MS = 60_000;

await experiment(async (bed) => {
  const hotel = await installProject(bed, { example: 'hotel', name: 'deleting' });
  declareRetention(hotel, `${PERIOD_MS}ms`);
  for (const file of ['rooms.ts', 'bookings.ts', 'system.ts'])
    hotel.write(file, hotel.read(file).replace('retention:', 'tenants: true, $&'));
  const system = await launch(hotel, 'kind');
  const client = await system.connect();
  const book = async (tenant: string, id: string) => {
    await client.call(`/rooms?tenant=${tenant}`, { roomId: id });
    const stay = { bookingId: id, roomId: id, card: 'visa' };
    await client.call(`/bookings?tenant=${tenant}`, stay, { headers: { prefer: 'wait=30' } });
  };
  const expectCode = async (what: string, tenant: string, code: string) => {
    const stay = { bookingId: 'old', roomId: 'old', card: 'visa' };
    const { body } = await client.send<{ code?: string }>(`/bookings?tenant=${tenant}`, stay);
    report(what, { holds: body.code === code, says: JSON.stringify(body) });
  };
  for (const tenant of ['north', 'leaver']) await book(tenant, 'old');
  const isDue = sleep(1.5 * PERIOD_MS);

  await hotel.tradewind('tenants', 'suspend', 'leaver');
  await hotel.tradewind('tenants', 'export', 'leaver', '--output', 'leaver.ndjson');
  const exported = hotel.read('leaver.ndjson');
  report('the export', {
    holds: exported.includes('confirmed') && !exported.includes('north'),
    says: `${exported.trim().split('\n').length} lines`,
  });
  console.log(await hotel.tradewind('tenants', 'delete', 'leaver', '--confirm', 'leaver'));
  await expectCode('a request of the deleted tenant', 'leaver', 'tenant-deleted');

  await isDue;
  await kubectl(system.cluster, ['create', 'job', 'hourly', '--from=cronjob/retention']);
  await kubectl(system.cluster, ['wait', 'job/hourly', '--for=condition=Complete', '--timeout=120s']);
  console.log(await kubectl(system.cluster, ['logs', 'job/hourly']));
  await expectCode("an old booking's id", 'north', 'id-expired');
  console.log(await hotel.tradewind('storage', 'expire'));
  console.log(await hotel.tradewind('storage', 'show'));
  await book('north', 'new');
  report('the ledger', await judgeLedger(hotel, ['north/old', 'north/new']));
});
