import type { Design, Edition, Part, View } from '../design/design.ts';
import { isIn, isPrivate, partsOf } from '../design/lookups.ts';
import { CUSTOMERS, TENANTS, toMark } from '../design/visits.ts';
import type { Fact } from '../oracles/facts.ts';
import type { Client, Reply, Request } from './client.ts';
import type { Exchange } from './exchanges.ts';
import { idIn } from './requests.ts';

/** A read of a system at rest. */
export interface Reading {
  part: string;
  /** The id of an aggregate or a saga, or else the query of a view: `all`, or the name of an index. */
  about: string;
  request: Request;
  reply: Reply;
}

export interface Erasure {
  /** The value that the person's marked fields had. */
  value: string;
  /** The places that still have it. */
  left: string[];
}

interface Known {
  design: Design;
  edition: Edition;
  facts: Fact[];
  exchanges: Exchange[];
}

/** The customers read so many ids of each part. */
const MOST_PROBES = 4;
/** No process uses an erased value for longer than this. */
const CACHED_MS = 6_000;
const QUERIES = { by: '&customerId=ada', sort: '&sort=-total', search: '&search=ev' };

/** Reads all that a system serves: as an operator, and as each customer by the routes of the design. */
export async function inspect(client: Client, known: Known): Promise<Reading[]> {
  const { design, edition } = known;
  const parts = partsOf(design, 'aggregate', 'saga', 'view').filter((part) => isIn(design, edition, part));
  const wanted = (design.tenants ? TENANTS : [undefined]).flatMap((tenant) =>
    parts.flatMap((part) => listReads(known, part, tenant)),
  );
  const readings: Reading[] = [];
  for (const read of wanted) readings.push({ ...read, reply: await client.send(read.request) });
  return readings;
}

function listReads({ facts, exchanges }: Known, part: Part, tenant: string | undefined): Omit<Reading, 'reply'>[] {
  const known = [
    ...facts.filter((fact) => fact.tenant === tenant && isAbout(part, fact)).map(({ data }) => data),
    ...exchanges
      .filter(({ request, action }) => request.tenant === tenant && action.part === part.name)
      .map(({ data }) => data),
  ];
  const ids = [...new Set(known.map((data) => idIn(part, data)))];
  const read = (about: string, path: string, customer?: string) => ({
    part: part.name,
    about,
    request: { method: 'GET', path, tenant, customer } as const,
  });
  const whole =
    part.kind === 'view'
      ? queriesOf(part).map(([about, path]) => read(about, path))
      : ids.map((id) => read(id, `/inspect/${part.name}/${encodeURIComponent(id)}`));
  const paths = ids
    .slice(0, 'access' in part && isPrivate(part.access) ? MOST_PROBES : 1)
    .map((id) => `/${encodeURIComponent(id)}`);
  const probes = CUSTOMERS.flatMap((customer) =>
    [...paths, ...(part.kind === 'view' ? [''] : [])].map((path) => read('probe', `/${part.name}${path}`, customer)),
  );
  return [...whole, ...probes];
}

/** Whether an event names an id that a part may have. */
function isAbout(part: Part, fact: Fact): boolean {
  if (part.kind === 'view') return part.sources.some((source) => source.part === fact.part);
  return fact.part === part.name || (part.kind === 'saga' && fact.part === part.startOn?.part);
}

function queriesOf({ name, indexes = [] }: View): [about: string, path: string][] {
  const list = `/inspect/${name}?limit=200`;
  return [
    ['all', list],
    ...indexes.map((index): [string, string] => [
      index,
      index === 'totals' ? `/inspect/${name}/totals` : list + QUERIES[index],
    ]),
  ];
}

/** The means of a place to erase a person, and to look into its stored data. */
export interface Eraser {
  /** @returns whether the erasure reports success */
  erase(customer: string, tenant: string | undefined): Promise<boolean>;
  /** Lists the places that have a text. */
  search(text: string): Promise<string[]>;
}

/**
 * Erases one customer of a system with personal fields, and looks for their marked value in the stored data and in the answers.
 * @returns undefined unless the erasure reports success
 */
export async function erase(
  client: Client,
  { design, readings }: { design: Design; readings: Reading[] },
  eraser: Eraser,
): Promise<Erasure | undefined> {
  const tenant = design.tenants && TENANTS[0];
  if (!design.personal || !(await eraser.erase('ada', tenant))) return undefined;
  await client.sleep(CACHED_MS);
  const value = toMark(tenant, 'ada', 'private');
  const left = await eraser.search(value);
  for (const { request } of readings.filter(({ reply }) => reply.text.includes(value)))
    if ((await client.send(request)).text.includes(value)) left.push(`GET ${request.path}`);
  return { value, left };
}
