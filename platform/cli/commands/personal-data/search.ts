import { createProgress } from '@tradewind/client/progress.ts';
import { partsIn } from '@tradewind/console/system-parts.ts';
import { mentions } from '@tradewind/core/privacy/mentions.ts';
import type { FoundPage } from '@tradewind/core/privacy/routes.ts';
import type { FoundEvent } from '@tradewind/core/privacy/search.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { askIfMeant, findNearNames } from '@tradewind/messages/near-names.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { OperatorApi } from '../../api.ts';
import { formatNumber } from '../../number-format.ts';
import { fetchRoutes } from '../../served-routes.ts';
import { UserError, type CommandContext } from '../../terminal.ts';

/** What one service with personal data holds about a person. */
export interface Holding extends Pick<FoundPage, 'key' | 'erasure' | 'near' | 'copies'> {
  service: string;
  found: FoundEvent[];
}

export interface Person {
  id: string;
  tenant: string | undefined;
}

/** Says why no event of a person was found, in sentences with a space before each. */
export function explainAbsence({ id, tenant }: Person, holdings: Holding[]): string {
  if (holdings.some(({ key }) => key === 'erased')) return ' The person was erased.';
  if (holdings.some(({ key }) => key === 'live'))
    return ' The person has a key, so their data has expired, or was never stored.';
  const near = askIfMeant(
    findNearNames(
      id,
      holdings.flatMap((each) => each.near ?? []),
    ),
  );
  return (
    near ||
    ` Check the spelling of the id, and ${tenant === undefined ? 'whether it needs --tenant' : `of the tenant ${tenant}`}.`
  );
}

export async function inTurn<Item, Result>(items: Item[], work: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) results.push(await work(item));
  return results;
}

export function erasureIn(holdings: Holding[]): Holding['erasure'] {
  return holdings.find(({ erasure }) => erasure)?.erasure;
}

interface LogPage {
  events: Envelope[];
  nextCursor: string;
  more: boolean;
  firstTenant?: string;
}

/** Searches a running platform for a person's data, through the API routes that need an operator's token. */
export class PersonSearch {
  readonly #api: Pick<OperatorApi, 'request'>;
  readonly #subject: string;
  readonly #tenant: { tenant?: string };
  readonly #onProgress: (where: string, read: number) => void;

  constructor(
    api: Pick<OperatorApi, 'request'>,
    { id, tenant }: Person,
    onProgress: (where: string, read: number) => void,
  ) {
    this.#api = api;
    this.#subject = id;
    this.#tenant = tenantField(tenant);
    this.#onProgress = onProgress;
  }

  /** Lists the system's parts, and as `others` the services that have events and no route that searches them. */
  async places() {
    const routes = await fetchRoutes(this.#api);
    const parts = partsIn(routes);
    const publishers = routes.flatMap(({ path }) => /^\/log\/([^/{]+)$/.exec(path)?.[1] ?? []);
    return { ...parts, others: publishers.filter((service) => !parts.searchable.includes(service)) };
  }

  /** Searches the store of a service that has personal data, sagas or retention. */
  async inStore(service: string): Promise<Holding> {
    const found: FoundEvent[] = [];
    const near: string[] = [];
    let first: Holding['key'] | undefined;
    for (let after = 0, read = 0; ;) {
      const query = { subject: this.#subject, after: String(after), ...this.#tenant };
      const { key, erasure, copies, next, ...page } = await this.#get<FoundPage>(
        `/personal-data/${service}/events`,
        query,
      );
      if (first === undefined || first === 'none') first = key;
      found.push(...page.found);
      near.push(...(page.near ?? []));
      this.#onProgress(service, (read += page.read));
      if (next === undefined)
        return { service, key: first, ...(erasure && { erasure }), ...(copies && { copies }), found, near };
      after = next;
    }
  }

  /** Asks only for the state of the person's key. The service refuses that once their tenant is deleted. */
  async keyIn(service: string): Promise<Holding['key']> {
    const query = { subject: this.#subject, after: String(Number.MAX_SAFE_INTEGER), ...this.#tenant };
    return (await this.#get<FoundPage>(`/personal-data/${service}/events`, query)).key;
  }

  /** Searches the topic of a service that declares no personal data, for events that mention the person's id. */
  async inTopic(service: string): Promise<Envelope[]> {
    const found = new Map<string, Envelope>();
    for (let cursor = {}, read = 0, more = true; more;) {
      const query = { ...cursor, limit: '500', upcast: 'false' };
      const page = await this.#get<LogPage>(`/log/${service}`, query);
      const { tenant = page.firstTenant } = this.#tenant;
      for (const event of page.events)
        if ((event.tenant ?? page.firstTenant) === tenant && mentions(event.data, this.#subject))
          found.set(event.id, event);
      this.#onProgress(service, (read += page.events.length));
      [cursor, more] = [{ cursor: page.nextCursor }, page.more];
    }
    return [...found.values()];
  }

  async inView(view: string): Promise<unknown[]> {
    const found: unknown[] = [];
    for (let cursor = {}, read = 0; ;) {
      const query = { ...cursor, limit: '200', 'personal.subject': this.#subject, ...this.#tenant };
      const { items, nextCursor } = await this.#get<{ items: unknown[]; nextCursor?: string }>(
        `/views/${view}/rows`,
        query,
      );
      found.push(...items.filter((row) => mentions(row, this.#subject)));
      this.#onProgress(view, (read += items.length));
      if (nextCursor === undefined) return found;
      cursor = { cursor: nextCursor };
    }
  }

  #get<Body>(path: string, query: Record<string, string>): Promise<Body> {
    return this.#api.request<Body>({ method: 'GET', path: `${path}?${new URLSearchParams(query).toString()}` });
  }
}

export function withSearch<Result>(
  api: OperatorApi,
  person: Person,
  { screen }: CommandContext,
  work: (search: PersonSearch) => Promise<Result>,
): Promise<Result> {
  if (person.id === '') throw new UserError("name the person's id");
  const shown = createProgress(screen);
  const search = new PersonSearch(api, person, (where, read) => shown.show(`${where}: ${formatNumber(read)} searched`));
  return work(search).finally(() => shown.end());
}
