import type { SagaOutline } from '@tradewind/declaration/outline-types.ts';
import { PARENT_STEP } from '@tradewind/sagas/domain/flow.ts';
import type { SagaStory } from '@tradewind/sagas/inspection/schemas.ts';
import { describeAttribution } from '@tradewind/messages/principal.ts';
import { scopedTarget } from '@tradewind/messages/tenant.ts';
import { href } from '../address.ts';
import { call } from '../api.ts';
import { formatDuration, formatExactTime } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Facts, Failure, Json, Panel } from '../parts/layout.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { Trace } from '../traces/trace.tsx';
import { Flow, type Mark } from './flow.tsx';
import { requestIntervention } from './intervene.tsx';
import { SagaState, Waits } from './state.tsx';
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
  const own = usePlatform().ownPages.find(({ showsSaga }) => showsSaga === name);
  return (
    <>
      <Panel
        title={`${name} ${id}`}
        aside={<span aria-live="polite">{story && <SagaState state={story.state} />}</span>}
      >
        <Failure error={error} />
        {story && <Progress saga={saga} story={story} />}
        <div class="actions">
          {story && <Actions story={story} onChange={refresh} />}
          <a href={href(['sagas', name])}>Back to the list</a>
          {own && <a href={href([own.path, id])}>Show in {own.title}</a>}
        </div>
      </Panel>
      {story && (
        <>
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
    const {
      state: its = 'not-started',
      passed,
      attempts = 0,
      round = 1,
      items,
    } = progress.find(({ name }) => name === step) ?? {};
    const mark = MARKS[passed ?? its];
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
