import type { Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { indexNamesOf } from '@tradewind/core/views/indexes/indexes.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { describeSchema, recordedSchema } from './schema/describe.ts';

/** A part that stores data. `name` is the name in that data, so `formerly` keeps it. */
export const partRecord = z.discriminatedUnion('kind', [
  /** `events` has the wire types of the events that change its state. */
  z.object({ kind: z.literal('aggregate'), name: z.string(), id: z.string(), events: z.array(z.string()) }),
  z.object({ kind: z.literal('saga'), name: z.string(), id: z.string() }),
  z.object({
    kind: z.literal('view'),
    name: z.string(),
    version: z.int(),
    key: z.string().optional(),
    by: z.array(z.string()),
    indexes: z.array(z.string()).optional(),
    row: recordedSchema,
  }),
  z.object({ kind: z.literal('port'), name: z.string(), database: z.enum(['service', 'own']) }),
]);

export type PartRecord = z.infer<typeof partRecord>;
type Parts = Pick<DeclaredService, 'parts'>;

export function partRecordsOf(declared: DeclaredService): PartRecord[] {
  const views = declared.parts.filter(isView);
  const isOfViews = (port: unknown) => views.some(({ uses = [] }) => uses.some((used) => used === port));
  const records: PartRecord[] = [
    ...aggregatesOf(declared).map((each) => ({
      kind: each.kind,
      name: storedNameOf(each),
      id: each.rules.id,
      events: evolvedBy(each).toSorted(),
    })),
    ...sagasOf(declared).map(({ definition: { name, id } }) => ({ kind: 'saga' as const, name, id })),
    ...views.map(({ kind, storedAs: name, version, keyField: key, by, indexes, row }) => ({
      kind,
      name,
      version,
      ...(key !== undefined && { key }),
      by: by.toSorted(),
      ...(indexNamesOf(indexes).length > 0 && { indexes: indexNamesOf(indexes) }),
      row: describeSchema(row),
    })),
    ...declared.ports.flatMap((port) =>
      port.database && !isOfViews(port) ? [{ kind: port.kind, name: storedNameOf(port), database: port.database }] : [],
    ),
  ];
  return records.sort((a, b) => (`${a.kind} ${a.name}` < `${b.kind} ${b.name}` ? -1 : 1));
}

export function findPart<Kind extends PartRecord['kind']>(parts: PartRecord[] = [], kind: Kind, name: string) {
  return parts.find((each): each is PartRecord & { kind: Kind } => each.kind === kind && each.name === name);
}

// Every service loads this file as it starts, so these two import no engine that it may not need.

export function aggregatesOf({ parts }: Parts): Aggregate[] {
  return parts.filter((part): part is Aggregate => part.kind === 'aggregate');
}

export function sagasOf({ parts }: Parts): Saga[] {
  return parts.filter((part): part is Saga => part.kind === 'saga');
}

/** Returns the wire types of the events that change an aggregate's state. */
export function evolvedBy({ contract, rules }: Aggregate): string[] {
  return Object.keys(rules.evolve).flatMap((name) => contract.events[name]?.definition.type ?? []);
}

/** Whether a field is in the commands of an aggregate, or in the input of a saga. */
export function takesField(part: Aggregate | Saga, field: string): boolean {
  const messages: readonly Pick<EventType, 'definition'>[] =
    part.kind === 'saga' ? [part.definition.input] : part.commands;
  return messages.some(({ definition: { schema } }) => 'shape' in schema && field in asRecord(schema.shape));
}

/**
 * Lists the events that an aggregate has stopped evolving by, although the contract keeps them, where another event seems
 * to have taken their place. States would be folded without those that are stored.
 */
export function findIgnoredEvents(
  before: PartRecord[],
  declared: DeclaredService,
): { aggregate: Aggregate; event: EventType }[] {
  return aggregatesOf(declared).flatMap((aggregate) => {
    const former = findPart(before, 'aggregate', storedNameOf(aggregate))?.events ?? [];
    const now = evolvedBy(aggregate);
    const hasGained = now.some((type) => !former.includes(type));
    return Object.values(declared.contract.events)
      .filter(({ definition: { type } }) => former.includes(type) && !now.includes(type))
      .flatMap((event) => (hasGained || asRecord(event).retired === true ? [{ aggregate, event }] : []));
  });
}

export function keepEvolving({ type }: EventType): string {
  return `keep its function in evolve, or write ${type}: (state) => state if it no longer matters`;
}

/** Lists the events whose part in the state has gone from one aggregate to another, which does not load their streams. */
export function findMovedEvents(
  before: PartRecord[],
  after: PartRecord[],
): { type: string; from: string; to: string }[] {
  const evolves = (parts: PartRecord[], name: string, type: string) =>
    findPart(parts, 'aggregate', name)?.events.includes(type) === true;
  const staying = before.flatMap((each) =>
    each.kind === 'aggregate' && findPart(after, each.kind, each.name) ? [each] : [],
  );
  return staying.flatMap(({ name: from, events }) =>
    events.flatMap((type) => {
      const heir = after.find(({ name }) => evolves(after, name, type) && !evolves(before, name, type));
      return heir && !evolves(after, from, type) ? [{ type, from, to: heir.name }] : [];
    }),
  );
}
