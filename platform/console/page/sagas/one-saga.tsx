import type { SagaOutline } from '@tradewind/core/parts/outline-types.ts';
import { PARENT_STEP } from '@tradewind/core/sagas/domain/flow.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { describeAttribution, describePrincipal } from '@tradewind/messages/principal.ts';
import type { LastError } from '@tradewind/core/sagas/inspection/last-errors.ts';
import type { SagaStory, StepProgress } from '@tradewind/core/sagas/inspection/schemas.ts';
import { scopedTarget } from '@tradewind/messages/tenant.ts';
import { href } from '../address.ts';
import { call } from '../api.ts';
import { formatDuration, formatExactTime, formatTime } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Facts, Failure, Json, Panel } from '../parts/layout.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { HeldWorkers, useWorkers } from '../queues/workers.tsx';
import { Trace } from '../traces/trace.tsx';
import { Flow, type Mark } from './flow.tsx';
import { requestIntervention } from './intervene.tsx';
import { Mend } from './mend.tsx';
import { heldFor, SagaState, useLastErrors, Waits } from './state.tsx';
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

export function sagaPath(name: string, id: string, tail = ''): string {
  return scopedTarget(id, (own) => `/sagas/${name}/${own}${tail}`);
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
  const held = useHeld(story);
  const lastErrors = useLastErrors(held ? undefined : story);
  const own = usePlatform().ownPages.find(({ showsSaga }) => showsSaga === name);
  return (
    <>
      <Panel
        title={`${name} ${id}`}
        aside={<span aria-live="polite">{story && <SagaState saga={story} held={held} />}</span>}
      >
        <Failure error={error} />
        {story && (
          <>
            <Progress saga={saga} story={story} />
            <Trouble story={story} held={held} lastErrors={lastErrors} />
          </>
        )}
        <div class="actions">
          {story && <Actions story={story} onChange={refresh} />}
          <a href={href(['sagas', name])}>Back to the list</a>
          {own && <a href={href([own.path, id])}>Show in {own.title}</a>}
        </div>
      </Panel>
      {story && (
        <>
          <Mend
            story={story}
            pathOf={(tail) => sagaPath(name, id, tail)}
            isUrgent={isInTrouble(story, held, lastErrors)}
            onChange={refresh}
          />
          <div class="columns wider-left">
            <Events events={story.events} />
            <Panel title="Input">
              <Json value={story.input} />
            </Panel>
          </div>
          <Trace id={id} />
        </>
      )}
    </>
  );
}

function useHeld(story: SagaStory | undefined): WorkerReport | undefined {
  const { system } = usePlatform();
  const { workers = [] } = useWorkers(story?.waits && system);
  return story && heldFor(story, workers);
}

function isInTrouble({ needsOperator }: SagaStory, held: WorkerReport | undefined, lastErrors: LastError[]): boolean {
  return !held && (needsOperator !== undefined || lastErrors.length > 0);
}

/** Shows why a saga's commands fail, and what operators have done by hand. */
function Trouble({
  story: { needsOperator, byHand = [] },
  held,
  lastErrors,
}: {
  story: SagaStory;
  held: WorkerReport | undefined;
  lastErrors: LastError[];
}) {
  return (
    <>
      <HeldWorkers held={[held]} />
      {needsOperator && !held && (
        <p class="bad">
          The step {needsOperator.step} needs an operator. It has not succeeded since {formatTime(needsOperator.since)}.
        </p>
      )}
      {lastErrors.map(({ step, error, at }) => (
        <p key={step} class="failure">
          Last error of {step} (noted at {formatTime(at)}, and again each minute while it recurs): {error}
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
