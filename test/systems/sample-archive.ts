import { setTimeout as sleep } from 'node:timers/promises';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { aggregate, contract, get, id, personal, post, saga, service, system, view, worker, z } from 'tradewind';

// A system for tests that sends most kinds of statements: appends, timers, commands, views with their indexes, and keys.

const paper = z.object({
  paperId: id,
  title: z.string(),
  cents: z.int(),
  weight: z.number(),
  note: z.string().nullable(),
});
const filing = paper.extend({ author: personal(z.string(), { subject: 'paperId' }) });
const archive = contract('archive', { commands: { File: filing }, events: { Filed: filing } });
const desk = contract('desk', { commands: { Stamp: paper }, events: { Stamped: paper } });

const papers = view('papers', {
  from: [archive],
  row: paper,
  key: 'paperId',
  by: ['title'],
  search: ['title'],
  totals: { all: { by: [], sum: ['cents'] } },
  on: { Filed: (_, { paperId, title, cents, weight, note }) => ({ paperId, title, cents, weight, note }) },
});
const file = aggregate(archive, 'file', {
  id: 'paperId',
  initial: { author: '' },
  decide: { File: archive.Filed },
  evolve: { Filed: (_, { author }) => ({ author }) },
});
const submission = saga(desk, 'submission', { input: filing, id: 'paperId' })
  .step(desk.Stamp, { done: desk.Stamped, mayStay: true })
  .wait('10ms')
  .step(archive.File, { done: archive.Filed, mayStay: true });

const services = [
  service(archive, [
    file,
    post('/files', archive.File),
    get('/files/{id}', file),
    get('/papers', papers),
    get('/papers/{paperId}', papers),
    get('/worth', papers.totals.all),
  ]),
  service(desk, [
    worker(desk.Stamp, { run: (data) => desk.Stamped(data) }),
    post('/submissions', submission),
    get('/submissions/{id}', submission),
  ]),
];

export const archiveSystem = assembleSystem(system('archive', { services }), services);

/** Sends a request such as `POST /files`, under a key if it is a write. */
export type Ask = (
  line: string,
  body?: object,
  key?: string,
) => Promise<{ status: number; body: Record<string, unknown> }>;

export function paperOf(paperId: string) {
  return { paperId, title: `Gärten für 5 € \\ 'NULL' 🌱`, cents: 2 ** 40, weight: 0.1 + 0.2, note: null };
}

/**
 * Submits a paper as a patient client does, and returns its row once the saga has filed it.
 * @throws if that takes too long
 */
export async function submitPaper(ask: Ask, paperId: string, withinMs: number): Promise<Record<string, unknown>> {
  const until = Date.now() + withinMs;
  const succeed = async (...request: Parameters<Ask>) => {
    for (; ; await sleep(100)) {
      const { status, body } = await ask(...request);
      if (status < 300) return body;
      if (status === 500 || Date.now() > until)
        throw new Error(`${request[0]} is answered with ${JSON.stringify(body)}`);
    }
  };
  await succeed('POST /submissions', { ...paperOf(paperId), author: 'Zoë' }, paperId);
  return succeed(`GET /papers/${paperId}`);
}
