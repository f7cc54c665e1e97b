import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { checkFieldOfEach } from '@tradewind/messages/named-field.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import type { ReplyStep, SagaDefinition } from './definition.ts';
import { checkOptions, flowingOf, functionOf, isEvent, type FlowOptions } from './step-flow.ts';
import { deadlineOf, timeoutOf } from './steps.ts';

interface Options extends FlowOptions {
  name?: string;
  timeout?: Duration;
  until?: unknown;
  from?: unknown;
  asked?: unknown;
}

const KNOWN = 'from asked timeout until tolerated each by atOnce name alongside retired when';

/** Checks the arguments of `waitForReply`, and returns its step. */
export function replyStep(
  saga: SagaDefinition,
  awaited: EventType | readonly EventType[],
  options: Options,
): ReplyStep {
  const { title, contract, id: idField } = saga;
  const events = [awaited].flat();
  const [first] = events;
  if (!first || !events.every(isEvent))
    refuseDeclaration(`waitForReply of the saga ${title} needs an event, or several`);
  const { name = kebabCase(first.formerly ?? first.type) } = options;
  const what = `the step ${name} of the saga ${title}`;
  checkOptions(what, options, KNOWN);
  const foreign = events.find(({ service }) => service !== contract.service);
  if (foreign)
    refuseDeclaration(`${what} publishes its reply, so ${nameOf(foreign)} must be an event of ${contract.service}`);
  checkFieldOfEach(`the saga's id in the reply to ${what}`, idField, events);
  const flowing = flowingOf(what, options, deadlineOf(what, options));
  return {
    kind: 'reply',
    name,
    events,
    idField,
    ...flowing,
    traits: [...flowing.traits, 'reply'],
    ...timeoutOf(what, options.timeout),
    // A `from` that is undefined by mistake must not open the step to everybody.
    ...('from' in options && { from: functionOf(what, 'from', options.from) }),
    ...(options.asked !== undefined && { asked: functionOf(what, 'asked', options.asked) }),
  };
}

/** Lists the steps of a saga that wait for a reply, the retired ones too. With `event`, only those that take it. */
export function replyStepsOf({ steps }: Pick<SagaDefinition, 'steps'>, event?: Pick<EventType, 'type'>): ReplyStep[] {
  return [...steps.values()]
    .filter((step) => step.kind === 'reply')
    .filter(({ events }) => !event || events.some(({ type }) => type === event.type));
}
