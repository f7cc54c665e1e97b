import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { OperatorApi } from '../../api.ts';
import { formatCount } from '../../number-format.ts';
import type { Projection } from './projection.ts';

interface Comparison {
  equal: boolean;
  /** A summary of the live generation. Its shape is known only to the projection. */
  live: never;
  candidate: never;
  differing: number;
  examples: string[];
  leftOut?: number;
}

export interface Generation {
  name: 'live' | 'candidate' | 'retired';
  /** The version of the view that built this generation. */
  version?: number;
  records: number;
  /** The generation's row count, under the projection's own word for its rows. */
  [rows: string]: unknown;
}

/** The state of a rebuild, as the platform's API reports it. */
export interface Rebuild {
  state: 'never' | 'running' | 'differs' | 'failed' | 'done' | 'discarding' | 'discarded';
  records: number;
  total: number;
  startedAt?: string;
  endedAt?: string;
  error?: { code: string; detail: string };
  comparison?: Comparison;
}

export function fetchRebuild(api: OperatorApi, { path }: Projection, { countsRows = true } = {}) {
  return api.request<Rebuild & { version?: number; generations: Generation[] }>({
    method: 'GET',
    path: `${path}/rebuild${countsRows ? '' : '?countUpTo=0'}`,
  });
}

export function isInProgress({ state }: Rebuild): boolean {
  return state === 'running' || state === 'discarding';
}

/** Formats a rebuild's outcome in one line, followed by the result of the comparison. */
export function formatRebuild({ state, records, error, comparison }: Rebuild, projection: Projection): string {
  const why = error ? `  ${error.detail} (${error.code})` : '';
  return [
    `${state}  ${formatCount(records, 'record')}${why}`,
    ...(comparison ? formatComparison(comparison, projection) : []),
    ...(comparison?.leftOut ? [`left out  ${formatCount(comparison.leftOut, 'parked or dropped event')}`] : []),
  ]
    .map(escapeControls)
    .join('\n');
}

function formatComparison(
  { equal, live, candidate, differing, examples }: Comparison,
  projection: Projection,
): string[] {
  if (equal) return [`compared  equal: ${projection.summarise(live)}`];
  const more = differing > examples.length ? ', …' : '';
  return [
    `live      ${projection.summarise(live)}`,
    `new       ${projection.summarise(candidate)}`,
    `different ${formatCount(differing, projection.row)}${examples.length > 0 ? `: ${examples.join(', ')}${more}` : ''}`,
  ];
}
