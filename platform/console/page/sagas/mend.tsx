import { asRecord } from '@tradewind/messages/as-record.ts';
import type { PossibleAnswer, SagaStory } from '@tradewind/core/sagas/inspection/schemas.ts';
import { useId, useState } from 'preact/hooks';
import { call, parseJson } from '../api.ts';
import { Action } from '../parts/action.tsx';
import { Panel } from '../parts/layout.tsx';

const MEANINGS = {
  done: 'the step is done',
  tolerated: 'it failed, and the saga goes on',
  rejected: 'cancels the saga',
};

type Mendable = NonNullable<SagaStory['mendable']>[number];

interface Props {
  story: SagaStory;
  /** Returns the path of one of the saga's routes. */
  pathOf(tail: string): string;
  /** Whether the saga is in trouble, so that the harmless cure must be named. */
  isUrgent: boolean;
  onChange(): void;
}

/** The panel in which an operator skips a step, or gives it its answer. That cannot be undone, so it is never the main button. */
export function Mend({ story, pathOf, isUrgent, onChange }: Props) {
  const { mendable = [] } = story;
  // The form stays with the step that was opened, so that a saga which moves on meanwhile does not lose its next step.
  const [chosen, choose] = useState<string>();
  const [told, tell] = useState('');
  const current = mendable.find(({ step }) => step === chosen);
  const onDone = (text: string) => (tell(text), choose(undefined), onChange());
  if (mendable.length === 0 && told === '') return null;
  return (
    <Panel title="End a step by hand">
      <p role="status">{told}</p>
      {isUrgent && (
        <p>
          If you can correct the cause, do that instead. Ending the step does none of its work, so do that yourself if
          it is needed.
        </p>
      )}
      <div class="actions">
        {mendable.map((each) => (
          <button
            key={each.step}
            type="button"
            aria-expanded={each === current}
            onClick={() => (tell(''), choose(each === current ? undefined : each.step))}
          >
            {each.answers.length > 0 ? 'Skip or answer' : 'Skip'} {titleOf(each)}…
          </button>
        ))}
      </div>
      {current && <Form key={current.step} mendable={current} input={story.input} pathOf={pathOf} onDone={onDone} />}
    </Panel>
  );
}

function titleOf({ step, item }: Mendable): string {
  return item === undefined ? step : `${step} for ${item}`;
}

function Form(props: Pick<Props, 'pathOf'> & { mendable: Mendable; input: unknown; onDone(text: string): void }) {
  const { mendable, input, pathOf, onDone } = props;
  const { step, answers } = mendable;
  const id = useId();
  const [draft, setDraft] = useState({ event: '', data: '' });
  const [reason, setReason] = useState('');
  const chooseEvent = (name: string) =>
    setDraft({
      event: name,
      data: templateOf(
        answers.find(({ event }) => event === name),
        input,
      ),
    });
  const send = async () => {
    if (reason.trim() === '') throw new Error('Give a reason.');
    const answer = draft.event !== '' && { event: draft.event, data: parseJson(draft.data) };
    if (answer && answer.data === undefined) throw new Error('The data is not JSON.');
    await call('POST', pathOf(answer ? '/answer' : '/skip'), { body: { step, reason, ...answer } });
    onDone(`The step ${titleOf(mendable)} is ${answer ? 'answered' : 'skipped'}.`);
  };
  return (
    <div class="fields">
      <div class="field json">
        <label for={`${id}-event`}>Answer</label>
        <select
          id={`${id}-event`}
          value={draft.event}
          onInput={({ currentTarget }) => chooseEvent(currentTarget.value)}
        >
          <option value="">None: skip the step</option>
          {answers.map(({ event, means }) => (
            <option key={event} value={event}>{`${event}: ${MEANINGS[means]}`}</option>
          ))}
        </select>
      </div>
      {draft.event !== '' && (
        <div class="field json">
          <label for={`${id}-data`}>Data of {draft.event}</label>
          <textarea
            id={`${id}-data`}
            rows={6}
            spellcheck={false}
            value={draft.data}
            onInput={({ currentTarget }) => setDraft({ ...draft, data: currentTarget.value })}
          />
          <small>Fields are filled from the saga's input. Check them, and replace each null.</small>
        </div>
      )}
      <div class="field json">
        <label for={`${id}-reason`}>Reason</label>
        <input
          id={`${id}-reason`}
          autocomplete="off"
          value={reason}
          onInput={({ currentTarget }) => setReason(currentTarget.value)}
        />
        <small>It stays in the history with your name, so write no personal data. You cannot take this back.</small>
      </div>
      <div class="actions">
        <Action primary run={send}>
          {draft.event === '' ? 'Skip' : 'Answer'} {titleOf(mendable)}
        </Action>
      </div>
    </div>
  );
}

function templateOf(answer: PossibleAnswer | undefined, input: unknown): string {
  const fields = answer?.fields.map((field) => [field, asRecord(input)[field] ?? null]) ?? [];
  return JSON.stringify(Object.fromEntries(fields), null, 2);
}
