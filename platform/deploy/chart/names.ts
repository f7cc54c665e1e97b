import type { System } from '@tradewind/core/systems/system.ts';

/** Names that a service may not have, because the chart uses them for values, Services, Secrets and users. */
export const NAMES_OF_THE_CHART = [
  ...['admin', 'alerts', 'callers', 'certificates', 'collector', 'console', 'dashboards', 'gateway'],
  ...['gateway-routes', 'global', 'identity', 'kafka', 'ledger', 'listeners', 'operator', 'postgres', 'rabbitmq'],
  ...['rabbitmq-nodes', 'recover', 'resilience', 'system', 'tradewind-operator'],
];

/** Names that a service may not have, because Helm's YAML reads them as booleans or null. */
const WORDS_OF_YAML = ['y', 'n', 'yes', 'no', 'on', 'off', 'true', 'false', 'null'];

/**
 * Checks that each service's name can be used in a chart.
 * @throws Error in one line if one cannot
 */
export function checkNames({ services, retention }: System): void {
  const taken = services.find(({ name }) =>
    [...NAMES_OF_THE_CHART, ...WORDS_OF_YAML, retention && 'retention'].includes(name),
  );
  if (taken) throw new Error(`the chart needs the name ${taken.name} for itself: rename that service`);
}
