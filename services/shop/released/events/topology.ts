export { PARTITIONS } from '@tradewind/messages/names.ts';

/** The topics of the log: one for each service that has events of its own. */
export const topics = {
  orders: 'tradewind.orders',
  customers: 'tradewind.customers',
  inventory: 'tradewind.inventory',
  payments: 'tradewind.payments',
} as const;

/** Consumer groups of the log: the sagas, and the read model of order-history. */
export const consumerGroups = { sagas: 'orders.saga', history: 'order-history' } as const;

export const exchanges = {
  commands: 'tradewind.commands',
  broadcast: 'tradewind.broadcast',
  notifications: 'tradewind.notifications',
} as const;

const exchangeTypes = { commands: 'direct', broadcast: 'fanout', notifications: 'topic' } as const;

/** Returns the declaration of an exchange, for the services that use it and the definitions that a server loads. */
export function exchangeDeclaration(name: keyof typeof exchanges) {
  return { name: exchanges[name], kind: exchangeTypes[name] };
}

/** The queue of each directed command; its routing key on `tradewind.commands` is the same. */
export const commandQueues = {
  ReserveCredit: 'customers.reserve-credit',
  ReleaseCredit: 'customers.release-credit',
  UseCredit: 'customers.use-credit',
  ReserveStock: 'inventory.reserve-stock',
  ReleaseStock: 'inventory.release-stock',
  SellStock: 'inventory.sell-stock',
  TakePayment: 'payments.take-payment',
  RefundPayment: 'payments.refund-payment',
};

/** Notifications' own queue, bound to `order.confirmed.*` and `order.cancelled.*`. */
export const notificationsQueue = 'notifications.orders';
