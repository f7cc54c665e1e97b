import type { Envelope } from '@tradewind/messages/envelope.ts';
import { mentions } from '@tradewind/privacy/mentions.ts';
import type { FoundEvent, FoundPage } from '@tradewind/privacy/routes.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { OperatorApi } from '../../api.ts';
import { fetchRoutes } from '../../served-routes.ts';
import { partsIn } from '../../system-names.ts';

/** What one service with personal data holds about a person. */
export interface Holding extends Pick<FoundPage, 'key' | 'erasure'> {
  service: string;
  found: FoundEvent[];
}

export interface Person {
  id: string;
  tenant: string | undefined;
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

  /** Lists the services that have personal data, the other services that have events, and the views. */
  async places(): Promise<{ personal: string[]; others: string[]; views: string[] }> {
    const routes = await fetchRoutes(this.#api);
    const { personal, views } = partsIn(routes);
    const publishers = routes.flatMap(({ path }) => /^\/log\/([^/{]+)$/.exec(path)?.[1] ?? []);
    return { personal, views, others: publishers.filter((service) => !personal.includes(service)) };
  }

  /** Searches the store of a service that has personal data. */
  async inStore(service: string): Promise<Holding> {
    const found: FoundEvent[] = [];
    for (let after = 0, read = 0; ;) {
      const query = { subject: this.#subject, after: String(after), ...this.#tenant };
      const { key, erasure, next, ...page } = await this.#get<FoundPage>(`/personal-data/${service}/events`, query);
      found.push(...page.found);
      this.#onProgress(service, (read += page.read));
      if (next === undefined) return { service, key, ...(erasure && { erasure }), found };
      after = next;
    }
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
      const query = { ...cursor, limit: '200', ...this.#tenant };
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
