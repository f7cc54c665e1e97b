import { describeGap } from '@tradewind/core/views/life-cycle/gap.ts';
import type { Incident } from './incident.ts';
import type { Observation } from './observation.ts';
import { ageOf, counted, serviceOf } from './words.ts';

/** A view that is behind for less than this is only busy. */
const LAGS_FROM_MS = 10_000;

/** Finds the readers of the log that have parked events, read nothing, or lag. */
export function findReaderIncidents(observed: Observation, now: number): Incident[] {
  const { parked = [], sources = [], gaps = [], lagging = [] } = observed;
  // Events that are gone cannot be brought back, so only a view that stands still is an incident.
  const stopped = gaps.filter(({ kind }) => kind === 'not-current');
  const slow = lagging.filter(
    ({ view, since }) => now - Date.parse(since) >= LAGS_FROM_MS && !stopped.some((each) => each.view === view),
  );
  return [
    ...parked.map(ofParked),
    ...sources.flatMap(({ source, group = source, fault }) => (fault ? ofSource(source, group, fault) : [])),
    ...stopped.map((gap): Incident => ({
      kind: 'view-stopped',
      ...aboutView(gap.view, 'Look at its rebuild'),
      cause: describeGap(gap.view, gap).replace(/\.$/, ''),
    })),
    ...slow.map(({ view, behind, since }): Incident => ({
      kind: 'view-lags',
      ...aboutView(view, 'If it does not catch up, look for a slow handler or database'),
      cause: `${view} lags by ${ageOf(since, now)}`,
      holdsUp: [{ text: counted(behind, 'event') }],
    })),
  ];
}

function ofParked({ group, records, keys, error, isLeast }: NonNullable<Observation['parked']>[number]): Incident {
  return {
    kind: 'parked-events',
    subject: group,
    services: [serviceOf(group)],
    cause: `${group} has ${counted(records, 'parked record', isLeast)}`,
    error,
    holdsUp: [{ text: `the later events of ${counted(keys, 'key', isLeast)}` }],
    cure: {
      advice: 'Correct the cause and redrive',
      title: 'Open the parked records',
      page: { path: ['parked', group] },
      command: `parked list --group ${group}`,
    },
  };
}

function ofSource(source: string, group: string, fault: string): Incident {
  return {
    kind: 'source-fails',
    subject: source,
    services: group === source ? [] : [serviceOf(group)],
    cause: `The source ${source} reads nothing: ${fault}`,
    holdsUp: [],
    cure: {
      advice: 'It goes on by itself when it can read',
      title: 'Open the consumer groups',
      page: { path: ['queues'] },
    },
  };
}

function aboutView(view: string, advice: string) {
  return {
    subject: view,
    services: [serviceOf(view)],
    holdsUp: [],
    cure: { advice, title: 'Open the view', page: { path: ['views', view] }, command: 'projections list' },
  };
}
