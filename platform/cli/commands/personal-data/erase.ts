import type { Erasure } from '@tradewind/core/privacy/keys/port.ts';
import { findObstacles, harms, type Harm } from '@tradewind/core/privacy/obstacles.ts';
import type { PortHolding } from '@tradewind/core/privacy/ports-route.ts';
import { operatorName } from '@tradewind/run/os/operator-name.ts';
import { Refused, type OperatorApi } from '../../api.ts';
import { UserError, type CommandContext } from '../../terminal.ts';
import { assess, type ErasureReport } from './erasure-report.ts';
import { searchTables } from './own-tables.ts';
import { askPorts, erasePorts } from './ports.ts';
import { erasureIn, explainAbsence, inTurn, withSearch, type Holding, type Person } from './search.ts';
import type { Unserved } from './unserved.ts';
import { searchViews } from './views.ts';

/** The ids of this many events fit into a request's body. */
const MAX_NOTED_COPIES = 500;

/** Erases a person in all services, unless that would do harm which is not accepted, and reports what stays. */
export async function eraseEverywhere(
  api: OperatorApi,
  person: Person,
  context: CommandContext,
  options: Unserved & { dryRun: boolean; accepted: Harm[] },
): Promise<ErasureReport> {
  const { accepted, unreached, outOfReach } = options;
  const { served, holdings, marked, isMarked } = await findHoldings(api, person, context, options);
  const inPorts = await askPorts(api, person);
  checkKnown(person, marked, { isMarked, inPorts });
  const findings = holdings.flatMap(({ found }) => found);
  const obstacles = findObstacles(person.id, findings).filter(({ harm }) => !accepted.includes(harm));
  const dryRun = options.dryRun || obstacles.length > 0;
  const assessed = assess(person.id, holdings);
  const copies = assessed.notErased.flatMap(({ id, copied }) => (copied ? id : [])).slice(-MAX_NOTED_COPIES);
  const views = await searchViews(api, person, holdings);
  const destroyKey = () => (served.length > 0 ? erase(api, person, served, copies) : eraseKey(options, context));
  const erasure = dryRun || !isMarked ? erasureIn(served) : await destroyKey();
  const ports = await erasePorts(api, person, inPorts, dryRun);
  const tables = await searchTables(api, person, holdings, { ...options, dryRun });
  return {
    ...assessed,
    outOfReach: [...assessed.outOfReach, ...outOfReach, ...unreached],
    dryRun: options.dryRun,
    obstacles,
    ...(erasure && { erasure }),
    ...(views.length > 0 && { views }),
    ...(tables.length > 0 && { tables }),
    ...(ports.length > 0 && { ports }),
  };
}

/** Destroys the key itself, where the last service with personal data has been removed. */
async function eraseKey({ keys, search }: Unserved, { env }: CommandContext): Promise<Erasure | undefined> {
  if (!search || !keys || !(await keys.findIds([search.subject])).has(search.subject))
    throw new UserError(
      'a removed service has sealed data of the person: set PERSONAL_KEYS_URL to the store of its keys',
    );
  await keys.erase([
    { subject: search.subject, by: `operator:${operatorName(env) ?? 'cli'}`, at: new Date().toISOString() },
  ]);
  return (await keys.erasures()).find(({ subject }) => subject === search.subject);
}

/** Fetches what each service holds about a person. */
async function findHoldings(api: OperatorApi, person: Person, context: CommandContext, { search: stored }: Unserved) {
  const { served, removed, unmarked } = await withSearch(api, person, context, async (search) => {
    const { personal, searchable, others } = await search.places();
    const withoutMarks = searchable.filter((service) => !personal.includes(service));
    const inTopic = async (service: string): Promise<Holding> => ({
      service,
      key: 'none',
      found: (await search.inTopic(service)).map((event) => ({ event, personal: [] })),
    });
    return {
      served: await inTurn(personal, (service) => search.inStore(service)),
      // A service without marks can still have copies of personal values.
      unmarked: [...(await inTurn(withoutMarks, (each) => search.inStore(each))), ...(await inTurn(others, inTopic))],
      removed: (await stored?.events([...searchable, ...others])) ?? [],
    };
  });
  const holdings = [...served, ...removed.map(([service, found]): Holding => ({ service, key: 'none', found }))];
  const isMarked = served.length > 0 || holdings.some(({ found }) => found.some(({ personal }) => personal.length > 0));
  return { served, holdings: [...holdings, ...unmarked], marked: holdings, isMarked };
}

/** @throws UserError if no service has a key or data for this id, so that a mistyped id is not erased for ever. */
function checkKnown(
  person: Person,
  holdings: Holding[],
  { isMarked, inPorts }: { isMarked: boolean; inPorts: PortHolding[] },
): void {
  if (inPorts.some(({ data }) => data !== undefined)) return;
  const doubts = inPorts
    .map(({ port, error }) => (error ? ` Nothing is known of the port ${port}: ${error}.` : ''))
    .join('');
  if (!isMarked && inPorts.length === 0)
    throw new UserError(
      'no field of this system is marked as personal; docs/build/personal-data.md says how to mark one',
    );
  if (holdings.every(({ key, found }) => key === 'none' && found.length === 0))
    throw new UserError(
      `there is no key and no personal data of ${JSON.stringify(person.id)}.${explainAbsence(person, holdings)}${doubts}`,
    );
}

/**
 * Sends the erasure to every service with personal data, so that each has recorded it and dropped its caches when the
 * command ends.
 */
async function erase(
  api: OperatorApi,
  { id: subject, tenant }: Person,
  holdings: Holding[],
  copies: string[],
): Promise<Erasure | undefined> {
  const query = tenant === undefined ? '' : `?tenant=${encodeURIComponent(tenant)}`;
  // All services were searched for harm, so none needs to search its own events again.
  const body = { subject, accept: harms, copies };
  const answers = await inTurn(holdings, ({ service }) =>
    api
      .request<Erasure>({ method: 'POST', path: `/personal-data/${service}/erasures${query}`, body })
      .catch((error: unknown) => {
        if (!(error instanceof Refused && error.code === 'sealing-off')) throw error;
        return undefined;
      }),
  );
  return answers.find(Boolean);
}
