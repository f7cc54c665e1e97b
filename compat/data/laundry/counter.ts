import { aggregate, get, post, saga, service, view, z } from 'tradewind';
import { bag, counter, kept, machines, order } from './contracts.ts';

const hook = aggregate(counter, 'hook', {
  id: 'bagId',
  initial: { isFree: false },
  closed: ({ isFree }) => isFree,
  decide: { Hang: (data) => counter.Hung(data), Collect: (data) => counter.Collected(data) },
  evolve: { Collected: () => ({ isFree: true }) },
});

const wash = saga(counter, 'wash', {
  input: order,
  id: 'bagId',
  started: counter.HandedIn,
  confirmed: counter.Ready,
  cancelled: counter.Returned,
})
  .step(machines.Wash, { done: machines.Washed, rejected: machines.TooDelicate })
  .undo(machines.Unload, { done: machines.Unloaded })
  .waitFor(machines.Dried, { key: 'bagId', timeout: '1d' });

const bags = view('bags', {
  from: [counter],
  row: bag.extend({ status: z.string() }),
  key: 'bagId',
  expiresWith: 'counter.wash',
  on: {
    HandedIn: (_, { bagId }) => ({ bagId, status: 'handed-in' }),
    Ready: (row) => row && { ...row, status: 'ready' },
    Returned: (row) => row && { ...row, status: 'returned' },
  },
});

const everybody = { roles: ['customer'] };

export default service(
  counter,
  [
    hook,
    wash,
    post('/bags', wash, everybody),
    get('/bags', bags, everybody),
    get('/bags/{bagId}', bags, everybody),
    post('/hooks', counter.Hang, everybody),
    get('/hooks/{bagId}', hook, everybody),
    post('/hooks/{bagId}/collect', counter.Collect, everybody),
  ],
  kept,
);
