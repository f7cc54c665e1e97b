import type { Releases } from './parties.ts';
import type { RouteRecord } from './record.ts';
import type { Schema } from './schema/describe.ts';
import { findMisfits, type Misfit } from './schema/misfits.ts';

/** Something that a client of the deployed release may send, and that the new release does not take as before. */
export interface RefusedRequest {
  /** The method and the path, as they are deployed. */
  route: string;
  /** `ignored`: the request passes, but a field of it no longer has an effect. */
  result: 'refused' | 'ignored' | 'unknown';
  /** The field's path, which begins with `body`, `query` or `params`. */
  field?: string;
  detail: string;
}

export interface ClientsReport {
  verdict: 'served' | 'refused' | 'unknown';
  requests: RefusedRequest[];
}

type Refusal = Omit<RefusedRequest, 'route'>;

/** Compares the deployed routes with those of the new release. A route may move to another service. */
export function judgeClients({ current, recorded }: Releases): ClientsReport {
  const isChecked = (service: string) => current.some((each) => each.service === service);
  const offered = [...current, ...recorded.filter(({ service }) => !isChecked(service))].flatMap(
    ({ release }) => release?.routes ?? [],
  );
  const deployed = recorded.filter(({ service }) => isChecked(service));
  const requests = deployed
    .flatMap(({ release }) => release?.routes ?? [])
    .flatMap((before) => {
      const after = offered.find((each) => shapeOf(each) === shapeOf(before));
      const refusals: Refusal[] = after
        ? judgeRoute(before, after)
        : [{ result: 'refused', detail: 'The route is gone.' }];
      return refusals.map((each) => ({ route: `${before.method} ${before.path}`, ...each }));
    });
  if (requests.some(({ result }) => result !== 'unknown')) return { verdict: 'refused', requests };
  return { verdict: requests.length > 0 || deployed.some(({ release }) => !release) ? 'unknown' : 'served', requests };
}

/** Clients do not see the names of a path's parameters. */
function shapeOf({ method, path }: RouteRecord): string {
  return `${method} ${path.replaceAll(/\{[^}]*\}/g, '{}')}`;
}

function judgeRoute(before: RouteRecord, after: RouteRecord): Refusal[] {
  const shutOut = (before.roles.length > 0 ? before.roles : ['everybody']).filter(
    (each) => !after.roles.includes(each),
  );
  const details = [
    ...(after.roles.length > 0 && shutOut.length > 0 ? [`It is no longer open to ${shutOut.join(', ')} (403).`] : []),
    ...after.headers.flatMap((name) => (before.headers.includes(name) ? [] : [`It now needs the header ${name}.`])),
  ];
  const places = before.path === after.path ? (['params', 'query', 'body'] as const) : (['query', 'body'] as const);
  return [
    ...details.map((detail): Refusal => ({ result: 'refused', detail })),
    ...places.flatMap((place) => {
      const [sent, taken] = [asSent(before[place]), asSent(after[place])];
      return findMisfits(sent, taken, { parses: true }).map((misfit) => describe(misfit, place));
    }),
  ];
}

/** Returns a schema without the marks of its defaults, since a client may leave out such a field. */
function asSent(schema: Schema = { type: 'object' }): Schema {
  return JSON.parse(
    JSON.stringify(schema, (key, value: unknown) => (key === 'x-defaults' ? undefined : value)),
  ) as Schema;
}

function describe(misfit: Misfit, place: string): Refusal {
  const field = misfit.field ? `${place}.${misfit.field}` : place;
  switch (misfit.kind) {
    case 'unknown':
      return { result: 'unknown', field, detail: `${field} has changed, and the check cannot tell ${misfit.why}.` };
    case 'ignored':
      return { result: 'ignored', field, detail: `${field} is gone, and its value would be ignored.` };
    case 'refused':
      return { result: 'refused', field, detail: `${field} is gone, and a request with it is refused.` };
    case 'value':
      return { result: 'refused', field, detail: `${field} no longer takes ${misfit.allows}.` };
    default:
      return { result: 'refused', field, detail: `${field} is now required, and a request without it is refused.` };
  }
}
