import type { Clock } from '@tradewind/chassis/clock.ts';
import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { ServicePorts } from '../../services/runtime/service-ports.ts';
import type { DeclaredService } from '../../services/service.ts';
import { servicesReadBy } from '../expires-with.ts';
import { HISTORY_PARTITION, toHistoryRecord, type Expiries } from '../history.ts';
import { outlineOf } from '../outlived.ts';
import { readHistory, MAX_NAMES, HISTORY_PATH, type HistoryAnswer, type HistoryRequest } from './history-route.ts';

const TIMEOUT_MS = 10_000;
const WITHOUT_RETENTION: HistoryAnswer = { hasBegun: false, events: [], tombstones: [] };

/** Gives a service with retention the history of those whose events it folds: see `HISTORY_PARTITION`. */
export function withHistory<Ports extends ServicePorts>(
  declared: DeclaredService,
  ports: Ports,
  clock: Clock,
): Ports & { expiries?: Expiries } {
  const { log, store } = ports;
  if (!declared.retention || !log) return ports;
  const ask = (service: string, request: HistoryRequest) =>
    service === declared.name && store
      ? readHistory(store, request, declared)
      : send({ ...ports, clock, from: declared.name }, service, request);
  const owners = new Map(
    declared.parts.flatMap(({ folds }) => servicesReadBy(folds)).map((each) => [topicOf(each), each]),
  );

  // The owner of a whole topic is not asked, so a build does not wait for a partner that is absent.
  const isWhole = async (topic: string) => (await log.ends(topic)).every(({ first }) => first === 0);
  const read: Log['read'] = async (topic, partition, ...page) => {
    if (partition !== HISTORY_PARTITION) return log.read(topic, partition, ...page);
    const [from, limit] = page;
    if (await isWhole(topic)) return [];
    const { events } = await ask(owners.get(topic) ?? topic, { after: Math.max(0, from - 1) });
    return events.slice(0, limit).map((each) => toHistoryRecord(topic, each));
  };
  const expiries: Expiries = {
    hasBegun: async (service) => (await ask(service, {})).hasBegun,
    async hasOutlived(service, folds) {
      if (await isWhole(topicOf(service))) return false;
      const { hasBegun, isOutlived = false } = await ask(service, { fold: outlineOf(folds) });
      return hasBegun && isOutlived;
    },
    async findTombstones(service, streams) {
      const found: string[] = [];
      for (let at = 0; at < streams.length; at += MAX_NAMES)
        found.push(...(await ask(service, { streams: streams.slice(at, at + MAX_NAMES) })).tombstones);
      return found;
    },
  };
  return { ...ports, log: { ...log, read }, expiries };
}

async function send(
  { http, clock, from }: Pick<ServicePorts, 'http'> & { clock: Clock; from: string },
  service: string,
  request: HistoryRequest,
): Promise<HistoryAnswer> {
  const response = await http?.send({
    service,
    method: 'POST',
    path: HISTORY_PATH,
    headers: { 'content-type': 'application/json', 'x-caller': encodeCaller({ role: 'service', name: from }) ?? '' },
    body: JSON.stringify(request),
    deadline: clock.now() + TIMEOUT_MS,
    repeatable: true,
  });
  if (response?.status === 200) return JSON.parse(response.body.toString()) as HistoryAnswer;
  if (response?.status === 404) return WITHOUT_RETENTION;
  throw logErrors.error(
    'log-unavailable',
    `${service} does not give its history: ${response?.status ?? 'it has no address'}`,
  );
}
