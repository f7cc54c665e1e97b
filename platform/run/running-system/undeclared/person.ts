import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { Keyring } from '@tradewind/core/privacy/keyring.ts';
import { memoryKeyStore } from '@tradewind/core/privacy/keys/memory/store.ts';
import type { KeyStore } from '@tradewind/core/privacy/keys/port.ts';
import { mentions } from '@tradewind/core/privacy/mentions.ts';
import type { FoundEvent } from '@tradewind/core/privacy/search.ts';
import { describeUnmarked, openUnmarked, orSealed, sealedIn } from '@tradewind/core/privacy/unmarked-values.ts';
import { databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Remnant } from '@tradewind/core/tables/port.ts';
import type { Ask } from '@tradewind/core/tables/postgres/ask.ts';
import { postgresContents } from '@tradewind/core/tables/postgres/contents.ts';
import { progressSchemaOf } from '@tradewind/core/tables/postgres/progress.ts';
import { ALL_TENANTS } from '@tradewind/core/tables/postgres/tenants/row-security.ts';
import { firstOf, toStoredTenant } from '@tradewind/core/tenants/tenants.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { suffixOf } from '@tradewind/core/views/store/postgres/scopes.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { restoreEnvelope, type StoredEnvelope } from '@tradewind/messages/stored-envelope.ts';
import { scopedId, scopedText } from '@tradewind/messages/tenant.ts';
import { allRows, firstRow, standardSnapshot, type Snapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import type { OwnerAccess } from '../owner-ports.ts';
import { createToolResources } from '../stored-ports.ts';
import type { Undeclared } from './find.ts';
import { exceptViews, hasTable, listStoredViews } from './stored-views.ts';

interface Database {
  name: string;
  url: string;
  hasStore: boolean;
}

/** Searches for a person in what the databases have and no route serves. Each search takes the names of what is served. */
export class UnservedSearch {
  readonly #system: System;
  readonly #databases: Database[];
  readonly #keyring: Keyring;
  readonly #id: string;
  /** The person's tenant, as messages name it. */
  readonly #tenant: string | undefined;
  /** The names that the person may have in the key store. */
  readonly #names: [string, string];

  constructor(
    { system, access, keys }: { system: System; access: OwnerAccess; keys: KeyStore | undefined },
    undeclared: Undeclared,
    { id, tenant }: { id: string; tenant: string | undefined },
  ) {
    const declared = system.services.flatMap(({ name, needs }) => {
      const url = access(name).databases[databaseName(name)];
      return url ? { name, url, hasStore: needs.store } : [];
    });
    this.#system = system;
    this.#databases = [...new Map([...declared, ...undeclared.services].map((each) => [each.name, each])).values()];
    this.#keyring = new Keyring(keys ?? memoryKeyStore(), undefined, createToolResources('personal-data').runtime);
    this.#id = id;
    this.#tenant = tenant && toStoredTenant(system.tenants, tenant);
    this.#names = [scopedText(this.#tenant, id, system.tenants !== undefined), scopedId(this.#tenant, id)];
  }

  /** The person's name in the key store. */
  get subject(): string {
    return this.#names[0];
  }

  /** Opens the person's values in events that a service without marks has served. */
  open(event: Envelope): Promise<FoundEvent> {
    return describeUnmarked(event, this.#keyring, this.#names);
  }

  events(served: string[]): Promise<[service: string, found: FoundEvent[]][]> {
    const query = 'select stream, version, envelope from events where strpos(envelope::text, $1) > 0 order by position';
    return this.#inEach(served, async (from, { name, hasStore }) => {
      const found: FoundEvent[] = [];
      type Row = { stream: string; version: number; envelope: StoredEnvelope };
      for await (const { stream, version, envelope } of hasStore ? from.rows<Row>(query, [this.#needle]) : [])
        if (envelope.tenant === this.#tenant && this.#concerns(envelope.data))
          found.push(await this.open(restoreEnvelope(envelope, stream, version)));
      return [[name, found]];
    });
  }

  /** @param served the views as `SERVICE.VIEW` */
  views(served: string[]): Promise<[view: string, rows: unknown[]][]> {
    const isOwn = (subject: string) => this.#names.includes(subject);
    return this.#inEach([], async (from, { name: service, url }) => {
      const query = `select data from ${schemaNamed(url, 'views')}.rows where generation = $1 and strpos(data::text, $2) > 0 order by key`;
      const found: [string, unknown[]][] = [];
      for (const { view, live } of exceptViews(await listStoredViews(from, url), this.#storedNames(service, served))) {
        const rows: unknown[] = [];
        for await (const { data } of from.rows<{ data: unknown }>(query, [live + suffixOf(this.#tenant), this.#needle]))
          // A pack is a list of entries, which may be those of several people.
          for (const row of [data].flat().filter((each) => this.#concerns(each)))
            rows.push(await openUnmarked(row, this.#keyring, isOwn).catch(orSealed(row)));
        found.push([`${service}.${view}`, rows]);
      }
      return found;
    });
  }

  /** Searches removed tables for the person's values, which no projection erases there any more. */
  tables(served: string[], texts: string[]): Promise<[service: string, remnants: Remnant[]][]> {
    return this.#inEach(served, async (from, { name, url }) => {
      if (!(await hasTable(from, `${progressSchemaOf(url)}.states`))) return [];
      await firstRow(from, `select set_config($1, 'on', true)`, [ALL_TENANTS]);
      const ask: Ask = (statement, ...values) =>
        allRows(from, typeof statement === 'string' ? statement : statement.text, values);
      const { search } = postgresContents(ask, schemaNamed(url, 'tables'), progressSchemaOf(url));
      return [[name, await search(this.#tenant ?? firstOf(this.#system.tenants), { id: this.#id, texts })]];
    });
  }

  get #needle(): string {
    return JSON.stringify(this.#id).slice(1, -1);
  }

  #concerns(data: unknown): boolean {
    return mentions(data, this.#id) || sealedIn(data).some(({ subject }) => this.#names.includes(subject));
  }

  #storedNames(service: string, served: string[]): string[] {
    const views = this.#system.services.find(({ name }) => name === service)?.parts.filter(isView);
    const own = served.flatMap((each) => (each.startsWith(`${service}.`) ? each.slice(service.length + 1) : []));
    return own.map((each) => views?.find(({ name }) => name === each)?.storedAs ?? each);
  }

  async #inEach<Item>(except: string[], read: (from: Snapshot, database: Database) => Promise<[string, Item[]][]>) {
    const all: [string, Item[]][] = [];
    for (const database of this.#databases.filter(({ name }) => !except.includes(name))) {
      const lists = standardSnapshot(database.url, async function* (from) {
        yield* await read(from, database);
      });
      for await (const each of lists) if (each[1].length > 0) all.push(each);
    }
    return all;
  }
}
