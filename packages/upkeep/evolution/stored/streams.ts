import type { Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { abandonPart, storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder, parseWireType } from '@tradewind/messages/codec.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { aggregatesOf, evolvedBy, findPart, type PartRecord, sagasOf, takesField } from '../part-record.ts';
import { isOfEngine, ownerOf, startOf, type Evidence, type Orphan, type SampledEvent } from './orphan.ts';

type Owner = Aggregate | Saga;

/** The kinds of parts that are written by hand. They may write streams of any name. */
const BY_HAND = ['custom', 'handler', 'router'];

/** Finds the streams that no declared aggregate or saga would load. */
export function judgeStreams(evidence: Evidence): Orphan[] {
  const { declared, events } = evidence;
  const owners = [...aggregatesOf(declared), ...sagasOf(declared)];
  const ofHand = declared.parts.flatMap((part) =>
    part.storedAs ? [] : (part.needs?.(declared.contract).streams ?? []),
  );
  const unclaimed = events.filter(({ stream }) => !ofHand.some((name) => stream.startsWith(`${name}-`)));
  const byName = Map.groupBy(unclaimed, (event) => ownerOf(event));
  const unused = owners.filter((part) => !byName.has(storedNameOf(part)));
  return [...byName].flatMap(([name, sample]) => {
    if (name === undefined || declared.abandoned?.includes(name)) return [];
    const owner = owners.find((part) => storedNameOf(part) === name);
    return owner ? judgeId(evidence, owner, sample) : judgeStray(evidence, name, sample, unused);
  });
}

/** Finds an aggregate or a saga that seems to be renamed during a rollout, while the running release has no stream of it yet. */
export function judgeUnwrittenStreams({ declared, last, current, events, isRollout, hasRun }: Evidence): Orphan[] {
  if (!isRollout || hasRun) return [];
  const hasStreams = (name: string) => events.some((event) => ownerOf(event) === name);
  const isOwner = (part: PartRecord) => part.kind === 'aggregate' || part.kind === 'saga';
  const onlyIn = (parts: PartRecord[] = [], others: PartRecord[] | undefined) =>
    parts.filter(isOwner).filter(({ kind, name }) => !findPart(others, kind, name) && !hasStreams(name));
  const added = onlyIn(current.parts, last?.parts);
  return onlyIn(last?.parts, current.parts).flatMap(({ kind, name, id }) => {
    const heir = added.find((part) => part.kind === kind && part.id === id);
    if (!heir || declared.abandoned?.includes(name)) return [];
    const text = `the ${kind} ${heir.name} would not find the streams ${name}-ID that the running release may write: give it formerly: '${name}', or, if nobody needs them, ${abandonPart(name)}`;
    return { harms: true, text };
  });
}

/** @param unused the aggregates and sagas that have no stream. Only such a one can be the former owner under a new name. */
function judgeStray({ declared, last }: Evidence, name: string, sample: SampledEvent[], unused: Owner[]): Orphan[] {
  const kind = sample.some(({ type }) => type.startsWith('tradewind.engine.saga-')) ? 'saga' : 'aggregate';
  if (kind === 'aggregate' && sample.every(isOfEngine)) return [];
  const isNew = (part: Owner) =>
    !findPart(last?.parts, kind, storedNameOf(part)) && !last?.abandoned?.includes(storedNameOf(part));
  const heir = unused.find(
    (part) => part.kind === kind && isNew(part) && sample.some((event) => suits(part, event, last !== undefined)),
  );
  const giveUp = `if nobody needs them, ${abandonPart(name)}`;
  if (heir) {
    const text = `the ${kind} ${heir.name} would not find the streams ${name}-ID, which seem to be its own: give it formerly: '${name}', or, ${giveUp}`;
    return [{ harms: true, text }];
  }
  const mayBeByHand = !findPart(last?.parts, kind, name) && declared.parts.some((part) => BY_HAND.includes(part.kind));
  const text = `no ${kind} reads the streams ${name}-ID: if it was renamed, give it formerly: '${name}'; ${giveUp}`;
  return mayBeByHand && kind === 'aggregate' ? [] : [{ harms: false, text }];
}

/**
 * Whether a part might have written an event: it has the same events or steps, or the same id.
 * @param isKnownAsNew whether a record shows that the part is new. Otherwise a shared id field says too little.
 */
function suits(part: Owner, event: SampledEvent, isKnownAsNew: boolean): boolean {
  if (isKnownAsNew && asRecord(fieldsOf(part, event))[idOf(part)] === unscopedId(event.partitionkey)) return true;
  if (part.kind === 'aggregate') return evolvedBy(part).includes(parseWireType(event.type).type);
  return (
    startOf(event)
      ?.plan.steps.flat()
      .some((step) => part.definition.steps.has(step)) === true
  );
}

/** Finds that the streams of a part are named by another field than its id. */
function judgeId({ last }: Evidence, part: Owner, sample: SampledEvent[]): Orphan[] {
  const id = idOf(part);
  const recorded = findPart(last?.parts, part.kind, storedNameOf(part))?.id;
  if (recorded === id) return [];
  const shown = sample
    .map((event) => ({ key: unscopedId(event.partitionkey), fields: fieldsOf(part, event) }))
    .filter(({ fields }) => fields && id in fields);
  const names = (field: string) => shown.length > 0 && shown.every(({ key, fields }) => fields?.[field] === key);
  if (names(id)) return [];
  const former = recorded ?? Object.keys(shown[0]?.fields ?? {}).find(names);
  if (former === undefined || !takesField(part, former)) return [];
  const text = `the ${part.kind} ${part.name} has id: '${id}', but its streams are named by ${former}: keep id: '${former}', or give the new ${part.kind} another name`;
  return [{ harms: true, text }];
}

function idOf(part: Owner): string {
  return part.kind === 'saga' ? part.definition.id : part.rules.id;
}

/** Returns the data of an aggregate's event, or the input of a saga: upcast if the part can, and otherwise as stored. */
function fieldsOf(part: Owner, event: SampledEvent): Record<string, unknown> | undefined {
  const message = part.kind === 'saga' ? startOf(event)?.input : event;
  if (message?.data === undefined) return undefined;
  const known = part.kind === 'saga' ? [part.definition.input] : Object.values(part.contract.events);
  try {
    return asRecord(new Decoder(known).decode(message).data);
  } catch {
    return asRecord(message.data);
  }
}
