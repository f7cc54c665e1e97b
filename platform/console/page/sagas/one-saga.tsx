import type { SagaOutline } from '@tradewind/core/parts/outline-types.ts';
import { PARENT_STEP } from '@tradewind/core/sagas/domain/flow.ts';
import { describeAttribution, describePrincipal } from '@tradewind/messages/principal.ts';
import type { SagaStory, StepProgress } from '@tradewind/core/sagas/inspection/schemas.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { tenantOf } from '@tradewind/messages/tenant.ts';
import type { SagaCause } from '../../incidents/saga-cause.ts';
import { href } from '../address.ts';
import { call } from '../api.ts';
import { formatDuration, formatExactTime, formatTime } from '../format.ts';
import { IncidentList } from '../incidents.tsx';
import { Action } from '../parts/action.tsx';
import { Facts, Failure, Json, Panel } from '../parts/layout.tsx';
import { lastAddressOf } from '../places.ts';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { FieldValue, isIdField, Related } from '../search/related.tsx';
import { Trace } from '../traces/trace.tsx';
import { Flow, type Mark } from './flow.tsx';
import { requestIntervention } from './intervene.tsx';
import { Mend } from './mend.tsx';
import { sagaPath } from './path.ts';
import { SagaState, useCause, Waits } from './state.tsx';
import { describeEvent } from './story.ts';

const MARKS: Record<SagaStory['progress'][number]['state'] | 'skipped' | 'tolerated', Mark | undefined> = {
  'not-started': undefined,
  waiting: { tone: 'busy', text: 'waiting' },
  done: { tone: 'good', text: 'done' },
  skipped: { tone: 'quiet', text: 'skipped' },
  tolerated: { tone: 'quiet', text: 'failed, tolerated' },
  stopped: { tone: 'bad', text: 'stopped here' },
  failed: { tone: 'bad', text: 'failed' },
};

function markFor({ state, byHand, items }: StepProgress): Mark | undefined {
  return byHand && state !== 'waiting' && !items ? { tone: 'quiet', text: `${byHand} by hand` } : MARKS[state];
}

/** Shows one saga: its position in the flow, its events, and its trace. */
export function OneSaga({ saga, id }: { saga: SagaOutline; id: string }) {
  const { name } = saga;
  const {
    value: story,
    error,
    refresh,
  } = usePolled(
    () => call<SagaStory>('GET', sagaPath(name, id)),
    (last) => (hasEnded(last) ? 10_000 : 700),
  );
  const cause = useCause(story);
  const isFailing = cause.lastErrors.length > 0;
  const own = usePlatform().ownPages.find(({ showsSaga }) => showsSaga === name);
  return (
    <>
      <Panel
        title={`${name} ${id}`}
        aside={
          <span aria-live="polite">
            {story && <SagaState saga={story} cause={cause.incident} isFailing={isFailing} />}
          </span>
        }
      >
        <Failure error={error} />
        {story && (
          <>
            <Trouble story={story} cause={cause} />
            <Progress saga={saga} story={story} />
            <Related id={id} here={href(['sagas', name, id])} />
          </>
        )}
        <div class="actions">
          {story && <Actions story={story} onChange={refresh} />}
          <a href={lastAddressOf(['sagas', name])}>Back to the list</a>
          {own && <a href={href([own.path, id])}>Show in {own.title}</a>}
        </div>
      </Panel>
      {story && (
        <>
          <Mend
            story={story}
            pathOf={(tail) => sagaPath(name, id, tail)}
            isUrgent={isFailing || (story.needsOperator ?? cause.incident) !== undefined}
            onChange={refresh}
          />
          <div class="columns wider-left">
            <Events events={story.events} />
            <Panel title="Input">
              <Json value={story.input} />
              <InputIds story={story} />
            </Panel>
          </div>
          <Trace id={id} />
        </>
      )}
    </>
  );
}

