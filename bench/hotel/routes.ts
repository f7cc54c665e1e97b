import { withBed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { openQuietHotel } from '../../test/bed/quiet-hotel.ts';
import type { Benchmark } from '../benchmark.ts';
import { row } from '../result.ts';

const [IN_FLIGHT, TURN_MS] = [64, 3_000];
const PATHS = ['/rooms', '/own-rooms', '/checked-rooms'] as const;

/** Both routes send the command of `post('/rooms', …)`. The second one looks its room up first. */
const ROUTES = `
  const shape = { uses: [room], body: z.object({ roomId: z.string() }), answers: { 201: z.object({ id: z.string(), taken: z.boolean() }) },
    answer: ({ id, state, version }) => ({ status: 201, headers: { location: '/rooms/' + id }, body: { id, ...state }, version }) };
  export default service(rooms, [
    route('POST', '/own-rooms', { ...shape, write: ({ body }) => rooms.Add(body) }),
    route('POST', '/checked-rooms', { ...shape, write: ({ body }, { use }) => use(room).load(body.roomId).then(() => rooms.Add(body)) }),`;

/** Measures the writes of a route of the user's own shape, beside those of `post`. */
export const hotelRoutes: Benchmark = ({ short }) =>
  withBed('hotel', async (bed) => {
    const runs = short ? 1 : 7;
    const project = (await installProject(bed, { example: 'hotel' })).with({
      RATE_PER_SECOND: '100000',
      RATE_BURST: '100000',
    });
    const source = project.read('rooms.ts').replace('export default service(rooms, [', ROUTES);
    project.write('rooms.ts', `import { route, z } from 'tradewind';\n${source}`);
    const { client } = await openQuietHotel(project, 2);
    let sent = 0;
    const measure = async (path: string): Promise<number> => {
      const [before, began] = [sent, performance.now()];
      const write = async () => {
        while (performance.now() - began < TURN_MS) await client.call(path, { roomId: `r${(sent += 1)}` });
      };
      await Promise.all(Array.from({ length: IN_FLIGHT }, write));
      return (1_000 * (sent - before)) / (performance.now() - began);
    };
    const [values = [], plain = [], checked = []] = await takeTurns(runs, measure);
    if (!(await project.checkLedger()).holds) throw new Error('the ledger does not hold');
    const compared = { unit: '1/s', better: 'higher', peer: { name: '`post`', values } } as const;
    const rows = [
      row({ ...compared, what: 'writes by `route`', ours: plain, goal: { ratio: 0.9 } }),
      row({ ...compared, what: 'writes by `route`, after a lookup', ours: checked }),
    ];
    return { title: 'Routes of your own shape', method, runs, limits, rows };
  });

/** Warms each path up, and then measures them in changing order. @returns the rates of each path */
async function takeTurns(runs: number, measure: (path: string) => Promise<number>): Promise<number[][]> {
  const rates = new Map(PATHS.map((path) => [path, [] as number[]]));
  for (const path of [...PATHS, ...PATHS]) await measure(path);
  for (let run = 0; run < runs; run += 1)
    for (const path of run % 2 ? PATHS.toReversed() : PATHS) rates.get(path)?.push(await measure(path));
  return [...rates.values()];
}

const method =
  `The hotel from the package runs as two processes of \`tradewind serve\`. ${IN_FLIGHT} clients add rooms, each request with an idempotency key. ` +
  `The same command goes through \`post\`, through a \`route\` that answers 201 with \`Location\` and \`ETag\`, and through one that first loads the room. They take turns of ${TURN_MS / 1_000} s. The ledger is checked afterwards.`;

const limits =
  'A write reads its stream and appends to it. A route with a lookup reads twice more: the key, and what it looks up. The clients share the two cores.';
