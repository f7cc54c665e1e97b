import { describeIncident } from '@tradewind/console/incidents/incident.ts';
import type { ByHand } from '@tradewind/core/sagas/domain/events.ts';
import { describeWait } from '@tradewind/core/sagas/inspection/describe-wait.ts';
import type { InterventionResult, SagaList, SagaStory, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import { openStates, sagaStates } from '@tradewind/core/sagas/inspection/states.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { describeAttribution } from '@tradewind/messages/principal.ts';
import { formatNumber } from '../../number-format.ts';
import { formatFields, formatTable } from '../../table.ts';
import type { WithErrors } from './find.ts';

const MAX_WAITS = 3;

/**
 * Formats the counts of each kind of saga, followed by the listed sagas.
 * @param state as in `--state`.
 * @param isFiltered whether further options have selected the sagas.
 */
export function formatLists(lists: SagaList[], state: string, isFiltered: boolean): string {
  if (lists.length === 0) return 'This system has no saga.';
  const rows = lists.flatMap(({ name, sagas }) =>
    sagas.map((saga) => [
      name,
      saga.id,
      saga.state,
      (saga.stoppedAt ?? saga.steps).join(', '),
      saga.updatedAt,
      formatWhy(saga) ?? '',
      saga.needsOperator && !saga.failure ? `an operator; ${formatWaits(saga)}` : formatWaits(saga),
    ]),
  );
  const more = lists.flatMap(({ name, nextCursor }) =>
    nextCursor === undefined
      ? []
      : [
          `There may be more than these: raise --limit, or keep the options and add --saga ${name} --cursor ${nextCursor}`,
        ],
  );
  const none =
    state === 'open'
      ? `${isFiltered ? 'No open saga matches' : 'None is open'}; --state all lists the ended ones too.`
      : 'None is listed.';
  const isPartial =
    (state === 'open' || openStates.some((each) => each === state)) && lists.some(({ complete }) => !complete);
  return [
    formatTable(['SAGA', ...sagaStates.map((each) => each.toUpperCase())], lists.map(toCountRow)),
    '',
    rows.length === 0 ? none : formatTable(['SAGA', 'ID', 'STATE', 'AT', 'UPDATED', 'WHY', 'WAITS FOR'], rows),
    ...more,
    ...lists.flatMap(({ name, needOperator }) =>
      needOperator && !isFiltered ? `${formatNeed(name, needOperator)}: tradewind sagas list --needs-operator` : [],
    ),
    ...(isPartial ? ['Not all open sagas were searched: --state all reads every saga.'] : []),
  ].join('\n');
}

/** Formats a sentence such as `2 sagas of booking need an operator`, without its full stop. */
function formatNeed(name: string, count: number): string {
  return count === 1
    ? `1 saga of ${name} needs an operator`
    : `${formatNumber(count)} sagas of ${name} need an operator`;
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

function formatWhy({ failure, lastErrors: [last] = [], reason, detail }: WithErrors<SagaSummary>): string | undefined {
  if (failure) return `${failure.step}: ${failure.detail}`;
  if (last) return `${last.step}: ${last.error.replace(/\n.*/s, '')}`;
  return detail === undefined ? reason : `${reason}: ${detail}`;
}

/** Of many steps, such as the items of a list, only the first are named. */
export function formatWaits({ waits = [] }: SagaSummary): string {
  const more = waits.length > MAX_WAITS ? [`${formatNumber(waits.length - MAX_WAITS)} more`] : [];
  return [...waits.slice(0, MAX_WAITS).map((wait) => describeWait(wait)), ...more].join('; ');
}

/**
 * Formats the sagas that were resumed or cancelled, and those that were skipped.
 * @param done such as `would be resumed`.
 */
export function formatInterventions(results: (InterventionResult & { name: string })[], done: string): string {
  const rows = results.flatMap(({ name, sagas }) =>
    sagas.map((saga) => [name, saga.id, saga.steps.join(', '), saga.since ?? '', formatWhy(saga) ?? '']),
  );
  return [
    ...(rows.length > 0 ? [formatTable(['SAGA', 'ID', 'AT', 'SINCE', 'WHY'], rows)] : []),
    ...results.flatMap(({ name, skipped }) => skipped.map(({ id, why }) => `The ${name} ${id} is skipped: ${why}.`)),
    `${formatNumber(rows.length)} ${rows.length === 1 ? 'saga' : 'sagas'} ${done}.`,
  ].join('\n');
}

export function formatStory(story: WithErrors<SagaStory>): string {
  const { name, id, state, failure, startedAt, traceId, input, progress, events } = story;
  const head = formatFields({
    saga: name,
    id,
    state,
    why: formatWhy({ ...story, failure: undefined, lastErrors: [] }),
    waits: failure
      ? `since ${failure.since} for \`tradewind sagas resume\`; ${formatWhy(story)}`
      : story.waits && `since ${story.since} for ${formatWaits(story)}`,
    ...troubleOf(story),
    started: startedAt,
    trace: traceId,
    input: JSON.stringify(input),
  });
  const steps = progress.map((step) => [
    step.undoes === undefined ? step.name : `${step.name} (undoes ${step.undoes})`,
    [
      step.byHand && step.state !== 'waiting' && !step.items ? `${step.byHand} by hand` : step.state,
      step.items && `${step.items.done} of ${step.items.all}`,
      step.round && `round ${step.round}`,
    ]
      .filter(Boolean)
      .join(', '),
    formatNumber(step.attempts),
    step.at ?? '',
  ]);
  const happened = events.map(({ time, name: event, data, ...who }) => [
    time,
    event,
    describeAttribution(who),
    summariseData(event, data),
  ]);
  return [
    head,
    formatTable(['STEP', 'STATE', 'ATTEMPTS', 'SINCE'], steps),
    formatTable(['TIME', 'EVENT', 'BY', 'DATA'], happened),
  ].join('\n\n');
}

function troubleOf(story: WithErrors<SagaStory>): Record<string, string | undefined> {
  const { lastErrors, cause, child } = story;
  return {
    cause: cause && describeIncident({ ...cause, error: lastErrors ? undefined : cause.error, holdsUp: [] }),
    'stuck at': child && `its child ${child.name} ${child.id}`,
    'last error': lastErrors?.map(({ step, error, at }) => `${step} at ${at}: ${error}`).join('; '),
    needs: cause ? undefined : describeNeed(story),
  };
}

/** A skip cannot be taken back, so it is named only after the harmless cure. */
function describeNeed({ id, needsOperator, lastErrors = [] }: WithErrors<SagaStory>): string | undefined {
  if (lastErrors.some(({ isDead }) => isDead))
    return 'an operator: its command is a dead letter. Correct the cause, and redrive it: `tradewind dead-letters list`';
  const options = `${id} --step ${needsOperator?.step} --reason TEXT`;
  return needsOperator && `an operator: correct the cause, or run \`tradewind sagas skip ${options}\``;
}

/**
 * Summarises an event's data. The first event's input and plan are left out, since they are printed above the events.
 */
function summariseData(event: string, data: unknown): string {
  if (event === 'SagaStarted') return '';
  const { byHand, ...rest } = asRecord(data) as { byHand?: ByHand };
  if (byHand) return `${summariseData('SagaStepDone', rest)}, ${byHand.action} by hand: ${byHand.reason}`;
  const { step, answer } = asRecord(data) as { step?: string; answer?: { type: string; data: unknown } };
  if (!answer && event !== 'SagaStepDone') return JSON.stringify(data);
  return answer
    ? `${step ?? 'kept'}: ${answer.type.replace(/^tradewind\./, '')} ${JSON.stringify(answer.data)}`
    : `${step}`;
}