/** Shows why a saga does not go on, and what operators have done by hand. */
function Trouble({
  story: { needsOperator, byHand = [] },
  cause: { incident, lastErrors, child },
}: {
  story: SagaStory;
  cause: SagaCause;
}) {
  return (
    <>
      {incident && (
        <IncidentList
          incidents={[{ ...incident, error: lastErrors.length > 0 ? undefined : incident.error, holdsUp: [] }]}
        />
      )}
      {child && (
        <p>
          It is stuck at its child <a href={href(['sagas', child.name, child.id])}>{`${child.name} ${child.id}`}</a>.
        </p>
      )}
      {needsOperator && !incident && (
        <p class="bad">
          The step {needsOperator.step} needs an operator. It has not succeeded since {formatTime(needsOperator.since)}.
        </p>
      )}
      {lastErrors.map(({ step, error, at, isOfStep }) => (
        <p key={step} class="failure">
          Last error of {step}, at {formatTime(at)}: {error}
          {isOfStep && <small class="prose">That step must end before it is undone.</small>}
        </p>
      ))}
      {byHand.map(({ step, action, by, reason, at }) => (
        <p key={step}>
          {describePrincipal(by)} has {action} {step} by hand, {formatTime(at)}: {reason}
        </p>
      ))}
    </>
  );
}

/** Links to what the saga's input names by id, such as its room or its customer. */
function InputIds({ story: { id, input } }: { story: SagaStory }) {
  const ids = Object.entries(asRecord(input)).filter(([field]) => isIdField(field));
  const links = ids.map(
    ([field, value]) => [field, <FieldValue field={field} value={value} tenant={tenantOf(id)} />] as const,
  );
  return <Facts facts={Object.fromEntries(links)} />;
}

function Actions({ story: { name, id, state, failure }, onChange }: { story: SagaStory; onChange(): void }) {
  const resume = () => call('POST', sagaPath(name, id, '/resume')).then(onChange);
  const cancel = async () => {
    const {
      skipped: [refused],
    } = await requestIntervention(name, 'cancel', { ids: [id], dryRun: false });
    if (refused) throw new Error(`The ${name} is not cancelled: ${refused.why}.`);
    onChange();
  };
  if (failure)
    return (
      <Action primary run={resume}>
        Try {failure.step} again
      </Action>
    );
  if (state !== 'running') return null;
  return (
    <Action run={cancel} confirm={`Cancel the ${name} ${id}, and undo its steps?`}>
      Cancel
    </Action>
  );
}

function hasEnded({ state }: SagaStory): boolean {
  return state === 'confirmed' || state === 'cancelled';
}

function Progress({ saga, story }: { saga: SagaOutline; story: SagaStory }) {
  const { state, progress, reason, detail, failure, startedAt, updatedAt } = story;
  const markOf = (step: string): Mark | undefined => {
    const found = progress.find(({ name }) => name === step);
    const { attempts = 0, round = 1, items } = found ?? {};
    const mark = found && markFor(found);
    const more = [
      items && `${items.done} of ${items.all}`,
      round > 1 && `round ${round}`,
      attempts > 1 && `attempt ${attempts}`,
    ];
    return mark && { ...mark, text: [mark.text, ...more].filter(Boolean).join(', ') };
  };
  const reached: Mark = { tone: 'good', text: 'the outcome' };
  const declared = [...saga.steps, ...saga.afterwards].flat().flatMap(({ name, undo }) => [name, undo?.name]);
  const outcomes = {
    confirmed: state === 'confirmed' || state === 'completing' ? reached : undefined,
    cancelled: state === 'cancelled' ? { ...reached, tone: 'quiet' as const } : undefined,
  };
  return (
    <>
      <Flow saga={saga} markOf={markOf} outcomes={outcomes} />
      <Facts
        facts={{
          started: formatExactTime(startedAt),
          took: hasEnded(story) && formatDuration(Date.parse(updatedAt) - Date.parse(startedAt)),
          'waits for': story.waits && <Waits waits={story.waits} />,
          'cancelled for': [reason, detail].filter(Boolean).join(': '),
          failed: failure && <span class="bad">{`${failure.step}: ${failure.detail}`}</span>,
          'retired steps': progress
            .flatMap(({ name, state: its }) =>
              declared.includes(name) || name === PARENT_STEP ? [] : [`${name} (${its})`],
            )
            .join(', '),
        }}
      />
    </>
  );
}

function Events({ events }: { events: SagaStory['events'] }) {
  const { system } = usePlatform();
  return (
    <Panel title="Events">
      <ol class="entries" aria-label="Events">
        {events.map((event) => (
          <li key={event.version}>
            <details>
              <summary>
                <time dateTime={event.time}>{formatExactTime(event.time)}</time>
                <span>
                  <strong>{event.name}</strong> <span class="quiet">{describeEvent(event, system)}</span>{' '}
                  <span class="quiet">({describeAttribution(event)})</span>
                </span>
              </summary>
              <Json value={event.data} />
            </details>
          </li>
        ))}
      </ol>
    </Panel>
  );
}
