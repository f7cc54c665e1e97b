import type { ServiceName } from './service-names.ts';
import { topics } from '@tradewind/contracts/topology.ts';

export const databaseNames = [
  'orders',
  'customers',
  'inventory',
  'payments',
  'provider',
  'notifications',
  'order_history',
] as const;
export type DatabaseName = (typeof databaseNames)[number];

/** What a service may reach. */
export interface ServiceAccess {
  /** Its databases, by the environment variable that names each. */
  databases: Record<string, DatabaseName>;
  /** Topics of the log; consumer groups by the beginning of their names. */
  log?: { writes: string[]; reads: string[]; groups: string[] };
  /** Queues are its own by the beginning of their names. `publishes`: exchanges it writes to. */
  tasks?: { queues: string; publishes: string[]; binds: string[] };
  /** Services that it asks over HTTP. */
  calls: ServiceName[];
}

const allTopics = Object.values(topics);

/** Who may reach what. Users, permissions and the settings of each process derive from this table. */
export const serviceAccess: Record<ServiceName, ServiceAccess> = {
  customers: sagaParticipant('customers'),
  inventory: {
    ...sagaParticipant('inventory'),
    tasks: { queues: 'inventory.', binds: ['commands'], publishes: ['broadcast'] },
  },
  payments: {
    ...sagaParticipant('payments'),
    databases: { DATABASE_URL: 'payments', PROVIDER_DATABASE_URL: 'provider' },
  },
  notifications: {
    databases: { DATABASE_URL: 'notifications' },
    tasks: { queues: 'notifications.', binds: ['notifications'], publishes: [] },
    calls: [],
  },
  'order-history': {
    databases: { DATABASE_URL: 'order_history' },
    log: { writes: [], reads: allTopics, groups: ['order-history'] },
    calls: ['orders'],
  },
  orders: {
    databases: { DATABASE_URL: 'orders' },
    log: { writes: [topics.orders], reads: allTopics, groups: ['orders.'] },
    tasks: { queues: 'orders.', binds: ['broadcast'], publishes: ['commands', 'notifications'] },
    calls: ['inventory'],
  },
  gateway: { databases: {}, calls: ['orders', 'customers', 'inventory', 'payments', 'notifications', 'order-history'] },
};

/** Takes commands from its own queues and publishes events on its own topic. */
function sagaParticipant(name: 'customers' | 'inventory' | 'payments'): ServiceAccess {
  return {
    databases: { DATABASE_URL: name },
    log: { writes: [topics[name]], reads: [], groups: [] },
    tasks: { queues: `${name}.`, binds: ['commands'], publishes: [] },
    calls: [],
  };
}
