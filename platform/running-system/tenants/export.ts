import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { firstRow, standardSnapshot, type Snapshot } from '@tradewind/ledger/postgres/snapshot.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { createPersonalData, type Personal } from '@tradewind/privacy/personal-data.ts';
import { TENANT } from '@tradewind/tables/postgres/tenants/row-security.ts';
import { isView } from '@tradewind/views/declared-view.ts';
import { suffixOf } from '@tradewind/views/store/postgres/scopes.ts';
import { createToolResources } from '../stored-ports.ts';
import { ownTablesQuery, requireVisible, WHOLE_TENANT, type OwnTable } from './own-tables.ts';
import { Ownership } from './ownership.ts';
import type { StoringService, TenantSite } from './site.ts';
import { requireUndeleted } from './standing.ts';
import type { Count } from './sweep.ts';

const FORMAT = 'tradewind-tenant/1';
/** So many rows are decrypted with one read of the key store. */
const PAGE = 200;

/** Some lines of the export, and what they count as. */
interface Page {
  what: string;
  lines: string[];
}

interface Reading extends StoringService {
  from: Snapshot;
  owns: Ownership;
  personal: Personal | undefined;
}

/**
 * Yields a tenant's data as lines of JSON, several at a time. Each service is read as of one instant. The last line has
 * the counts, and shows that the export is whole.
 * @throws Error in one line
 */
export async function* exportTenant(site: TenantSite, tenant: string): AsyncIterable<string> {
  const { system, services, signal, onProgress } = site;
  const owns = new Ownership(tenant, system.tenants);
  await requireUndeleted(site, tenant);
  yield `${JSON.stringify({ kind: 'export', format: FORMAT, system: system.name, tenant, at: new Date().toISOString() })}\n`;
  const counts = new Map<string, Count>();
  for (const service of services)
    for await (const { what, lines } of readService(service, owns)) {
      signal?.throwIfAborted();
      const { name: place } = service.declared;
      const rows = (counts.get(`${place}, ${what}`)?.rows ?? 0) + lines.length;
      counts.set(`${place}, ${what}`, { place, what, rows });
      onProgress?.(`${place}, ${what}`, rows);
      yield `${lines.join('\n')}\n`;
    }
  // A deletion that has begun meanwhile may have taken rows away.
  await requireUndeleted(site, tenant);
  if (counts.size === 0) throw new Error(`no data belongs to a tenant ${tenant}: check its spelling`);
  yield `${JSON.stringify({ kind: 'counts', counts: [...counts.values()] })}\n`;
}

function readService(service: StoringService, owns: Ownership): AsyncIterable<Page> {
  const {
    declared: { name, contract, personal: messages },
    store,
    keys,
    url,
  } = service;
  const { runtime } = createToolResources(name);
  const personal =
    messages && createPersonalData({ contract, messages, ports: { store, keys }, runtime, settings: {} }).personal;
  return standardSnapshot(url, async function* (from) {
    const reading = { ...service, from, owns, personal };
    if (store) yield* readEvents(reading);
    yield* readViews(reading);
    yield* readTables(reading);
  });
}

async function* readEvents({ from, owns, personal, declared: { name: service } }: Reading): AsyncIterable<Page> {
  const query = `select stream, version, envelope from events where ${owns.message('envelope')} order by position`;
  for await (const page of inPages(from.rows<{ stream: string; version: number; envelope: Envelope }>(query))) {
    const sealed = page.map(({ stream, version, envelope }) => ({
      ...envelope,
      subject: stream,
      streamversion: version,
    }));
    const events = (await personal?.openAll(sealed)) ?? sealed;
    yield { what: 'events', lines: events.map((event) => JSON.stringify({ kind: 'event', service, event })) };
  }
}

async function* readViews({
  from,
  owns,
  personal,
  url,
  declared: { name: service, parts },
}: Reading): AsyncIterable<Page> {
  const schema = schemaNamed(url, 'views');
  for (const { name: view, storedAs, version, fold } of parts.filter(isView)) {
    const catalogue = await firstRow<{ live: string | null }>(
      from,
      `select live from ${schema}.catalogues where view = $1 and version = $2`,
      [storedAs, version],
    );
    if (!catalogue?.live)
      throw new Error(
        `version ${version} of the view ${service}.${view} is not built yet: export once \`tradewind projections list\` shows it`,
      );
    const query = `select key, data::text as row from ${schema}.rows where generation = $1 order by key`;
    for await (const page of inPages(
      from.rows<{ key: string; row: string }>(query, [catalogue.live + suffixOf(owns.stored)]),
    )) {
      const sealed = page.map(({ row }) => row);
      const rows = (await inTenant(owns.stored, () => personal?.rows('open', fold.personal, sealed))) ?? sealed;
      yield {
        what: `view ${view}`,
        lines: rows.map((row, at) => withRow({ kind: 'view', service, view, key: page[at]?.key }, row)),
      };
    }
  }
}

async function* readTables({ from, owns, url, declared }: Reading): AsyncIterable<Page> {
  await firstRow(from, `select set_config($1, $2, true), set_config($3, 'on', true)`, [
    TENANT,
    owns.name,
    WHOLE_TENANT,
  ]);
  const tables: OwnTable[] = [];
  for await (const each of from.rows<OwnTable>(ownTablesQuery(declared, url))) tables.push(each);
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
