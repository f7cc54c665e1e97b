import path from 'node:path';
import type * as Clocks from '@tradewind/chassis/system/clock.ts';
import type * as Randoms from '@tradewind/chassis/system/random.ts';
import type * as Wakeups from '@tradewind/chassis/wakeup.ts';
import type { Message } from '@tradewind/log/port.ts';
import type * as Logs from '@tradewind/log/postgres/log.ts';
import type { Task } from '@tradewind/tasks/port.ts';
import type * as Queues from '@tradewind/tasks/postgres/tasks.ts';

/** The one argument of this program, as JSON. */
export interface Publication {
  /**
   * The root folder of the version whose adapters publish. Today's adapters would migrate the database of a release.
   */
  root: string;
  url: string;
  topic: string;
  records: Message[];
  tasks: Task[];
}

const { root, url, topic, records, tasks } = JSON.parse(process.argv[2] ?? '') as Publication;
const load = <Module>(file: string) => import(path.join(root, 'packages', file)) as Promise<Module>;
const options = {
  url,
  clock: (await load<typeof Clocks>('chassis/system/clock.ts')).systemClock,
  random: (await load<typeof Randoms>('chassis/system/random.ts')).systemRandom,
  wakeup: (await load<typeof Wakeups>('chassis/wakeup.ts')).localWakeup(),
};
const log = await (await load<typeof Logs>('log/postgres/log.ts')).openPostgresLog(options);
const queues = await (await load<typeof Queues>('tasks/postgres/tasks.ts')).openPostgresTasks(options);
await log.publish(topic, records);
await queues.publish(tasks);
await Promise.all([log.close(), queues.close()]);
