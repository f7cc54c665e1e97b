import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import type { Share } from '@tradewind/chassis/share.ts';
import { enclosingSubjectOf, subjectOfTenant } from '@tradewind/core/privacy/tenant-erasure.ts';
import { databaseName, taskTopologyOf } from '@tradewind/core/services/access.ts';
import { LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { outlineOf } from '@tradewind/tasks/sift.ts';
import { readRows } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import { requireDatabaseUrl } from '../brokers.ts';
import { databasesOf } from '../databases.ts';
import { TenantDatabase } from './database.ts';
import { findLetters } from './dead-letters.ts';
import { Ownership } from './ownership.ts';
import { forgetQueued, forgetReactions } from './reactions.ts';
import { consumerRules, openSagas, queueRules, storeRules, topicRule, type Rule } from './rules.ts';
import { hasLiveStore, type StoringService, type TenantSite } from './site.ts';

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
    if (!this.#isDryRun) for (const forget of [forgetQueued, forgetReactions]) await forget(this.#site, this.#owns);
    const topics = await this.#topics();
    for (const service of services) await this.#service(service, topics.get(topicOf(service.declared.name)) ?? 0);
    if (reach.topology !== 'embedded') return this;
    const log = requireDatabaseUrl(reach.databases, 'brokers');
    const { tasksUrl = log } = reach;
    await this.#apply('work queue', tasksUrl, () => queueRules(this.#owns, tasksUrl));
    await this.#apply('log', log, () =>
      [...topics].map(([topic, partitions]) => topicRule(this.#owns, log, topic, partitions)),
    );
    return this;
  }

  async openSagas(): Promise<this> {
    for (const { declared, url } of this.#site.services.filter(hasLiveStore))
      await this.#apply(declared.name, url, () => [openSagas(this.#owns)]);
    return this;
  }

  /** Counts the events that need the key store. */
  async sealedEvents(): Promise<this> {
    const where = `strpos(envelope::text, '{"$sealed":') > 0 and ${this.#owns.message('envelope')}`;
    for (const { declared, url, store } of this.#site.services)
      if (store)
        await this.#apply(declared.name, url, () => [
          { what: 'events', table: 'events', where, among: this.#owns.event() },
        ]);
    return this;
  }

  /** Searches the rows of which no rule can tell the tenant: in the tables that are marked as shared, or in all others. */
  async mentions(tables: 'shared' | 'others'): Promise<this> {
    const { system, reach, services, others } = this.#site;
    const search = (place: string, url: string, rules: Rule[] = [], service?: StoringService) =>
      this.#apply(place, url, async (database) =>
        (await database.listSearches(rules, service)).filter(({ isShared }) => isShared === (tables === 'shared')),
      );
    for (const service of services) {
      const { declared, url, store } = service;
      const rules = [...(store ? storeRules(this.#owns, declared, 0) : []), ...consumerRules(this.#owns, url)];
      await search(databaseName(declared.name), url, rules, service);
    }
    for (const { name } of databasesOf(system))
      if (!services.some(({ declared }) => databaseName(declared.name) === name))
        await search(name, requireDatabaseUrl(reach.databases, name));
    for (const { database, url } of others) await search(database, url);
    return this;
  }

  async #service(service: StoringService, partitions: number): Promise<void> {
    const { declared, url, store } = service;
    for (const { name } of taskTopologyOf(declared).queues) await this.#deadLetters(service, name);
    const ofStore = store ? storeRules(this.#owns, declared, partitions) : [];
    await this.#apply(declared.name, url, () => [...ofStore, ...consumerRules(this.#owns, url)]);
    const tables = await TenantDatabase.with(url, this.#owns.name, (each) =>
      each.clearOwnTables(service, this.#isDryRun),
    );
    for (const { name, rows } of tables) this.#add(declared.name, `table ${name}`, rows);
  }

  /** The id of a reaction's command names no tenant, so its last error is found by its dead letter. */
  async #deadLetters(service: StoringService, queue: string): Promise<void> {
    // The rules of a queue in PostgreSQL count and delete its letters.
    if (this.#site.reach.topology === 'embedded') return;
    const { tasks, store, url } = service;
    const letters = await findLetters(service, queue, this.#owns.name, outlineOf);
    this.#add('work queue', 'dead letters', letters.length);
    if (this.#isDryRun || letters.length === 0) return;
    const levels = letters.flatMap(({ envelope }) => [
      LEVEL_KINDS.failure.name + envelope.id,
      LEVEL_KINDS.receipt.name + envelope.id,
    ]);
    if (store) await TenantDatabase.with(url, this.#owns.name, (database) => database.deleteLevels(levels));
    await tasks?.discard?.(
      queue,
      letters.map(({ id }) => id),
    );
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

  /** Returns the number of partitions of each topic in PostgreSQL. A topic outlives the database of its service. */
  async #topics(): Promise<Map<string, number>> {
    const { reach, services, system } = this.#site;
    if (reach.topology !== 'embedded') return new Map();
    const url = requireDatabaseUrl(reach.databases, 'brokers');
    const log = schemaNamed(url, 'log');
    const listing = `select name, count(*)::int as partitions from ${log}.topics join ${log}.partitions using (topic_id)
      where name ~ '^${topicOf('[a-z0-9-]+')}$' group by name order by name`;
    const all = await readRows<{ name: string; partitions: number }>(url, listing);
    // Services that run apart may share their log with another release.
    const own = [...services.map(({ declared }) => declared.name), ...(system.abandoned ?? [])].map(topicOf);
    return new Map(
      all.filter(({ name }) => !reach.tasksUrl || own.includes(name)).map(({ name, partitions }) => [name, partitions]),
    );
  }

  #apply(place: string, url: string, list: (database: TenantDatabase) => Rule[] | Promise<Rule[]>): Promise<void> {
    return TenantDatabase.with(url, this.#owns.name, async (database) => {
      for (const rule of await list(database))
        for await (const [rows, share] of database.apply(rule, this.#isDryRun))
          this.#add(place, rule.what, rows, share);
    });
  }

  #add(place: string, what: string, rows: number, share?: Share): void {
    const known = this.counts.find((each) => each.place === place && each.what === what);
    if (known) known.rows += rows;
    else if (rows > 0) this.counts.push({ place, what, rows });
    this.#site.onProgress?.(`${place}, ${what}`, known?.rows ?? rows, share);
    this.#site.signal?.throwIfAborted();
  }
}
