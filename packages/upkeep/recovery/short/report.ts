import type { GroupConsumer } from '../consumers/consumer.ts';
import { MAX_LISTED } from '../findings.ts';
import type { RecoveryReport } from '../report.ts';
import { digestOf } from '../reported-losses.ts';
import { notesOf } from '../system/plan.ts';
import type { ConsumerReport, SystemReport } from '../system/report.ts';
import { isRestored, type DiagnosedStore } from './diagnose.ts';
import { MAX_LAG_MS } from './scope.ts';

export interface Outcome {
  /** The reports of one or two passes. */
  passes: RecoveryReport[];
  /** The queues in which commands of lost sagas may still wait. */
  backlog?: string[];
  /** Why the end of the recovery could not be stored. */
  failure?: string | undefined;
}

export function toSystemReport(
  { passes, backlog = [], failure }: Outcome,
  stores: DiagnosedStore[],
  consumers: GroupConsumer[],
): Omit<SystemReport, 'replaced'> {
  const report = passes.reduce(join);
  const restored = stores.filter(isRestored);
  const held = restored.map(({ service }) => service);
  const lagging = restored.filter(({ database }) => database?.reusesPositions).map(({ service }) => service);
  const left = [
    ...(failure ? [`All is repaired, but that could not be noted: ${failure}. Recover again.`] : []),
    ...[...new Set(backlog)].map(
      (queue) => `Commands of lost sagas may still wait in ${queue}. Recover again once they are handled.`,
    ),
    ...report.databases
      .filter(({ service, state }) => state === 'behind' && !held.includes(service))
      .map(({ service }) => `The database of ${service} has gone back meanwhile. Recover again.`),
  ];
  const outdated = stores
    .filter((store) => store.replacedAt !== undefined && !isRestored(store) && !store.hasLog)
    .map(
      ({ service }) => `The database of ${service} was replaced more than a day ago. Only --full looks that far back.`,
    );
  const resumed = restored
    .filter(({ isResumed }) => isResumed)
    .map(({ service }) => `An earlier run has brought events of ${service} back too. They are not counted here.`);
  return {
    ...report,
    needed: report.needed || held.length + left.length > 0,
    ...(left.length > 0 && { unfinished: true }),
    databases: stores.flatMap(({ service }) => report.databases.filter((each) => each.service === service)),
    topics: [],
    consumers: restored.flatMap((store) => listRewound(store, consumers)),
    held,
    notes: [...notesOf({ topics: new Map(), lagging }), ...resumed, ...left, ...outdated],
  };
}

function listRewound(
  { service, start: { at, bookmark } }: DiagnosedStore,
  consumers: GroupConsumer[],
): ConsumerReport[] {
  return consumers
    .filter((each) => each.service === service && !each.positions)
    .map(({ group }) => {
      const since = bookmark?.offsets[group] ? at : Math.max(0, at - MAX_LAG_MS);
      return { group, action: 'rewound', since: new Date(since).toISOString() };
    });
}

/** Joins the reports of two passes. A loss that both have found counts once. */
function join(first: RecoveryReport, second: RecoveryReport): RecoveryReport {
  const known = new Set(first.losses.map(digestOf));
  const { repeated = [], further = [] } = Object.groupBy(second.losses, (loss) =>
    known.has(digestOf(loss)) ? 'repeated' : 'further',
  );
  const sum = (name: keyof RecoveryReport['counts']) => first.counts[name] + second.counts[name];
  const losses = [...first.losses, ...further].sort(
    (a, b) => Number(a.reportedBefore ?? 0) - Number(b.reportedBefore ?? 0),
  );
  return {
    ...first,
    needed: first.needed || second.needed,
    databases: [...first.databases, ...second.databases],
    sagas: [...first.sagas, ...second.sagas].slice(0, MAX_LISTED),
    rebuilt: [...first.rebuilt, ...second.rebuilt],
    losses: losses.slice(0, MAX_LISTED),
    counts: {
      compensated: sum('compensated'),
      continued: sum('continued'),
      'asked-again': sum('asked-again'),
      losses: sum('losses') - repeated.length,
      reportedBefore: sum('reportedBefore') - repeated.filter(({ reportedBefore }) => reportedBefore).length,
    },
  };
}
