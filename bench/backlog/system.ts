import { writeFileSync } from 'node:fs';
import { aggregate, contract, id, on, post, service, system, z } from 'tradewind';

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

let isCalled = false;

// A file tells the benchmark when the first call was made.
const call = on(jobs.JobAdded).run(async () => {
  if (!isCalled) writeFileSync('first.call', String(Date.now()));
  isCalled = true;
});

export default system('office', { services: [service(jobs, [batch, call, post('/jobs', jobs.AddJobs)])] });
