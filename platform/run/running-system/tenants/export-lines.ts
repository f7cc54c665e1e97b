import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import type { Share } from '@tradewind/chassis/share.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { createPersonalData, type Personal } from '@tradewind/core/privacy/personal-data.ts';
import { PersonalMessages } from '@tradewind/core/privacy/personal-messages.ts';
import { openUnmarked } from '@tradewind/core/privacy/unmarked-values.ts';
import { taskTopologyOf } from '@tradewind/core/services/access.ts';
import { TENANT } from '@tradewind/core/tables/postgres/tenants/row-security.ts';
import { keyOfEntry } from '@tradewind/core/views/appending/terms.ts';
import { termOfPack, unpack } from '@tradewind/core/views/store/packs.ts';
import type { StoredRow } from '@tradewind/core/views/store/port.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { suffixOf } from '@tradewind/core/views/store/postgres/scopes.ts';
import { restoreEnvelope, type StoredEnvelope } from '@tradewind/messages/stored-envelope.ts';
import { tenantOf } from '@tradewind/messages/tenant.ts';
import { allRows, firstRow, standardSnapshot, type Snapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import { requireDatabaseUrl } from '../brokers.ts';
import { createToolResources } from '../stored-ports.ts';
import { exceptViews, hasTable, listStoredViews } from '../undeclared/stored-views.ts';
import { findLetters } from './dead-letters.ts';
import { checkProjections, checkUnreplaced } from './export-checks.ts';
import { ownTablesQuery, requireVisible, WHOLE_TENANT, type OwnTable } from './own-tables.ts';
import type { Ownership } from './ownership.ts';
import { consumerRules, queueRules, storeRules, type Rule } from './rules.ts';
import type { StoringService, TenantSite } from './site.ts';

/** So many rows are decrypted with one read of the key store. */
const PAGE = 200;
/** The rules of a deletion whose rows have copies of messages, or their errors. */
const COPIES = ['receipts', 'timers', 'commands', 'dead letters', 'parked records'];

/** Some lines of the export, and what they count as. */
export interface Page {
  what: string;
  lines: string[];
  share?: Share;
}

type EventRow = { position: string; last: string; stream: string; version: number; envelope: StoredEnvelope };

interface Opener {
  personal: Personal;
  /** Opens the sealed values that no declared schema marks. */
  openRest<Data>(data: Data): Promise<Data>;
}

interface Reading extends StoringService, Opener {
  from: Snapshot;
  owns: Ownership;
}

/** Reads a tenant's data in one service, as of one instant. The first page is empty, and fixes that instant. */
export function readService(service: StoringService, owns: Ownership, withCopies: boolean): AsyncIterable<Page> {
  const { declared, store, url } = service;
  return standardSnapshot(url, async function* (from) {
    const reading = { ...service, ...createOpener(service, owns), from, owns };
    await checkProjections(from, service);
    yield { what: '', lines: [] };
    if (store) yield* readEvents(reading);
    yield* readViews(reading);
    yield* readTables(reading);
    const rules = [...(store ? storeRules(owns, declared, 0) : []), ...consumerRules(owns, url)];
    if (withCopies) yield* readCopies(from, rules, reading, declared.name);
    await checkUnreplaced(from);
  });
}

/** Reads a tenant's dead letters, and its waiting commands if the work queue is in PostgreSQL. */
export async function* readQueues({ reach, services }: TenantSite, owns: Ownership): AsyncIterable<Page> {
  if (!services[0]) return;
  const opener = createOpener(services[0], owns);
  if (reach.topology === 'embedded') {
    const url = reach.tasksUrl ?? requireDatabaseUrl(reach.databases, 'brokers');
    return yield* standardSnapshot(url, (from) => readCopies(from, queueRules(owns, url), opener));
  }
  for (const service of services)
    for (const { name } of taskTopologyOf(service.declared).queues)
      yield toCopies('dead letters', await opener.openRest(await findLetters(service, name, owns.name)));
}

function createOpener({ declared, store, keys }: StoringService, { stored }: Ownership): Opener {
  const { name, contract, personal: messages = PersonalMessages.none(true) } = declared;
  const { runtime } = createToolResources(name);
  const { personal, keyring } = createPersonalData({
    contract,
    messages,
    ports: { store, keys },
    runtime,
    settings: {},
  });
  // The people of a first tenant may have any name.
  const isOwn = (subject: string) => stored === undefined || tenantOf(subject) === stored;
  return { personal, openRest: (data) => openUnmarked(data, keyring, isOwn) };
}

async function* readEvents({
  from,
  owns,
  personal,
  openRest,
  declared: { name: service },
}: Reading): AsyncIterable<Page> {
  const query = `select position, (select max(position) from events) as last, stream, version, envelope
    from events where ${owns.event()} order by position`;
  for await (const page of inPages(from.rows<EventRow>(query))) {
    const sealed = page.map(({ stream, version, envelope }) => restoreEnvelope(envelope, stream, version));
    const events = await openRest(await personal.openAll(sealed));
    const share = { done: Number(page.at(-1)?.position), of: Number(page.at(-1)?.last) };
    yield { what: 'events', share, lines: events.map((event) => JSON.stringify({ kind: 'event', service, event })) };
  }
}

async function* readViews(reading: Reading): AsyncIterable<Page> {
  const {
    from,
    owns,
    personal,
    openRest,
    url,
    declared: { name: service },
  } = reading;
  const query = `select key, data::text as row from ${schemaNamed(url, 'views')}.rows where generation = $1 order by key`;
  for (const { view, live, fields } of await listViews(reading))
    for await (const stored of inPages(from.rows<StoredRow>(query, [live + suffixOf(owns.stored)]))) {
      const page = stored.flatMap(toExportedRows);
      const sealed = page.map(({ row }) => row);
      const opened = await inTenant(owns.stored, () => personal.rows('open', fields, sealed));
      const rows = await openRest(opened.map((row): unknown => JSON.parse(row)));
      yield {
        what: `view ${view}`,
        lines: rows.map((row, at) => JSON.stringify({ kind: 'view', service, view, key: page[at]?.key, row })),
      };
    }
}

/** A pack is exported as its entries, each with the value of the view's `key`. */
function toExportedRows(stored: StoredRow): StoredRow[] {
  const term = termOfPack(stored);
  return term === undefined ? [stored] : unpack(stored.row).map((row) => ({ key: keyOfEntry(term, row), row }));
}

async function listViews({ from, url, declared: { name: service, parts } }: Reading) {
  const [stored, views] = [await listStoredViews(from, url), parts.filter(isView)];
  const declared = views.map(({ name: view, storedAs, version, fold }) => {
    const live = stored.find((each) => each.view === storedAs && each.version === version)?.live;
    if (live) return { view, live, fields: fold.personal };
    throw new Error(
      `version ${version} of the view ${service}.${view} is not built yet: export once \`tradewind projections list\` shows it`,
    );
  });
  const removed = exceptViews(
    stored,
    views.map(({ storedAs }) => storedAs),
  );
  return [...declared, ...removed.map(({ view, live }) => ({ view, live, fields: [] }))];
}

async function* readCopies(from: Snapshot, rules: Rule[], { openRest }: Opener, service?: string): AsyncIterable<Page> {
  for (const { what, table, where } of rules)
    if (COPIES.includes(what) && (await hasTable(from, table)))
      for await (const page of inPages(from.rows(`select t.* from ${table} t where ${where}`)))
        yield toCopies(what, await openRest(page), service);
}

function toCopies(what: string, rows: unknown[], service?: string): Page {
  return { what, lines: rows.map((row) => JSON.stringify({ kind: 'copy', service, what, row })) };
}

async function* readTables(reading: Reading): AsyncIterable<Page> {
  const { from, owns, declared } = reading;
  await firstRow(from, `select set_config($1, $2, true), set_config($3, 'on', true)`, [
    TENANT,
    owns.name,
    WHOLE_TENANT,
  ]);
  const tables = await allRows<OwnTable>(from, ownTablesQuery(reading), [reading.tables]);
  requireVisible(tables);
  for (const { name: table, rows } of tables) {
    const query = `select row_to_json(t.*)::text as row from ${rows} t where tenant = $1::text`;
    for await (const page of inPages(from.rows<{ row: string }>(query, [owns.name])))
      yield {
        what: `table ${table}`,
        lines: page.map(({ row }) => withRow({ kind: 'table', service: declared.name, table }, row)),
      };
  }
}

/** The row is not parsed, which would round large numbers. A column of the type `json` keeps its line breaks. */
function withRow(fields: object, row: string): string {
  return `${JSON.stringify(fields).slice(0, -1)},"row":${row.replaceAll(/[\r\n]/g, ' ')}}`;
}

async function* inPages<Row>(rows: AsyncIterable<Row>): AsyncIterable<Row[]> {
  const page: Row[] = [];
  for await (const row of rows) if (page.push(row) === PAGE) yield page.splice(0);
  if (page.length > 0) yield page;
}
