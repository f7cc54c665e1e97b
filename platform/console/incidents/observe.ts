import { fetchLastErrors } from '@tradewind/core/sagas/inspection/last-errors.ts';
import type { SagaList, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { ScheduleReport } from '@tradewind/core/schedules/runtime/schemas.ts';
import type { ViewStatus } from '@tradewind/core/views/life-cycle/schemas.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import type { partsIn } from '../system-parts.ts';
import type { Observation, SagasInNeed, SourceSummary } from './observation.ts';
import { firstLineOf } from './words.ts';

/** Asks the public API as an operator. It resolves with undefined unless the request succeeds, and never rejects. */
export type Get = <Body>(path: string) => Promise<Body | undefined>;

/** Asks at several paths, and returns the answers that came. */
type GetEach = <Body>(paths: string[]) => Promise<Body[]>;

type ObservedParts = Partial<
  Pick<
    ReturnType<typeof partsIn>,
    'sagas' | 'withWorkers' | 'views' | 'projections' | 'groups' | 'sources' | 'schedules'
  >
>;

/** The most parked records of a group that are read. */
const MAX_PARKED = 100;

/** Asks each of these parts how it stands. A part that does not answer is named in `unanswered`. */
export async function observeParts(get: Get, parts: ObservedParts): Promise<Omit<Observation, 'queues'>> {
  const { sagas = [], withWorkers = [], views = [], projections = [], groups = [], sources = [] } = parts;
  const unanswered: string[] = [];
  const getEach: GetEach = async <Body>(paths: string[]) => {
    const bodies = await Promise.all(paths.map((path) => get<Body>(path)));
    unanswered.push(...paths.filter((_, at) => bodies[at] === undefined).map((path) => path.replace(/\?.*/, '')));
    return bodies.filter((body) => body !== undefined);
  };
  const observed = await Promise.all([
    observeSagas(getEach, get, sagas),
    observeWorkers(getEach, withWorkers),
    observeViews(getEach, [...views, ...projections]),
    observeParked(getEach, groups),
    observeSchedules(getEach, parts.schedules ?? []),
    observeSources(get, sources),
  ]);
  const fields = [...observed, { unanswered: unanswered.toSorted() }].flatMap((each) =>
    Object.entries<unknown[]>(each),
  );
  return Object.fromEntries(fields.filter(([, all]) => all.length > 0));
}

/** Reads the gateway's answer to `/health/ready`. A gateway that is starting or on standby reports no services. */
export function readReadiness(body: unknown): Pick<Observation, 'services' | 'refusals'> {
  const { services = { gateway: 'unready' }, refusals } = (body ?? {}) as Observation;
  return { services, ...(refusals && { refusals }) };
}

async function observeSagas(getEach: GetEach, get: Get, names: string[]) {
  const lists = await getEach<SagaList>(names.map((name) => `/sagas/${name}?needsOperator=true&limit=1`));
  return {
    waiting: lists.flatMap(({ name: saga, service, group, complete, waiting = [] }) =>
      waiting.map((each) => ({ saga, service, group, ...each, ...(!complete && { isLeast: true }) })),
    ),
    timedOut: lists.flatMap(({ name: saga, service, timedOut = [] }) =>
      timedOut.map((each) => ({ saga, service, ...each })),
    ),
    needOperator: (await Promise.all(lists.map((list) => findNeed(get, list)))).flat(),
  };
}

/** A saga whose step was rejected comes first, since no other incident explains it. */
async function findNeed(get: Get, list: SagaList): Promise<SagasInNeed[]> {
  const { name: saga, service, needOperator: count = 0, counts } = list;
  const failed = counts['compensation-failed'];
  const ofFailed = failed > 0 ? await get<SagaList>(`/sagas/${saga}?state=compensation-failed&limit=1`) : undefined;
  const oldest = ofFailed?.sagas[0] ?? list.sagas[0];
  return oldest ? [{ saga, service, count, failed, oldest: oldest.id, why: await explainNeed(get, oldest) }] : [];
}

async function explainNeed(get: Get, saga: SagaSummary): Promise<string> {
  if (saga.failure) return `${saga.failure.step}: ${saga.failure.detail}`;
  const [last] = await fetchLastErrors(saga, get);
  return last ? `${last.step}: ${firstLineOf(last.error)}` : `${saga.needsOperator?.step}: no answer`;
}

async function observeWorkers(getEach: GetEach, services: string[]) {
  const lists = await getEach<{ workers: WorkerReport[] }>(services.map((service) => `/worker-states/${service}`));
  const workers = lists.flatMap((each) => each.workers);
  return {
    heldWorkers: workers.filter(({ status }) => status !== 'running'),
    backlogs: workers.filter(({ waiting }) => waiting),
  };
}

async function observeViews(getEach: GetEach, names: string[]) {
  const all = await getEach<ViewStatus>(names.map((name) => `/views/${name}?brief=true&dated=true`));
  const named = all.map((status) => ({ view: `${status.service}.${status.name}`, ...status }));
  return {
    gaps: named.flatMap(({ view, gaps = [] }) => gaps.map((gap) => ({ view, ...gap }))),
    lagging: named.flatMap(({ view, behind, behindSince: since }) =>
      since === undefined ? [] : { view, behind, since },
    ),
  };
}

async function observeSchedules(getEach: GetEach, names: string[]) {
  const all = await getEach<ScheduleReport>(names.map((name) => `/schedule-states/${name}`));
  return { heldSchedules: all.filter(({ status, late }) => status === 'paused' || late) };
}

interface ParkedList {
  group: string;
  records: { key: string; reason: string; attempts: number }[];
  complete: boolean;
}

async function observeParked(getEach: GetEach, groups: string[]) {
  const lists = await getEach<ParkedList>(groups.map((group) => `/parked/${group}?state=parked&limit=${MAX_PARKED}`));
  const summarize = ({ group, records, complete }: ParkedList) => {
    const { reason } = records.find(({ attempts }) => attempts > 0) ?? {};
    return {
      group,
      records: records.length,
      keys: new Set(records.map(({ key }) => key)).size,
      ...(reason !== undefined && { error: firstLineOf(reason).replace(/^CodedError: /, '') }),
      ...(!complete && { isLeast: true }),
    };
  };
  return { parked: lists.filter(({ records }) => records.length > 0).map(summarize) };
}

/** Asks each source for its lag, since its topic may be on a cluster that only its service reaches. */
async function observeSources(get: Get, names: string[]) {
  const ask = async (source: string): Promise<SourceSummary> => ({
    source,
    ...((await get<object>(`/sources/${source}`)) ?? { fault: 'its service does not answer' }),
  });
  return { sources: await Promise.all(names.map(ask)) };
}
