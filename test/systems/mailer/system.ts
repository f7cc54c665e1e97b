// A system whose workers have limits and retries, so that the simulation finds the bugs that are planted in the backlog.
import {
  aggregate,
  contract,
  id,
  on,
  port,
  post,
  RetryAfter,
  saga,
  service,
  system,
  worker,
  workload,
  z,
} from 'tradewind';

const letter = z.object({ letterId: id, tenantId: id, takesMs: z.int().min(0).max(1_000), isRefusedOnce: z.boolean() });
const letters = contract('letters', {
  commands: { Send: letter, Recall: letter, Enter: letter },
  events: { Sent: letter, Recalled: letter, Entered: letter },
});

const postOffice = (seen: Set<string>) => ({ isNew: async (key: string) => seen.size < seen.add(key).size });
const office = port('office', {
  open: () => postOffice(new Set()),
  simulate: ({ durable }) => postOffice(durable(() => new Set<string>())),
});

const send = worker(letters.Send, {
  uses: [office],
  limits: { atOnce: 3, perSecond: 6, each: { by: 'tenantId', atOnce: 2, perSecond: 4 } },
  retries: { attempts: 12, wait: '100ms', maxWait: '2s' },
  async run(data, { use, key, runtime }) {
    if ((await use(office).isNew(key)) && data.isRefusedOnce)
      throw new RetryAfter('2s', { effect: 'none', holds: data.takesMs === 50 ? 'key' : undefined });
    await runtime.clock.sleep(data.takesMs);
    return letters.Sent(data);
  },
});
const recall = worker(letters.Recall, { limits: { atOnce: 1 }, run: letters.Recalled });

/** The letters of a tenant are one stream, whose order the archive must keep. */
const register = aggregate(letters, 'register', {
  id: 'tenantId',
  initial: {},
  decide: { Enter: letters.Entered },
  evolve: {},
});
const enter = on(letters.Sent).send(letters.Enter);

const archive = on(letters.Entered).run(
  async ({ isRefusedOnce }, { use, key, runtime }) => {
    if ((await use(office).isNew(key)) && isRefusedOnce) throw new Error('the archive is locked');
    await runtime.clock.sleep(300);
  },
  { uses: [office], limits: { atOnce: 1, each: { by: 'tenantId', atOnce: 1 } } },
);

const mailing = saga(letters, 'mailing', { input: letter, id: 'letterId' })
  .step(letters.Send, { done: letters.Sent, attempts: Infinity })
  .undo(letters.Recall, { done: letters.Recalled });

export default system('mailer', {
  services: [
    service(letters, [
      send,
      recall,
      register,
      enter,
      archive,
      post('/letters', mailing),
      post('/letters/{id}/cancel', mailing.cancel),
    ]),
  ],
  workload: workload({
    count: 30,
    visits: {
      async sender({ id: letterId, post, random, sleep }) {
        const tenantId = random.pick(['big', 'big', 'big', 'small', 'tiny']);
        const takesMs = random.pick([0, 50, 800]);
        await post('/letters', { letterId, tenantId, takesMs, isRefusedOnce: random.chance(0.2) });
        if (random.chance(0.7)) return;
        await sleep(random.pick([0, 500]));
        await post(`/letters/${letterId}/cancel`);
      },
    },
  }),
});
