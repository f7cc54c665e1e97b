import type { Project } from './project.ts';

/** Adds services to a project's hotel. Each has an aggregate, a saga, a worker and a view, and the hotel sends it nothing. */
export function addBystanders(project: Project, count: number): void {
  const names = Array.from({ length: count }, (_, at) => `other${at}`);
  for (const name of names) project.write(`${name}.ts`, toBystander(name));
  const files = ['bookings', ...names].map((name) => `'./${name}.ts'`).join(', ');
  project.write('system.ts', project.read('system.ts').replace("'./bookings.ts'", files));
}

/** The newest release runs this source too, as the peer of a benchmark. */
function toBystander(name: string): string {
  return `
import { aggregate, contract, get, id, post, saga, service, view, worker, z } from 'tradewind';

const one = z.object({ itemId: id });
const own = contract('${name}', {
  commands: { Mark: one, Unmark: one, Send: one },
  events: { Marked: one, Unmarked: one, Sent: one, Done: one },
});
const item = aggregate(own, '${name}-item', {
  id: 'itemId',
  initial: 0,
  decide: { Mark: own.Marked, Unmark: own.Unmarked },
  evolve: { Marked: (count) => count + 1, Unmarked: (count) => count - 1 },
});
const flow = saga(own, '${name}-flow', { input: one, id: 'itemId', confirmed: own.Done })
  .step(own.Mark, { done: own.Marked })
  .undo(own.Unmark, { done: own.Unmarked })
  .confirm()
  .step(own.Send, { done: own.Sent });
const sender = worker(own.Send, { run: async (data) => own.Sent(data) });
const done = view('${name}-done', { from: [own], row: one, key: 'itemId', on: { Done: (_, data) => data } });

export default service(own, [item, flow, sender, post('/${name}', flow), get('/${name}', done)]);
`;
}
