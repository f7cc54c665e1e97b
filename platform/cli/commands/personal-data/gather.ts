import { findObstacles, type Harm } from '@tradewind/core/privacy/obstacles.ts';
import type { FoundEvent } from '@tradewind/core/privacy/search.ts';
import { UserError } from '../../terminal.ts';
import { erasureIn, inTurn, type PersonSearch } from './search.ts';
import type { Unserved } from './unserved.ts';

/**
 * Gathers the export of a person from the routes, and from the databases what no route serves.
 * @throws UserError if the export would not be whole, or may show a namesake
 */
export async function gatherExport(
  search: PersonSearch,
  { search: stored, unreached, outOfReach }: Unserved,
  { id, accepted }: { id: string; accepted: Harm[] },
) {
  if (unreached[0]) throw new UserError(unreached[0]);
  const { searchable, others, views, withTables } = await search.places();
  const holdings = await inTurn(searchable, (service) => search.inStore(service));
  const findings = holdings.flatMap((each) => each.found);
  const namesakes = findObstacles(id, findings).find(({ harm }) => harm === 'namesakes' && !accepted.includes(harm));
  if (namesakes) throw new UserError(`${namesakes.detail} To export the data of all of them, add --accept-namesakes`);
  const inTopic = async (service: string) =>
    inTurn(await search.inTopic(service), async (event) => (await stored?.open(event)) ?? { event });
  const found: (readonly [string, Pick<FoundEvent, 'event'>[]])[] = [
    ...holdings.map((each) => [each.service, each.found] as const),
    ...(await inTurn(others, async (service) => [service, await inTopic(service)] as const)),
    ...((await stored?.events([...searchable, ...others])) ?? []),
  ];
  const rows = [
    ...(await inTurn(views, async (view) => [view, await search.inView(view)] as const)),
    ...((await stored?.views(views)) ?? []),
  ];
  const events = found.map(([service, all]) => [service, all.map(({ event }) => event)] as const);
  await requireOpened([...events, ...rows]);
  for (const { service, key } of holdings.slice(0, 1))
    if ((await search.keyIn(service)) === 'erased' && key !== 'erased')
      throw new UserError('the person was erased during the export: run it again');
  return {
    held: { erasure: erasureIn(holdings), events: withoutEmpty(events), views: withoutEmpty(rows) },
    holdings,
    notIncluded: [...withTables.map((service) => `the tables of ${service}`), ...outOfReach],
  };
}

async function requireOpened(lists: (readonly [string, unknown[]])[]): Promise<void> {
  // This module loads zod, which `--help` does not need.
  const { sealedIn } = await import('@tradewind/core/privacy/unmarked-values.ts');
  const [place] = lists.find(([, found]) => sealedIn(found).length > 0) ?? [];
  if (place)
    throw new UserError(
      `a sealed value in ${place} does not open, so the export would not be whole: check PERSONAL_KEYS_URL, or restore the backup of the keys`,
    );
}

function withoutEmpty(lists: (readonly [string, unknown[]])[]): Record<string, unknown[]> {
  return Object.fromEntries(lists.filter(([, found]) => found.length > 0));
}
