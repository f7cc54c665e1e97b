import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';

// A worker whose commands stay in their pods turns slow. RabbitMQ cannot see which pod is full: docs/operate/scaling.md.

const [PODS, PREFETCH, ROUNDS] = [2, 3, 3];
const CHARGE = "if (card !== 'expired'";

await experiment(async (bed) => {
  const hotel = await installProject(bed, { example: 'hotel' });
  const slowly = `if (card === 'slow') {
    process.getBuiltinModule('node:fs').appendFileSync(${JSON.stringify(`${hotel.folder}/calls`)}, bookingId + '\\n');
    await new Promise((resolve) => setTimeout(resolve, 7_000));
  }`;
  hotel.write('bank.ts', hotel.read('bank.ts').replace(CHARGE, `${slowly}\n${CHARGE}`));
  hotel.env.PREFETCH = String(PREFETCH);
  const client = await (await launch(hotel, 'compose', { processes: PODS })).connect();
  const booked: string[] = [];
  const book = async (card: string) => {
    const id = `b-${booked.length}`;
    booked.push(id);
    await client.call('/rooms', { roomId: id });
    await client.call('/bookings', { bookingId: id, roomId: id, card }, { headers: { prefer: 'wait=30' } });
  };
  const crowd = (length: number, card: string) => Promise.all(Array.from({ length }, () => book(card)));
  for (let round = 1; round <= ROUNDS; round += 1) {
    await crowd(30, 'visa');
    hotel.write('calls', '');
    const start = performance.now();
    await crowd(PODS * PREFETCH, 'slow');
    const calls = hotel.read('calls').trim().split('\n').length;
    report('as many slow charges as slots: none is repeated', {
      holds: calls === PODS * PREFETCH,
      says: `${calls} calls in ${((performance.now() - start) / 1_000).toFixed(1)} s`,
    });
  }
  report('ledger', await judgeLedger(hotel, booked));
});
