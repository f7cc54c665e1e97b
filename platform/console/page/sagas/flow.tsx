import type { SagaOutline, StepOutline } from '@tradewind/core/parts/outline-types.ts';
import { useState } from 'preact/hooks';
import type { Tone } from '../extension.d.ts';
import { formatDuration } from '../format.ts';
import { Badge } from '../parts/layout.tsx';
import { hueOf, usePlatform } from '../platform.ts';

/** The label on a step's box in the flow diagram, which describes the sagas at that step. */
export interface Mark {
  tone: Tone;
  text: string;
}

type Block = NonNullable<StepOutline['blocks']>[number];

interface Props {
  saga: SagaOutline;
  markOf(step: string): Mark | undefined;
  outcomes: { confirmed?: Mark | undefined; cancelled?: Mark | undefined };
}

/** A saga with more stages than this shows only names and marks at first, so that it fits on a screen. */
const MOST_DETAILED_STAGES = 10;

/** Draws a saga's steps in order, and beneath them the compensations, which lead back. A long saga takes several lines. */
export function Flow({ saga: { name, steps, afterwards, startsOn, cancelsOn }, markOf, outcomes }: Props) {
  const stages = steps.length + afterwards.length;
  const isLong = stages > MOST_DETAILED_STAGES;
  const [isDetailed, setDetailed] = useState(false);
  const lastUndone = steps.findLastIndex((stage) => stage.some(({ undo }) => undo));
  const stage = (each: StepOutline[], at: number) => (
    <li key={each[0]?.name} class={beginsOtherArm(each, [...steps, ...afterwards]) ? 'instead' : ''}>
      <div class="forth">
        <Blocks blocks={each[0]?.blocks} />
        {each.map((step) => (
          <Step key={step.name} step={step} mark={markOf(step.name)} />
        ))}
      </div>
      {at <= lastUndone && (
        <div class="back">
          {each.map(({ undo }) => undo && <Step key={undo.name} step={undo} mark={markOf(undo.name)} undoes />)}
        </div>
      )}
    </li>
  );
  return (
    <div role="group" aria-label={`Flow of ${name}`}>
      {isLong && (
        <label class="details">
          <input type="checkbox" checked={isDetailed} onChange={() => setDetailed(!isDetailed)} />
          Show services, answers and conditions
        </label>
      )}
      <ol
        class={isLong && !isDetailed ? 'flow brief' : 'flow'}
        style={{ '--stages': stages + 2 }}
        aria-label={`Steps of ${name}`}
      >
        <li>
          <div class="forth">
            <End title="started" events={startsOn} />
          </div>
          <div class="back">
            <End title="cancelled" events={cancelsOn} mark={outcomes.cancelled} />
          </div>
        </li>
        {steps.map(stage)}
        <li>
          <div class="forth">
            <End title="confirmed" events={[]} mark={outcomes.confirmed} />
          </div>
        </li>
        {afterwards.map((each) => stage(each, Infinity))}
      </ol>
    </div>
  );
}

/** Whether a stage is the first of a branch's `otherwise`, which runs instead of the stage before it. */
function beginsOtherArm(stage: StepOutline[], all: StepOutline[][]): boolean {
  const before = all[all.indexOf(stage) - 1]?.[0]?.blocks ?? [];
  const isOther = ({ name, arm }: Block) =>
    arm === 'otherwise' && before.some((each) => each.name === name && each.arm === 'then');
  return stage[0]?.blocks?.some(isOther) ?? false;
}

const ARMS = { then: 'if', otherwise: 'unless', round: 'each round of' };

/** Draws a band for each branch and repeat that a stage is part of. */
function Blocks({ blocks = [] }: { blocks: Block[] | undefined }) {
  return (
    <>
      {blocks.map(({ name, arm }) => (
        <small key={name} class={`block ${arm}`}>
          {ARMS[arm]} {name}
        </small>
      ))}
    </>
  );
}

function Step({ step, mark, undoes = false }: { step: StepOutline; mark: Mark | undefined; undoes?: boolean }) {
  const { system } = usePlatform();
  const { name, message } = step;
  return (
    <div class={`step ${undoes ? 'undo' : step.kind} ${mark?.tone ?? ''}`}>
      <strong>
        {undoes && <span class="hidden">undone by </span>}
        {name}
      </strong>
      {message && (
        <span class="service" style={hueOf(system, message.service)}>
          {message.service}
        </span>
      )}
      <small>
        {describeStep(step).map((line) => (
          <span key={line}>{line}</span>
        ))}
        {step.notes?.map((note) => (
          <em key={note}>{note}</em>
        ))}
      </small>
      {mark && <Badge tone={mark.tone}>{mark.text}</Badge>}
    </div>
  );
}

function describeStep({ kind, message, done, rejected, timeoutMs }: StepOutline): string[] {
  const time = timeoutMs === undefined ? '' : formatDuration(timeoutMs);
  const facts = {
    'waits for': kind === 'time' ? time : kind === 'event' && message?.name,
    'goes on with': done.join(', '),
    'stops with': rejected.join(', '),
    'times out after': kind === 'time' ? '' : time,
  };
  return Object.entries(facts).flatMap(([term, value]) => (value ? [`${term} ${value}`] : []));
}

function End({ title, events, mark }: { title: string; events: string[]; mark?: Mark | undefined }) {
  return (
    <div class={`step end ${mark?.tone ?? ''}`}>
      <strong>{title}</strong>
      {events.length > 0 && <small>on {events.map((event) => event.split('.').at(-1)).join(', ')}</small>}
      {mark && <span class={/^\d/.test(mark.text) ? 'figure' : 'badge'}>{mark.text}</span>}
    </div>
  );
}
