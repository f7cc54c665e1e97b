import { escapeControls } from '@tradewind/access/escape-controls.ts';
import type { OperatorApi } from '../../api.ts';
import { formatCount } from '../../number-format.ts';
import type { Projection } from './projection.ts';

interface Comparison {
  equal: boolean;
  /** Only its projection knows what it tells of a generation. */
  live: never;
  candidate: never;
  differing: number;
  examples: string[];
}

export interface Generation {
  name: 'live' | 'candidate' | 'retired';
  /** Of the view. */
  version?: number;
  records: number;
  /** The number of its rows, under the projection's word for them. */
  [rows: string]: unknown;
}

/** As the platform says it. */
export interface Rebuild {
  state: 'never' | 'running' | 'differs' | 'failed' | 'done' | 'discarding' | 'discarded';
  records: number;
  total: number;
  startedAt?: string;
  endedAt?: string;
  error?: { code: string; detail: string };
  comparison?: Comparison;
}

export function fetchRebuild(api: OperatorApi, { path }: Projection) {
  return api.request<Rebuild & { version?: number; generations: Generation[] }>({
    method: 'GET',
    path: `${path}/rebuild`,
  });
}

export function isInProgress({ state }: Rebuild): boolean {
  return state === 'running' || state === 'discarding';
}

/** What became of it, in a line, and what the comparison says. */
export function formatRebuild({ state, records, error, comparison }: Rebuild, projection: Projection): string {
  const why = error ? `  ${error.detail} (${error.code})` : '';
  return [
    `${state}  ${formatCount(records, 'record')}${why}`,
    ...(comparison ? formatComparison(comparison, projection) : []),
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
