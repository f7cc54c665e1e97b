import { asRecord } from '@tradewind/messages/as-record.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { ChildStep, CommandStep, SagaDefinition } from '../definition.ts';
import { defaultData } from '../step-flow.ts';

/** What a message counts for beside its data, so that millions of empty ones pass no limit. */
const MESSAGE_BYTES = 200;

/**
 * Estimates the bytes of the commands and children that a saga would make of an input, before it has any answer. A list
 * that is made of answers counts as long as the longest list before it. Each step counts once, whatever its condition.
 * @param enough the estimate ends as soon as it exceeds this.
 */
export function forecastBytes(definition: SagaDefinition, input: unknown, enough: number): number {
  let longest: unknown[] = [];
  let bytes = 0;
  for (const step of sendingStepsOf(definition)) {
    const items = step.list ? (itemsOf(step, input) ?? longest) : [undefined];
    if (step.list && items.length > longest.length) longest = items;
    for (const item of items) {
      const data = dataOf(step, input, item);
      bytes += MESSAGE_BYTES + Buffer.byteLength(JSON.stringify(data));
      if (step.kind === 'child') bytes += forecastBytes(step.saga.definition, data, enough - bytes);
      if (bytes > enough) return bytes;
    }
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

/** @returns undefined if the list needs answers. */
function itemsOf({ list }: CommandStep | ChildStep, input: unknown): unknown[] | undefined {
  const items = withoutAnswers((answers) => list?.each(input, answers, { round: 1 }));
  return Array.isArray(items) ? items : undefined;
}

/** Returns the fields of a step's data that its message keeps. Data that needs answers counts as the input's fields. */
function dataOf(step: CommandStep | ChildStep, input: unknown, item: unknown): unknown {
  const made = withoutAnswers((answers) => step.data(input, answers, { round: 1, item }));
  const data = asRecord(made ?? defaultData(input, {}, { item }));
  const { definition }: Pick<EventType, 'definition'> = step.kind === 'child' ? step.saga.definition.input : step.send;
  const { shape } = asRecord(definition.schema);
  return shape ? Object.fromEntries(Object.keys(shape).map((field) => [field, data[field]])) : data;
}

/** Calls a function of the declaration. @returns undefined if it reads an answer, or throws. */
function withoutAnswers(call: (answers: Record<string, unknown>) => unknown): unknown {
  const refuse = () => {
    throw new Error('the saga has no answers yet');
  };
  try {
    return call(new Proxy({}, { get: refuse, has: refuse, ownKeys: refuse }));
  } catch {
    return undefined;
  }
}
