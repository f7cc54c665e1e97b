import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { aggregate, contract, id, on, post, service, system, z } from 'tradewind';

const { SITUATION } = process.env;
const jobs = contract('jobs', {
  commands: { AddJobs: z.object({ batchId: id, customer: id, count: z.int() }) },
  events: { JobAdded: z.object({ batchId: id, customer: id, number: z.int() }) },
});

const batch = aggregate(jobs, 'batch', {
  id: 'batchId',
  initial: {},
  evolve: { JobAdded: (state) => state },
  decide: {
    AddJobs: ({ count, ...job }) => Array.from({ length: count }, (_, number) => jobs.JobAdded({ ...job, number })),
  },
});

const called = new Set<string>();

// A file with the customer's name tells the benchmark when this process first called for that customer.
const call = on(jobs.JobAdded).run(
  async ({ customer }) => {
    if (!called.has(customer)) writeFileSync(`${customer}.call`, String(Date.now()));
    called.add(customer);
    if (SITUATION === 'limit') await sleep(10_000);
    if (SITUATION === 'dead provider') throw new Error('The provider answers 503.');
  },
  SITUATION === 'limit' ? { limits: { each: { by: 'customer', atOnce: 1 } } } : {},
);

export default system('office', { services: [service(jobs, [batch, call, post('/jobs', jobs.AddJobs)])] });
