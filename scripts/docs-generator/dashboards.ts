import { brokers } from '../../charts/platform/dashboards/brokers.ts';
import { failover, generalFailover } from '../../charts/platform/dashboards/failover.ts';
import { loadBalancing } from '../../charts/platform/dashboards/load-balancing.ts';
import { orders } from '../../charts/platform/dashboards/orders.ts';
import { forImport } from '../../charts/platform/dashboards/panels.ts';
import { readModels } from '../../charts/platform/dashboards/read-models.ts';
import { scaling } from '../../charts/platform/dashboards/scaling.ts';
import { generalServiceLevels, serviceLevels } from '../../charts/platform/dashboards/service-levels.ts';
import { json } from './json.ts';

/** The dashboards of any system, by the name of each file. */
export const generalDashboards = {
  'load-balancing': loadBalancing,
  failover: generalFailover,
  brokers,
  scaling,
  'service-levels': generalServiceLevels,
};

/** Every dashboard of the shop, by the name of its file. */
export const dashboards = {
  orders,
  'load-balancing': loadBalancing,
  failover,
  brokers,
  'read-models': readModels,
  scaling,
  'service-levels': serviceLevels,
};

/** Returns the dashboards for an import by hand, by their path below k8s/. */
export function dashboardsForImport(): Map<string, string> {
  return new Map(Object.entries(dashboards).map(([name, each]) => [`dashboards/${name}.json`, json(forImport(each))]));
}
