/** A route, as a manifest and the OpenAPI document both name it. */
export interface RouteName {
  method: string;
  path: string;
}

/** Finds a system's sagas, views and consumer groups by the administration routes that the runtime adds for each. */
export function partsIn(routes: readonly RouteName[]) {
  const find = (method: string, pattern: RegExp) =>
    routes.flatMap((route) => (route.method === method && pattern.exec(route.path)?.[1]) || []);
  const sagas = find('POST', /^\/sagas\/([^/{]+)\/\{id\}\/resume$/);
  const views = find('DELETE', /^\/views\/([^/{]+)\/retired$/);
  const rebuilt = find('POST', /^\/views\/([^/{]+\.[^/{]+)\/rebuild$/);
  const projections = rebuilt.filter((name) => !views.includes(name));
  const withTables = find('POST', /^\/personal-data\/([^/{]+)\/remnants$/);
  const withPersonalRows = find('POST', /^\/views\/([^/{]+)\/copies$/).filter((name) => views.includes(name));
  const withPorts = find('POST', /^\/personal-data\/([^/{]+)\/ports$/);
  const groups = find('POST', /^\/parked\/([^/{]+)\/redrive$/);
  const personal = find('POST', /^\/personal-data\/([^/{]+)\/erasures$/);
  const searchable = find('GET', /^\/personal-data\/([^/{]+)\/events$/);
  const archives = find('POST', /^\/dead-letters\/([^/{]+)\/archive$/);
  const withWorkers = find('GET', /^\/worker-states\/([^/{]+)$/);
  const schedules = find('GET', /^\/schedule-states\/([^/{]+)$/);
  const aggregates = find('GET', /^\/aggregates\/([^/{]+\.[^/{]+)\/\{id\}$/);
  const sources = groups.some((name) => name.includes('.source.'))
    ? find('POST', /^\/sources\/([^/{]+)\/records$/)
    : [];
  const roots = [
    ...sources.map((name) => `/sources/${name}/`),
    ...aggregates.map((name) => `/aggregates/${name}/`),
    ...[...personal, ...searchable, ...withPorts].map((name) => `/personal-data/${name}/`),
    ...find('GET', /^(\/log\/[^/{]+)$/).map((path) => `${path}/`),
    ...sagas.map((name) => `/sagas/${name}/`),
    ...[...views, ...projections].map((name) => `/views/${name}/`),
    ...archives.map((name) => `/dead-letters/${name}/`),
    ...withWorkers.map((name) => `/worker-states/${name}/`),
    ...schedules.map((name) => `/schedule-states/${name}/`),
    ...groups.map((name) => `/parked/${name}/`),
  ];
  const isGenerated = ({ path }: RouteName): boolean => roots.some((root) => `${path}/`.startsWith(root));
  return {
    sagas,
    aggregates,
    views,
    projections,
    withTables,
    withPersonalRows,
    withPorts,
    groups,
    sources,
    personal,
    searchable,
    archives,
    withWorkers,
    schedules,
    isGenerated,
  };
}
