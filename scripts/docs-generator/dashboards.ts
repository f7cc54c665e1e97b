import { brokers } from '../../charts/platform/dashboards/brokers.ts';
import { failover, generalFailover } from '../../charts/platform/dashboards/failover.ts';
import { loadBalancing } from '../../charts/platform/dashboards/load-balancing.ts';
import { orders } from '../../charts/platform/dashboards/orders.ts';
import { forImport } from '../../charts/platform/dashboards/panels.ts';
import { readModels } from '../../charts/platform/dashboards/read-models.ts';
import { requests } from '../../charts/platform/dashboards/requests.ts';
import { sagas } from '../../charts/platform/dashboards/sagas.ts';
import { scaling } from '../../charts/platform/dashboards/scaling.ts';
import { generalServiceLevels, serviceLevels } from '../../charts/platform/dashboards/service-levels.ts';
import { views } from '../../charts/platform/dashboards/views.ts';
import { compactJson } from './json.ts';

/** The dashboards of any system, by the name of each file. */
export const generalDashboards = {
  requests,
  sagas,
  views,
  'load-balancing': loadBalancing,
  failover: generalFailover,
  brokers,
  scaling,
  'service-levels': generalServiceLevels,
};

/** The dashboards that the shop's chart adds, or has in the place of a general one. */
export const shopDashboards = { orders, failover, 'read-models': readModels, 'service-levels': serviceLevels };

/** Every dashboard of the shop. */
export const dashboards = { ...generalDashboards, ...shopDashboards };

/** Returns the dashboards for an import by hand, by their path below k8s/. */
export function dashboardsForImport(): Map<string, string> {
  return new Map(
    Object.entries(dashboards).map(([name, each]) => [`dashboards/${name}.json`, compactJson(forImport(each))]),
  );
}
