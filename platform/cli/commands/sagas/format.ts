import { sagaStates, type SagaList, type SagaStory, type SagaSummary } from '@tradewind/sagas/inspection/schemas.ts';
import { formatNumber } from '../../number-format.ts';
import { formatFields, formatTable } from '../../table.ts';

/**
 * Formats the counts of each kind of saga, followed by the listed sagas.
 * @param state as in `--state`.
 */
export function formatLists(lists: SagaList[], state: string): string {
  if (lists.length === 0) return 'This system has no saga.';
  const rows = lists.flatMap(({ name, sagas }) =>
    sagas.map((saga) => [name, saga.id, saga.state, saga.steps.join(', '), saga.updatedAt, formatWhy(saga) ?? '']),
  );
  const hasMore = lists.some(({ nextCursor }) => nextCursor !== undefined);
  const none = state === 'open' ? 'None is open; --state all lists the ended ones too.' : 'None is listed.';
  return [
    formatTable(['SAGA', ...sagaStates.map((each) => each.toUpperCase())], lists.map(toCountRow)),
    '',
    rows.length === 0 ? none : formatTable(['SAGA', 'ID', 'STATE', 'AT', 'UPDATED', 'WHY'], rows),
    ...(hasMore ? ['There may be more than these: raise --limit.'] : []),
  ].join('\n');
}

/** Builds the table row of one saga's counts. An incomplete count is marked with a plus. */
function toCountRow({ name, counts, complete, ended }: SagaList): string[] {
  const cells = sagaStates.map((state) => {
    const hasEnded = state === 'confirmed' || state === 'cancelled';
    const [count = 0, isExact] = hasEnded ? [ended?.[state], ended?.complete] : [counts[state], complete];
    return `${formatNumber(count)}${isExact ? '' : '+'}`;
  });
  return [name, ...cells];
}

function formatWhy({ failure, reason, detail }: SagaSummary): string | undefined {
  if (failure) return `${failure.step}: ${failure.detail}`;
  return detail === undefined ? reason : `${reason}: ${detail}`;
}

export function formatStory(story: SagaStory): string {
  const { name, id, state, failure, startedAt, traceId, input, progress, events } = story;
  const head = formatFields({
    saga: name,
    id,
    state,
    why: formatWhy({ ...story, failure: undefined }),
    waits: failure && `since ${failure.since} for \`tradewind sagas resume\`; ${formatWhy(story)}`,
    started: startedAt,
    trace: traceId,
    input: JSON.stringify(input),
  });
  const steps = progress.map((step) => [
    step.undoes === undefined ? step.name : `${step.name} (undoes ${step.undoes})`,
    step.state,
    formatNumber(step.attempts),
    step.at ?? '',
  ]);
  const happened = events.map(({ time, name: event, by, data }) => [time, event, by, summariseData(event, data)]);
  return [
    head,
    formatTable(['STEP', 'STATE', 'ATTEMPTS', 'SINCE'], steps),
    formatTable(['TIME', 'EVENT', 'BY', 'DATA'], happened),
  ].join('\n\n');
}

/**
 * Summarises an event's data. The first event's input and plan are left out, since they are printed above the events.
 */
function summariseData(event: string, data: unknown): string {
  if (event === 'SagaStarted') return '';
  const { step, answer } = Object(data) as { step?: string; answer?: { type: string; data: unknown } };
  if (event !== 'SagaStepDone') return JSON.stringify(data);
  return answer ? `${step}: ${answer.type.replace(/^tradewind\./, '')} ${JSON.stringify(answer.data)}` : `${step}`;
}
