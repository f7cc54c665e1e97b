import { DBOS } from '@dbos-inc/dbos-sdk';
import { launchDbos } from '../../dbos/launch.ts';
import { call, count, isFilling, url } from './job.ts';

const job = DBOS.registerWorkflow(call, { name: 'job' });
await launchDbos('office', url, isFilling ? { listenQueues: [] } : {});
await DBOS.registerQueue('jobs', { workerConcurrency: Number(process.env.AT_ONCE), minPollingIntervalMs: 10 });

if (isFilling) {
  const add = () => DBOS.startWorkflow(job, { queueName: 'jobs' })();
  for (let added = 0; added < count; added += 50) await Promise.all(Array.from({ length: 50 }, add));
  process.exit(0);
}
