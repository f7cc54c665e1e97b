import { commandExchange, topicOf } from '@tradewind/messages/names.ts';
import { commands, events, type CommandName, type EventName } from './catalogue.ts';
import { inventory } from './inventory.ts';
import { notifications } from './notifications.ts';

// Topic, group and queue names derived from the contracts, for shop-specific code: its ledger, commands and tests.

/** The topics of the log, by the service that writes each. */
export const topics = Object.fromEntries(
  Object.values(events).map(({ service }) => [service, topicOf(service)]),
) as Record<(typeof events)[EventName]['service'], string>;

/** Consumer groups of the log: the sagas, and the two views of order-history. */
export const consumerGroups = {
  sagas: 'orders.saga',
  history: 'order-history.view.orders.v1',
  trail: 'order-history.view.audit-trail.v1',
} as const;

export const exchanges = {
  commands: commandExchange.name,
  broadcast: inventory.CatalogueChanged.exchange.name,
  notifications: notifications.NotifyCustomer.exchange.name,
};

/** The queue of each command that travels on the exchange of commands; its routing key is the same. */
export const commandQueues = Object.fromEntries(
  Object.values(commands)
    .filter(({ exchange }) => exchange === commandExchange)
    .map(({ type, queue }) => [type, queue]),
) as Record<Exclude<CommandName, 'NotifyCustomer' | 'NotifyRefund' | 'CatalogueChanged'>, string>;

export { notificationsQueue } from './notifications.ts';
