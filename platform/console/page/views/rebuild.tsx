import { useRef } from 'preact/hooks';
import type { Rebuild, RebuildProps, Tone } from '../extension.d.ts';
import { call } from '../api.ts';
import { countOf, formatCount, formatDuration, formatRate } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Badge, Failure, Panel } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { usePolled } from '../poll.ts';

const TONES: Record<Rebuild['state'], Tone> = {
  never: 'quiet',
  running: 'busy',
  differs: 'bad',
  failed: 'bad',
  done: 'good',
  discarding: 'busy',
  discarded: 'quiet',
};

/** The request that each rebuild button sends, keyed by the button's label. */
const REQUESTS = {
  'Rebuild from the log': ['POST', 'rebuild'],
  'Empty the tables, and rebuild': ['POST', 'rebuild'],
  'Go on with the rebuild': ['POST', 'rebuild'],
  'Accept the differences': ['POST', 'rebuild?acceptDifferences=true'],
  'Go back to the retired one': ['POST', 'rebuild?from=retired&acceptDifferences=true'],
  'Discard the candidate': ['DELETE', 'rebuild'],
  'Drop the retired one': ['DELETE', 'retired'],
} as const;

function availableRequests({ state, generations, version }: Rebuild, inPlace: boolean): (keyof typeof REQUESTS)[] {
  if (inPlace) return state === 'running' ? [] : ['Empty the tables, and rebuild'];
  const has = (name: string) => generations.some((each) => each.name === name && each.version === version);
  if (state === 'running') return ['Discard the candidate'];
  if (state === 'discarding') return [];
  if (state === 'differs') return ['Accept the differences', 'Discard the candidate'];
  if (has('candidate')) return ['Go on with the rebuild', 'Discard the candidate'];
  if (has('retired')) return ['Rebuild from the log', 'Go back to the retired one', 'Drop the retired one'];
  return ['Rebuild from the log'];
}

const MAX_COUNTED = 10_000;

function formatRows(rows: number): string {
  return rows === MAX_COUNTED + 1 ? `${formatCount(MAX_COUNTED)}+` : formatCount(rows);
}

/** Says what a request takes away, so that the operator is asked first. */
function describeLoss(request: keyof typeof REQUESTS, { generations, version }: Rebuild): string | undefined {
  const rowsOf = (name: string) => {
    const rows = generations.find((each) => each.name === name && each.version === version)?.rows;
    return rows === undefined ? undefined : `${formatRows(rows)} ${rows === 1 ? 'row' : 'rows'}`;
  };
  const [live = 'no rows', candidate = 'no rows yet', retired] = ['live', 'candidate', 'retired'].map(rowsOf);
  const replaces = retired && `The switch deletes the retired generation (${retired}) for good.`;
  return {
    'Rebuild from the log': replaces,
    'Go on with the rebuild': replaces,
    'Empty the tables, and rebuild': `This deletes all in the tables (${live}). Their queries answer 503 until they are filled again.`,
    'Accept the differences': `The candidate (${candidate}) takes the place of the live generation (${live}). ${replaces ?? ''}`,
    'Go back to the retired one': `The retired generation (${retired}) catches up with the log, and takes the place of the live one (${live}), even if they differ.`,
    'Discard the candidate': `This deletes the candidate (${candidate}) for good. The live generation stays.`,
    'Drop the retired one': `This deletes the retired generation (${retired}) for good, and those of versions that no longer run. You cannot go back to it then.`,
  }[request];
}

/**
 * The panel for a view's generations, from which the user starts a rebuild and chooses between the old and the new one.
 */
export function RebuildPanel({
  base,
  inPlace = false,
  load = () => call<Rebuild>('GET', `${base}/rebuild?countUpTo=${MAX_COUNTED + 1}`),
}: RebuildProps) {
  // Each response counts the rows, so the state is polled less often while no rebuild runs.
  const { value, error, refresh } = usePolled(load, ({ state }) => (TONES[state] === 'busy' ? 500 : 5_000), base);
  const state = value && (
    <Badge tone={TONES[value.state]}>{value.state === 'never' ? 'never rebuilt' : value.state}</Badge>
  );
  return (
    <Panel title="Rebuild" aside={<span aria-live="polite">{state}</span>}>
      <Failure error={error} />
      {value && <Details rebuild={value} />}
      {inPlace && <p class="quiet">During a rebuild, the queries of these tables answer 503. Writes go on.</p>}
      <div class="actions">
        {value &&
          availableRequests(value, inPlace).map((title) => (
            <Action
              key={title}
              confirm={describeLoss(title, value)}
              run={() => call(REQUESTS[title][0], `${base}/${REQUESTS[title][1]}`).then(refresh)}
            >
              {title}
            </Action>
          ))}
      </div>
    </Panel>
  );
}

function Details({ rebuild }: { rebuild: Rebuild }) {
  const { state, records, total, error, comparison, generations } = rebuild;
  return (
    <>
      {error && <p class={state === 'running' ? 'quiet' : 'bad'}>{error.detail}</p>}
      {state === 'running' && (
        <p>
          <progress aria-label="Records folded" max={Math.max(total, records, 1)} value={records} />
          <span class="quiet">
            {total === 0 ? 'It is starting.' : `${formatCount(records)} of ${formatCount(total)}`}{' '}
            <Rate rebuild={rebuild} />
          </span>
        </p>
      )}
      <Table
        label="Generations"
        columns={['generation', { number: 'rows' }, { number: 'records folded' }]}
        rows={generations.map(({ name, version, rows, records: folded }) => ({
          key: `${version} ${name}`,
          cells: [
            version === rebuild.version ? name : `${name}, version ${version}`,
            formatRows(rows),
            formatCount(folded),
          ],
        }))}
        empty="No generation is built yet."
      />
      {comparison && <p class={state === 'differs' ? 'bad' : 'quiet'}>{describeComparison(comparison, state)}</p>}
      {comparison?.leftOut && (
        <p class="bad">The rebuild has left out {countOf(comparison.leftOut, 'parked or dropped event')}.</p>
      )}
    </>
  );
}

function describeComparison(
  { equal, live, candidate, differing, examples }: NonNullable<Rebuild['comparison']>,
  state: Rebuild['state'],
) {
  const describe = (side: number | string) => (typeof side === 'number' ? countOf(side, 'row') : side);
  if (equal) return `Both were equal: ${describe(live)}.`;
  const such = examples.length > 0 ? `, such as ${examples.join(', ')}` : '';
  if (state === 'done') return `The last switch has changed ${countOf(differing, 'row')}${such}.`;
  return `They differ in ${countOf(differing, 'row')}${such}. Live: ${describe(live)}; candidate: ${describe(candidate)}.`;
}

/** Shows a rebuild's rate since this page first saw it running. */
function Rate({ rebuild: { records, total, startedAt } }: { rebuild: Rebuild }) {
  const first = useRef<{ of: string | undefined; at: number; records: number }>(null);
  const now = performance.now();
  if (!first.current || first.current.of !== startedAt || records < first.current.records)
    first.current = { of: startedAt, at: now, records };
  const perSecond = (records - first.current.records) / Math.max(0.001, (now - first.current.at) / 1_000);
  if (perSecond <= 0) return null;
  return (
    <>
      · {formatRate(perSecond)}, {formatDuration(1_000 * Math.ceil(Math.max(0, total - records) / perSecond))} left
    </>
  );
}
