import { accessOf, taskTopologyOf } from '@tradewind/declaration/access.ts';
import { ownerOf } from '@tradewind/declaration/tenants/deletion-events.ts';
import { LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { enclosingSubjectOf, subjectOfTenant } from '@tradewind/privacy/tenant-erasure.ts';
import { endsOf } from '@tradewind/recovery/log/pages.ts';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import { requireDatabaseUrl } from '../brokers.ts';
import { TenantDatabase } from './database.ts';
import { Ownership } from './ownership.ts';
import { consumerRules, openSagas, queueRules, storeRules, topicRule, type Rule } from './rules.ts';
import type { StoringService, TenantSite } from './site.ts';

const LETTERS = 1_000;

/** The number of a tenant's rows of one kind, in a service, the log, the work queue or the key store. */
export interface Count {
  place: string;
  what: string;
  rows: number;
}

/** Goes through all that a system stores, and counts or deletes what one tenant has there. */
export class Sweep {
  /** What all calls have found together. */
  readonly counts: Count[] = [];
  readonly #site: TenantSite;
  readonly #owns: Ownership;
  readonly #isDryRun: boolean;

  constructor(site: TenantSite, tenant: string, verb: 'count' | 'delete') {
    this.#site = site;
    this.#owns = new Ownership(tenant, site.system.tenants);
    this.#isDryRun = verb === 'count';
  }

  get total(): number {
    return this.counts.reduce((sum, { rows }) => sum + rows, 0);
  }

  async everything(): Promise<this> {
    const { services, reach } = this.#site;
    await this.#keys();
    for (const service of services) await this.#service(service);
    if (reach.topology !== 'embedded') return this;
    const log = requireDatabaseUrl(reach.databases, 'brokers');
    const { tasksUrl = log } = reach;
    await this.#apply('work queue', tasksUrl, () => queueRules(this.#owns, tasksUrl));
    for (const service of services.filter(({ store }) => store))
      await this.#apply('log', log, async () => [
        topicRule(this.#owns, log, topicOf(service.declared.name), await this.#partitionsOf(service)),
      ]);
    return this;
  }

  async openSagas(): Promise<this> {
    for (const { declared, url, store } of this.#site.services)
      if (store) await this.#apply(declared.name, url, () => [openSagas(this.#owns)]);
    return this;
  }

  /** Searches the rows of which no rule can tell the tenant. */
  async mentions(): Promise<this> {
    const { system, reach } = this.#site;
    for (const declared of system.services)
      for (const [variable, name] of Object.entries(accessOf(declared).databases)) {
        const url = requireDatabaseUrl(reach.databases, name);
        const rules = [
          ...(declared.needs.store ? storeRules(this.#owns, declared, 0) : []),
          ...consumerRules(this.#owns, url),
        ];
        await this.#apply(name, url, (database) =>
          variable === 'DATABASE_URL' ? database.listSearches(rules, declared) : database.listSearches([]),
        );
      }
    return this;
  }

  async #service(service: StoringService): Promise<void> {
    const { declared, url, store } = service;
    for (const { name } of taskTopologyOf(declared).queues) await this.#deadLetters(service, name);
    const ofStore = store ? storeRules(this.#owns, declared, await this.#partitionsOf(service)) : [];
    await this.#apply(declared.name, url, () => [...ofStore, ...consumerRules(this.#owns, url)]);
    const tables = await TenantDatabase.with(url, this.#owns.name, (each) =>
      each.clearOwnTables(declared, this.#isDryRun),
    );
    for (const { name, rows } of tables) this.#add(declared.name, `table ${name}`, rows);
  }

  /** The id of a reaction's command names no tenant, so its last error is found by its dead letter. */
  async #deadLetters(service: StoringService, queue: string): Promise<void> {
    const { tasks, store, url } = service;
    const ids = await this.#findLetters(service, queue);
    // The rules of a queue in PostgreSQL count and delete its letters.
    const isBroker = this.#site.reach.topology !== 'embedded';
    if (isBroker) this.#add('work queue', 'dead letters', ids.length);
    if (this.#isDryRun || ids.length === 0) return;
    const levels = ids.flatMap(({ command }) => [
      LEVEL_KINDS.failure.name + command,
      LEVEL_KINDS.receipt.name + command,
    ]);
    if (store) await TenantDatabase.with(url, this.#owns.name, (database) => database.deleteLevels(levels));
    if (isBroker)
      await tasks?.discard?.(
        queue,
        ids.map(({ letter }) => letter),
      );
  }

  async #findLetters(
    { tasks, declared }: StoringService,
    queue: string,
  ): Promise<{ letter: string; command: string }[]> {
    const ifUnknown = (error: unknown) => (tasksErrors.is(error, 'queue-unknown') ? [] : Promise.reject(error));
    for (let limit = LETTERS; ; limit *= 4) {
      const letters = (await tasks?.deadLetters(queue, limit).catch(ifUnknown)) ?? [];
      const own = letters.filter(({ envelope }) => ownerOf(envelope, declared.tenants) === this.#owns.name);
      if (letters.length < limit) return own.map(({ id, envelope }) => ({ letter: id, command: envelope.id }));
    }
  }

  async #keys(): Promise<void> {
    const { keys } = this.#site;
    const tenant = subjectOfTenant(this.#owns.stored);
    for await (const page of keys?.all() ?? []) {
      const own = page.map(({ subject }) => subject).filter((subject) => enclosingSubjectOf(subject) === tenant);
      if (!this.#isDryRun) await keys?.discard?.(own);
      this.#add('key store', 'personal keys', own.length);
    }
  }

  async #partitionsOf({ declared, log }: StoringService): Promise<number> {
    return log && this.#site.reach.topology === 'embedded' ? (await endsOf(log, topicOf(declared.name))).length : 0;
  }

  #apply(place: string, url: string, list: (database: TenantDatabase) => Rule[] | Promise<Rule[]>): Promise<void> {
    return TenantDatabase.with(url, this.#owns.name, async (database) => {
      for (const rule of await list(database))
        for await (const rows of database.apply(rule, this.#isDryRun)) this.#add(place, rule.what, rows);
    });
  }

  #add(place: string, what: string, rows: number): void {
    const known = this.counts.find((each) => each.place === place && each.what === what);
    if (known) known.rows += rows;
    else if (rows > 0) this.counts.push({ place, what, rows });
    this.#site.onProgress?.(`${place}, ${what}`, known?.rows ?? rows);
    this.#site.signal?.throwIfAborted();
  }
}
