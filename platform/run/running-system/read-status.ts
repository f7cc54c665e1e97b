import type { PlatformStatus } from '@tradewind/console/status.ts';
import type { ServiceNeeds } from '@tradewind/core/services/service.ts';
import type { SourceStatus } from '@tradewind/core/sources/runtime/reader.ts';
import { sourcesOf, type Source } from '@tradewind/core/sources/source.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { overdueIn, type SlowCalls } from '@tradewind/core/workers/runtime/slow-calls.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import { isRetiredGroup } from '@tradewind/log/view-groups.ts';
import { addWaiting, type Waiting } from '@tradewind/tasks/add-waiting.ts';
import type { BrokerConnections } from './brokers.ts';

/** The sources from which the console's status is read. */
export interface StatusSources extends Pick<BrokerConnections, 'log' | 'tasks'> {
  /** Returns the gateway's origin and an operator's token, for fetching the system's counts. */
  gateway(): Promise<{ origin: string; token: string }>;
  outboxes(): Promise<PlatformStatus['outboxes']>;
  /** Counts the commands that have left these queues for their backlogs. */
  backlogs(queues: string[]): Promise<Waiting[]>;
  /** Reads what the processes of a service have told of their slow calls. */
  slowCalls(service: string): Promise<SlowCalls>;
  /** Counts a consumer group's parked records; undefined for a group that does not park. */
  parkedRecords(group: string): Promise<number | undefined>;
}

export async function readStatus(
  system: System,
  { log, tasks, gateway, outboxes: readOutboxes, backlogs, parkedRecords, slowCalls }: StatusSources,
): Promise<PlatformStatus> {
  const groupOf = async (group: string): Promise<PlatformStatus['groups'][number]> => {
    const { topics } = system.services.flatMap(({ needs }) => needs.groups).find(({ name }) => name === group) ?? {};
    const [lag, parked] = await Promise.all([totalLag(log, group, topics), parkedRecords(group)]);
    return { group, lag, ...(parked !== undefined && { parked }) };
  };
  const readers = system.services.map(({ name, needs }) => ({ service: name, consumers: needs.groups }));
  const isRead = (group: string) => !isRetiredGroup(group, readers);
  // The topic of a source may be on another cluster, which only its service reaches.
  const sources = system.services.flatMap(sourcesOf);
  const isOwn = (name: string) => !sources.some(({ group }) => group === name);
  const sourceOf = async ({ name, group }: Source): Promise<PlatformStatus['groups'][number]> => {
    const told = await fetchJson<SourceStatus>(`/sources/${name}`, gateway).catch(() => ({
      fault: 'its service does not answer',
    }));
    return { lag: 0, ...told, group, parked: await parkedRecords(group) };
  };
  const withWorkers = system.services.filter(({ parts }) => parts.some(({ kind }) => kind === 'worker'));
  const [counts, queues, groups, outboxes, heartbeats] = await Promise.all([
    // The rest of the status matters most while the service that counts is down.
    system.counts === undefined ? {} : fetchJson<PlatformStatus['counts']>(system.counts, gateway).catch(() => ({})),
    tasks.depths().then(async (depths) => addWaiting(depths, await backlogs(depths.map(({ queue }) => queue)))),
    log
      .groups()
      .then((names) =>
        Promise.all([...names.filter(isRead).filter(isOwn).sort().map(groupOf), ...sources.map(sourceOf)]),
      ),
    readOutboxes(),
    Promise.all(withWorkers.map(({ name }) => slowCalls(name))),
  ]);
  const brokers = { log: log.features.adapter, tasks: tasks.features.adapter };
  const at = Date.now();
  return { at, counts, queues, groups, outboxes, overdue: heartbeats.flatMap((each) => overdueIn(each, at)), brokers };
}

/** Whether a service has a consumer group of this name that parks records. */
export function parks({ groups }: ServiceNeeds, group: string): boolean {
  return groups.some((each) => each.name === group && each.parks);
}

/** Asks the gateway as an operator. @throws Error unless the request succeeds */
async function fetchJson<Body>(path: string, gateway: StatusSources['gateway']): Promise<Body> {
  const { origin, token } = await gateway();
  const answer = await fetch(origin + path, {
    headers: { authorization: `Bearer ${token}`, prefer: 'wait=0' },
    signal: AbortSignal.timeout(5_000),
  });
  if (!answer.ok) throw new Error(`${path} answered with the status ${answer.status}`);
  return (await answer.json()) as Body;
}
