import { databaseName } from '@tradewind/core/services/access.ts';
import { databasesOf } from '../databases.ts';
import { checkSite } from './export-checks.ts';
import { readQueues, readService, type Page } from './export-lines.ts';
import { explainUnknown } from './known-names.ts';
import { Ownership } from './ownership.ts';
import { outOfReachOf, type TenantSite } from './site.ts';
import type { Count } from './sweep.ts';

const FORMAT = 'tradewind-tenant/1';

/** The last line of an export. */
export interface ExportSummary {
  counts: Count[];
  /** The places that may have further data of the tenant. */
  notIncluded?: string[];
}

/**
 * Yields a tenant's data as lines of JSON, several at a time. Each service is read as of one instant. The last line has
 * the counts, and shows that the export is whole.
 * @param withCopies adds what the runtime keeps about the tenant's messages.
 * @throws Error in one line
 */
export async function* exportTenant(site: TenantSite, tenant: string, withCopies = false): AsyncIterable<string> {
  const { system, signal, onProgress } = site;
  await checkSite(site, tenant);
  yield `${JSON.stringify({ kind: 'export', format: FORMAT, system: system.name, tenant, at: new Date().toISOString() })}\n`;
  const counts = new Map<string, Count>();
  for await (const { place, what, lines, share } of readAll(site, new Ownership(tenant, system.tenants), withCopies)) {
    signal?.throwIfAborted();
    if (lines.length === 0) continue;
    const rows = (counts.get(`${place}, ${what}`)?.rows ?? 0) + lines.length;
    counts.set(`${place}, ${what}`, { place, what, rows });
    onProgress?.(`${place}, ${what}`, rows, share);
    yield `${lines.join('\n')}\n`;
  }
  // A deletion or a restore that has begun meanwhile may have taken rows away.
  await checkSite(site, tenant);
  if (counts.size === 0) throw new Error(await explainUnknown(site, tenant));
  yield `${JSON.stringify({ kind: 'counts', counts: [...counts.values()], notIncluded: listNotIncluded(site, withCopies) })}\n`;
}

async function* readAll(
  site: TenantSite,
  owns: Ownership,
  withCopies: boolean,
): AsyncIterable<Page & { place: string }> {
  const readers = site.services.map((service) => ({
    place: service.declared.name,
    pages: readService(service, owns, withCopies)[Symbol.asyncIterator](),
  }));
  try {
    // A pass of retention would take a saga's answers from one service after the saga was read in another.
    if (site.system.retention) for (const { pages } of readers) await pages.next();
    for (const { place, pages } of readers)
      for await (const page of { [Symbol.asyncIterator]: () => pages }) yield { place, ...page };
  } finally {
    for (const { pages } of readers) await pages.return?.();
  }
  if (withCopies) for await (const page of readQueues(site, owns)) yield { place: 'work queue', ...page };
}

function listNotIncluded(site: TenantSite, withCopies: boolean): string[] {
  const ofPorts = databasesOf(site.system).flatMap(({ name, owner }) => (name === databaseName(owner) ? [] : name));
  return [
    ...(withCopies
      ? []
      : ['receipts, errors, timers, commands, dead letters and parked records, which --with-copies adds']),
    ...[...ofPorts, ...site.others.map(({ database }) => database)].map(
      (name) => `the database ${name}, whose tables are not Tradewind's`,
    ),
    ...outOfReachOf(site),
  ];
}
