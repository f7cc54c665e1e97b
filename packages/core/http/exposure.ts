import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import type { RouteSpec } from './spec.ts';

type Exposed = Partial<Omit<RouteSpec, 'roles'>> & { path: string; roles: readonly string[] };

/** What a kind of route would expose if its options said nothing. */
interface Exposure {
  method: string;
  /** What a caller would reach, such as `every row of the view status`. */
  reach: string;
  /** The fields of the input, if the route takes a body that no schema of its own describes. */
  takes?: readonly string[];
  /** The fields of the answer, if no schema of the route's own chooses them. An empty list stands for unknown ones. */
  shows?: readonly string[];
  /** What has the unknown fields of the answer. Default: `its answer`. */
  shownOf?: string;
  /** The options that can bind a caller to their own data. Default: `owner` and `allow`. */
  guards?: string;
  /** For a route with code of its own: whether it says that this code keeps each caller to their data. */
  checksCaller?: boolean | undefined;
}

export const ONLY_OWNER = `owner: 'FIELD'`;
export const OWN_CHECK = 'checksCaller: true if its own code keeps each caller to their data';

function isBeyondOperators({ roles }: Exposed): boolean {
  return roles.length === 0 || roles.some((role) => role !== 'operator');
}

/**
 * Refuses a route beyond operators that does not say whose data it reaches, which fields it takes, and which it shows. The
 * message names all that is missing.
 * @throws CodedError `declaration-invalid`
 */
export function checkExposure(route: Exposed, exposure: Exposure): void {
  if (!isBeyondOperators(route) || exposure.checksCaller === true) return;
  const missing = [missingReach(route, exposure), missingTakes(route, exposure), missingShows(route, exposure)];
  const cures = missing.filter((each) => each !== undefined);
  if (cures.length === 0) return;
  const callers = route.roles.filter((role) => role !== 'operator').join(', ');
  const openTo = callers ? `the role ${callers}` : 'everybody';
  refuseAndGoOn(`${exposure.method} ${route.path} is open to ${openTo}, so it must say ${cures.join('; and ')}`);
}

/** Works like `checkExposure`, for a route whose callers only its own code can keep to their data. */
export function checkOwnCode(
  {
    path,
    roles,
    shared = false,
    checksCaller,
  }: Pick<Exposed, 'path' | 'roles' | 'shared'> & Pick<Exposure, 'checksCaller'>,
  method: string,
  reach: string,
): void {
  checkExposure({ path, roles, shared }, { method, reach, guards: OWN_CHECK, checksCaller });
}

function missingReach({ owner, allow, shared, roles }: Exposed, { reach, guards }: Exposure): string | undefined {
  if (owner !== undefined || allow || shared === true) return undefined;
  // A caller without a token owns nothing.
  const ofAnybody = guards?.includes(OWN_CHECK) ? `${OWN_CHECK}, or ` : '';
  const binding = roles.length === 0 ? ofAnybody : `${guards ?? `${ONLY_OWNER} or allow`}, or `;
  return `whose data it reaches: add ${binding}shared: true if each caller may reach ${reach}`;
}

function missingTakes(route: Exposed, { takes }: Exposure): string | undefined {
  if (!takes || route.takes !== undefined) return undefined;
  const given = [...(route.params ?? []), route.owner, ...Object.keys(route.fixed ?? {})];
  const open = takes.filter((field) => !given.includes(field));
  if (open.length === 0)
    return 'which fields a caller may set: add takes: [], since the route gives all of them itself';
  return `which fields a caller may set: add takes: ${toList(open)} without those that are not theirs to set, or takes: 'all'`;
}

function missingShows(route: Exposed, { shows, shownOf = 'its answer' }: Exposure): string | undefined {
  if (!shows || route.shows !== undefined) return undefined;
  const list =
    shows.length > 0
      ? `${toList(shows)} without those that are not theirs to see`
      : `['FIELD', …] with fields of ${shownOf}`;
  return `which fields a caller may see: add shows: ${list}, or shows: 'all'`;
}

function toList(fields: readonly string[]): string {
  return `[${fields.map((field) => `'${field}'`).join(', ')}]`;
}
