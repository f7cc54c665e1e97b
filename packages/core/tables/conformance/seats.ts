import {
  contract,
  get,
  id,
  port,
  post,
  saga,
  service,
  system,
  tables,
  worker,
  workload,
  z,
  type Duration,
} from 'tradewind';

// A step takes a seat, and fails at each attempt while another job has that seat.

const job = z.object({ jobId: id, seat: id });
const desk = contract('desk', { commands: { Take: job, Free: job }, events: { Taken: job, Freed: job } });

const seats = tables({
  migrations: {
    '1': "create table seats (id text primary key, job text); insert into seats values ('taken', 'owner')",
  },
  simulate: (): Record<string, string> => ({ taken: 'owner' }),
});

export interface Variant {
  /** Whether the step lists the port `bell`. The service has that port in any case. */
  listsBell?: boolean;
  /** Whether the step says that it is confined. Default: unless it lists the port. */
  confined?: boolean;
  deadline?: Duration;
  timeout?: Duration;
  /** Runs after the step's write. `ring` uses the port. */
  afterTake?(jobId: string, ring: () => void): unknown;
  onRing?(): void;
}

export function seating({
  listsBell,
  confined = !listsBell,
  deadline,
  timeout = '2s',
  afterTake,
  onRing,
}: Variant = {}) {
  const adapter = { ring: () => onRing?.() };
  const bell = port('bell', { open: async () => adapter, simulate: () => adapter });
  const take = worker(desk.Take, {
    transaction: seats,
    confined,
    uses: listsBell ? [bell] : [],
    deadline,
    retries: { attempts: 8 },
    async run(data, { db, use }) {
      await db.query('insert into seats values ($1, $2)', [data.seat, data.jobId]);
      await afterTake?.(data.jobId, () => use(bell).ring());
      return desk.Taken(data);
    },
    simulate(data, { db }) {
      if (db[data.seat]) throw new Error('duplicate key');
      db[data.seat] = data.jobId;
      return desk.Taken(data);
    },
  });
  // An undo without its step would free the seat of another job.
  const free = worker(desk.Free, {
    transaction: seats,
    confined: true,
    run: (data, { db }) => db.query('delete from seats where id = $1', [data.seat]).then(() => desk.Freed(data)),
    simulate: (data, { db }) => (Reflect.deleteProperty(db, data.seat), desk.Freed(data)),
  });
  const taking = saga(desk, 'taking', { input: job, id: 'jobId' })
    .step(desk.Take, { done: desk.Taken, timeout, attempts: 2 })
    .undo(desk.Free, { done: desk.Freed });
  const routes = [post('/jobs', taking), post('/jobs/{id}/cancel', taking.cancel), get('/jobs/{id}', taking)];
  const office = service(desk, [bell, take, free, ...routes]);
  return { office, declared: { ...system('seating', { services: [office], workload: visits }), services: [office] } };
}

const visits = workload({
  // The step for a taken seat fails on purpose, and uses up its attempts if a fault delays the saga's timeout.
  ignore: ['no-dead-letters'],
  visits: {
    async guest({ id: jobId, post, random }) {
      await post('/jobs', { jobId, seat: random.pick([jobId, jobId, 'taken', 'best']) });
      if (random.pick([true, false])) await post(`/jobs/${jobId}/cancel`, {});
    },
  },
  checks: {
    async 'only the owner and confirmed jobs have seats'({ get, use }) {
      const { taken, ...others } = use(seats).standIn();
      for (const jobId of Object.values(others))
        if ((await get(`/jobs/${jobId}`)).body.outcome !== 'confirmed') return `${jobId} has kept its seat`;
      return taken === 'owner' || 'the owner has lost the seat';
    },
  },
});

export default seating().declared;
