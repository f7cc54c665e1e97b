import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import type { ServedSystem } from '../../test/bed/topologies/serve.ts';
import { sql } from '../../test/harness/database.ts';
import { multiply } from './multiply.ts';

/** So many bookings of each kind are really made. */
const ORIGINALS = 100;
const SERVICES = ['rooms', 'bookings'];

/** Adds a step to the hotel's bookings.ts, at which a booking on an invoice stays open. */
export function withInvoices(source: string): string {
  return source.replace('{ done: bookings.Refunded })', `$&.wait('30d', { when: ({ card }) => card === 'invoice' })`);
}

/** Gives the hotel so many bookings that have ended, `past-N`, and that are open, `open-N`. Its process is stopped meanwhile. */
export async function givePast(system: ServedSystem, sizes: { open: number; past: number }): Promise<void> {
  const client = await system.connect();
  const ids = Object.keys(sizes).flatMap((kind) => Array.from({ length: ORIGINALS }, (_, at) => `${kind}-${at}`));
  await mapInBatches(ids, 10, async (id) => {
    const card = id.startsWith('open') ? 'invoice' : ids.indexOf(id) % 25 === 0 ? 'expired' : 'visa';
    await client.call('/rooms', { roomId: id });
    await client.call('/bookings', { bookingId: id, roomId: id, card });
  });
  await system.project.checkLedger([], '10s');
  await system.processes[0]?.stop();
  for (const [kind, size] of Object.entries(sizes))
    await Promise.all(SERVICES.map((name) => multiply(system.databaseUrl(name), `${kind}-`, size / ORIGINALS - 1)));
  for (const statement of [...SERVICES.map(markAsRead), 'vacuum analyze', 'checkpoint'])
    await sql(system.project.env.DATABASE_URL, statement);
  await system.processes[0]?.start();
}

/** Moves the sagas and the view to the end of a service's topic, since their rows were copied too. */
function markAsRead(service: string): string {
  const [log, topic] = ['tradewind_brokers__log', `'tradewind.${service}'`];
  const end = `(select max(log_offset) + 1 from tradewind_${service}.events where log_partition = p.partition)`;
  return `
    update tradewind_bookings__views.positions p set next = ${end} where topic = ${topic};
    update ${log}.leases l set position = ${end} from ${log}.partitions p join ${log}.topics using (topic_id)
    where l.partition_id = p.partition_id and name = ${topic}`;
}
