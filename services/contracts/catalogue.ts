import type { EventIn } from '@tradewind/messages/contract.ts';
import type { MessageDefinition } from '@tradewind/messages/define-message.ts';
import { customers } from './customers.ts';
import { inventory } from './inventory.ts';
import { notifications } from './notifications.ts';
import { orders } from './orders.ts';
import { payments } from './payments.ts';
import type { sagaEvents } from './saga-events.ts';

/** The events that make up the history of an order, by name. */
export const events = { ...orders.events, ...customers.events, ...inventory.events, ...payments.events };

/** The commands that an order leads to, by name. */
export const commands = {
  ...customers.commands,
  ...inventory.commands,
  ...payments.commands,
  ...notifications.commands,
};

export const eventDefinitions = definitionsOf(events);
export const commandDefinitions = definitionsOf(commands);

export type EventName = keyof typeof events;
export type CommandName = keyof typeof commands;

/** The domain's view of an event: its name and its data at the current version. */
export type EventOf<Name extends EventName> = ReturnType<(typeof events)[Name]>;
export type CommandOf<Name extends CommandName> = ReturnType<(typeof commands)[Name]>;

export type SagaEvent = EventOf<keyof typeof sagaEvents>;
export type RefundEvent = EventOf<'RefundRequested' | 'OrderRefunded' | 'RefundRejected'>;
export type OrderEvent = Exclude<EventIn<typeof orders>, SagaEvent | RefundEvent>;
export type CustomerEvent = EventIn<typeof customers>;
export type InventoryEvent = EventIn<typeof inventory>;
export type PaymentEvent = EventIn<typeof payments>;
export type DomainEvent = EventOf<EventName>;

export function definitionsOf<Messages extends Record<string, { definition: MessageDefinition }>>(messages: Messages) {
  const entries = Object.entries(messages).map(([name, { definition }]) => [name, definition]);
  return Object.fromEntries(entries) as {
    [Name in keyof Messages]: MessageDefinition<Messages[Name]['definition']['schema']>;
  };
}
