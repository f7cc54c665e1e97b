import { partsIn, type RouteName } from '@tradewind/console/system-parts.ts';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';

/** The names in a system that commands take, for help and completion. */
export interface SystemNames {
  services: string[];
  /** The services that have a topic. */
  publishers: string[];
  queues: string[];
  /** The consumer groups that park records. */
  groups: string[];
  sagas: string[];
  /** The schedules, as `SERVICE.NAME`. */
  schedules: string[];
  /** The views and projections, as `SERVICE.VIEW`. */
  views: string[];
  /** The public routes, without those that the runtime adds for sagas, views, consumer groups and topics. */
  routes: RouteName[];
}

export function namesOf({ services, routes }: Pick<Manifest, 'services' | 'routes'>): SystemNames {
  const { isGenerated, sagas, views, projections, groups, schedules } = partsIn(routes);
  return {
    services: services.map(({ name }) => name),
    publishers: services.filter(({ store }) => store).map(({ name }) => name),
    queues: services.flatMap(({ queues }) => queues),
    sagas,
    schedules,
    views: [...views, ...projections],
    groups,
    routes: routes.filter((route) => !isGenerated(route)),
  };
}
