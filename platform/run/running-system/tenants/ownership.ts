import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { OF_NO_TENANT } from '@tradewind/core/tenants/deletion-events.ts';
import { TENANT_IN } from '@tradewind/core/tenants/runtime/late-effects.ts';
import { toStoredTenant, type Tenants } from '@tradewind/core/tenants/tenants.ts';
import { isOfTenant } from '@tradewind/event-store/postgres/search-indexes.ts';
import { id } from '@tradewind/messages/id.ts';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';

/** Builds the SQL conditions for what belongs to one tenant. Each argument is an SQL expression. */
export class Ownership {
  readonly name: string;
  /** The tenant as ids and messages name it: undefined for the first. */
  readonly stored: string | undefined;

  constructor(name: string, tenants: Tenants | undefined) {
    // An id has no character that SQL must escape.
    this.name = id.parse(name);
    this.stored = toStoredTenant(tenants, name);
  }

  /** For a message as JSON, which lies at `path` in a document. It decides as `ownerOf` does. */
  message(document: string, ...path: string[]): string {
    const field = (name: string) => `(${toReadable(document)} #>> '{${[...path, name].join()}}')`;
    const correlationId = selectAttribute('correlationid', `(${toReadable(document)} #> '{${path.join()}}')`);
    if (this.stored === undefined)
      return `(${field('tenant')} is null and ${field('type')} !~ '${OF_NO_TENANT.source}' and ${correlationId} !~ '/')`;
    return this.ifNamedIn(`${document}::text`, this.is(field('tenant')));
  }

  /** For a row of the table `events`, in a form that its index of tenants serves. */
  event(): string {
    return `${isOfTenant(this.stored)} and ${this.message('envelope')}`;
  }

  /** Saves the work of a condition for the rows that do not have the tenant's name. */
  ifNamedIn(text: string, condition: string): string {
    return this.stored === undefined
      ? condition
      : `case when strpos(${text}, '${this.stored}') > 0 then ${condition} end`;
  }

  /** For a tenant's stored name, which is null for the first tenant. */
  is(tenant: string): string {
    return this.stored === undefined ? `${tenant} is null` : `${tenant} = '${this.stored}'`;
  }

  /** For `TENANT/ID`, or the scope of an idempotency key. */
  scopedId(text: string): string {
    return `(${text} <> '' and ${this.is(`substring(${text} from '${TENANT_IN.scope}')`)})`;
  }

  /** For the id of a delivery, or of a saga's or a schedule's command. That of a reaction has one colon, and no tenant. */
  commandId(text: string): string {
    const pattern = `case when ${text} ~ '^(webhook|source):' then '${TENANT_IN.deliveryId}' else '${TENANT_IN.commandId}' end`;
    return `(${text} ~ ':.*:' and ${this.is(`substring(${text} from ${pattern})`)})`;
  }

  /**
   * For a stream of a service. Its name alone would not do: `room-far-north/1` ends as the rooms of `north` do. So the
   * stream must be that of a declared part, or have the tenant's events.
   */
  stream(text: string, { contract, parts }: DeclaredService): string {
    const prefixes = parts.flatMap((part) => part.needs?.(contract).streams ?? []).map((name) => `${name}-`);
    const byName = prefixes.map(
      (each) =>
        `${text} ^@ '${each}' and ${this.is(`substring(substr(${text}, ${each.length + 1}) from '^([^/]*)/')`)}`,
    );
    const byEvent = `(select ${this.message('e.envelope')} from events e where e.stream = ${text} collate "C" order by e.version limit 1)`;
    return `coalesce(${[...byName, byEvent].join(' or ')}, false)`;
  }
}

/** PostgreSQL reads no field of a document that has NUL or half a surrogate pair, as a parked record may. */
export function toReadable(document: string): string {
  return String.raw`regexp_replace(${document}::text, '\\u(0000|d[89a-f][0-9a-f]{2})', '\\ufffd', 'gi')::json`;
}
