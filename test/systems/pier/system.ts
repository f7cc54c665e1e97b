import { aggregate, contract, get, id, post, saga, service, system, worker, workload, z } from 'tradewind';

// A boat hire whose deadlines are so short that the faults of a seed often reach past them.
const hire = z.object({ hireId: id });
const till = contract('till', { commands: { Pay: hire }, events: { Paid: hire } });
const pier = contract('pier', { commands: { Untie: hire, Tie: hire }, events: { Untied: hire, Tied: hire } });

const payment = aggregate(till, 'payment', {
  id: 'hireId',
  initial: {},
  decide: { Pay: (data) => till.Paid(data) },
  evolve: {},
});

const hiring = saga(pier, 'hire', { input: hire, id: 'hireId' })
  .waitFor(till.Paid, { key: 'hireId', timeout: '2s' })
  .step(pier.Untie, { done: pier.Untied, timeout: '1s', attempts: 1 })
  .undo(pier.Tie, { done: pier.Tied });

export default system('boats', {
  services: [
    service(till, [payment, post('/payments', till.Pay)]),
    service(pier, [
      worker(pier.Untie, { run: (data, { runtime }) => runtime.clock.sleep(400).then(() => pier.Untied(data)) }),
      worker(pier.Tie, { run: (data) => pier.Tied(data) }),
      post('/hires', hiring),
      get('/hires/{id}', hiring),
    ]),
  ],
  workload: workload({
    visits: {
      async rower({ id: hireId, post, random, sleep }) {
        await post('/hires', { hireId });
        await sleep(random.int(0, 2_400));
        await post('/payments', { hireId });
      },
    },
  }),
});
