import type { System } from '@tradewind/declaration/system.ts';

/** Keys of the chart's values, and names of its Services, Secrets and users. */
export const NAMES_OF_THE_CHART = [
  ...['admin', 'alerts', 'callers', 'certificates', 'collector', 'console', 'dashboards', 'gateway', 'gateway-pods'],
  ...['gateway-routes', 'global', 'identity', 'kafka', 'ledger', 'listeners', 'operator', 'postgres', 'rabbitmq'],
  ...['rabbitmq-nodes', 'resilience', 'system', 'tradewind-operator'],
];

/** Helm reads these words as booleans or as nothing. */
const WORDS_OF_YAML = ['y', 'n', 'yes', 'no', 'on', 'off', 'true', 'false', 'null'];

/** @throws Error in one line, for a service that a chart cannot name */
export function checkNames({ services }: System): void {
  const taken = services.find(({ name }) => [...NAMES_OF_THE_CHART, ...WORDS_OF_YAML].includes(name));
  if (taken) throw new Error(`the chart needs the name ${taken.name} for itself: rename that service`);
}
