import { PgBoss } from 'pg-boss';
import { call, count, isFilling, url } from './job.ts';

const boss = await new PgBoss(url).start();

if (isFilling) {
  await boss.createQueue('jobs');
  await boss.insert(
    'jobs',
    Array.from({ length: count }, (_, number) => ({ data: { number } })),
  );
  process.exit(0);
}
await boss.work('jobs', { batchSize: Number(process.env.AT_ONCE), burstWhenBatchFull: true }, (jobs) =>
  Promise.all(jobs.map(call)),
);
