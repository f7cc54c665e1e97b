import { asRecord } from '@tradewind/messages/as-record.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { asStored } from '../../parts/own-events.ts';
import type { ChildStep, CommandStep, SagaDefinition } from '../definition.ts';
import { isEvent } from '../step-flow.ts';

/** What a message counts for beside its data, so that millions of empty ones pass no limit. */
const MESSAGE_BYTES = 200;

/** Stands for the answers, and for anything in them: it is an empty text, an empty list and a function, as needed. */
const BLANK: Record<string, unknown> = new Proxy((() => undefined) as never, {
  get(_, field) {
    if (field === Symbol.iterator) return () => [].values();
    return field === Symbol.toPrimitive || field === 'toJSON' ? () => '' : BLANK;
  },
  apply: () => BLANK,
});

/**
 * Counts the bytes of the commands and children that a saga would make of an input, as far as no answer decides them. So
 * the result is too low rather than too high: a list of answers counts as empty, and a repeat as one round.
 * @param enough the count ends as soon as it exceeds this.
 */
export function forecastBytes(definition: SagaDefinition, input: unknown, enough: number): number {
  let bytes = 0;
  for (const step of sendingStepsOf(definition))
    for (const item of itemsOf(step, input)) {
      const data = dataOf(step, input, item);
      bytes += MESSAGE_BYTES + Buffer.byteLength(JSON.stringify(data));
      if (step.kind === 'child') bytes += forecastBytes(step.saga.definition, data, enough - bytes);
      if (bytes > enough) return bytes;
    }
  return bytes;
}

/** Whether a saga can send more than a few times its input. */
export function canMultiply({ steps }: SagaDefinition): boolean {
  return [...steps.values()].some((step) => step.list ?? (step.kind === 'child' && canMultiply(step.saga.definition)));
}

function sendingStepsOf({ steps, plan }: SagaDefinition): (CommandStep | ChildStep)[] {
  const planned = [...plan.steps, ...plan.afterwards].flat().map((name) => steps.get(name));
  return planned.filter((step) => step?.kind === 'command' || step?.kind === 'child');
}

function itemsOf({ list, when }: CommandStep | ChildStep, input: unknown): unknown[] {
  if (when && !isEvent(when) && !attempt(() => when(input, BLANK, { round: 1, now: 0 }))) return [];
  const items = list ? attempt(() => list.each(input, BLANK, { round: 1 })) : [undefined];
  return Array.isArray(items) ? items : [];
}

/** Returns the fields of a step's data that its message keeps. */
function dataOf(step: CommandStep | ChildStep, input: unknown, item: unknown): unknown {
  const { definition }: Pick<EventType, 'definition'> = step.kind === 'child' ? step.saga.definition.input : step.send;
  const { shape } = asRecord(definition.schema);
  const kept = attempt(() => {
    const data = asRecord(step.data(input, BLANK, { round: 1, item }));
    return asStored(
      'a forecast',
      shape ? Object.fromEntries(Object.keys(shape).map((field) => [field, data[field]])) : data,
    );
  });
  return kept ?? {};
}

/** Calls a function of the declaration, which may fail on answers that are blank. */
function attempt(call: () => unknown): unknown {
  try {
    return call();
  } catch {
    return undefined;
  }
}
