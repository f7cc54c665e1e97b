import { abandonPart, storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder, parseWireType } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { kebabCase, pascalCase } from '@tradewind/messages/names.ts';
import { blank, personalFieldsOf, replacePersonal } from '@tradewind/messages/personal.ts';
import type { z } from 'zod';
import { aggregatesOf, sagasOf } from '../part-record.ts';
import { inputOf, sagaOfInput, type MessageRecord, type ServiceRecord } from '../record.ts';
import { describeLack, lackFinder } from '../schema/lack.ts';
import { findMisfits, type Misfit } from '../schema/misfits.ts';
import { isOfEngine, ownerOf, startOf, type Evidence, type Orphan, type SampledEvent } from './orphan.ts';

const NEW_VERSION = 'undo the edit, and make the change in a new version: versions(old).next(new, upcaster)';

/** Finds the stored events that the contract lacks, and the events and inputs that do not fit it. */
export function judgeEvents(evidence: Evidence): Orphan[] {
  const { declared, events, openSagas } = evidence;
  const byType = Map.groupBy(
    events.filter((event) => !isOfEngine(event)),
    ({ type }) => parseWireType(type).type,
  );
  const own = Object.values(declared.contract.events);
  const known = [...own, ...declared.needs.publishes].map(({ definition }) => definition.type);
  const unknown = new Set([
    ...byType.keys(),
    ...(evidence.isComplete ? [] : ownEventsIn(evidence.last).map(({ type }) => type)),
  ]);
  return [
    ...[...unknown]
      .filter((type) => !known.includes(type))
      .flatMap((type) => judgeUnknown(evidence, type, byType.get(type) ?? [])),
    ...own.flatMap((event) => judgeMessage(evidence, event, byType.get(event.definition.type) ?? [])),
    ...sagasOf(declared).flatMap((saga) => {
      const open = openSagas.filter((event) => ownerOf(event) === saga.storedAs);
      const inputs = open.flatMap((event) => (startOf(event) ? [{ ...event, ...startOf(event)?.input }] : []));
      return inputs.length > 0 || evidence.isRollout
        ? judgeMessage(evidence, inputOf(declared.name, saga), inputs)
        : [];
    }),
  ];
}

function ownEventsIn(record: ServiceRecord | undefined): MessageRecord[] {
  return (record?.messages ?? []).filter(
    (each) => each.owner === record?.service && each.kind === 'event' && !sagaOfInput(each),
  );
}

/** @param sample is empty for an event that the last declaration had, and that a large store may hold. */
function judgeUnknown(evidence: Evidence, type: string, sample: SampledEvent[]): Orphan[] {
  const { declared, last, hasRun } = evidence;
  const name = formerNameOf(type, last);
  const isAbandoned = (one: string | undefined) =>
    declared.abandoned?.some((each) => one && kebabCase(each) === kebabCase(one));
  const reader = findReader(evidence, sample);
  const option = type === `tradewind.${declared.name}.${kebabCase(name)}` ? `formerly: '${name}'` : `type: '${type}'`;
  const cure = `if it was renamed, give it { schema, ${option} }; otherwise keep it, with retired: true and its function in evolve`;
  if (reader)
    return [
      {
        harms: !hasRun,
        text: `the contract lacks the event ${type}, so ${reader} could not load the streams that have it: ${cure}`,
      },
    ];
  if (isAbandoned(name) || (sample.length > 0 && sample.every((event) => isAbandoned(ownerOf(event))))) return [];
  const text = `the contract lacks the event ${type}, which ${sample.length > 0 ? 'is' : 'may be'} stored: ${cure}, or, if nobody needs it, ${abandonPart(name)}`;
  return [{ harms: sample.length === 0 && !hasRun && wasEvolved(evidence, type), text }];
}

function formerNameOf(type: string, last: ServiceRecord | undefined): string {
  const recorded = ownEventsIn(last).find((each) => each.type === type);
  return recorded?.formerly ?? recorded?.name ?? pascalCase(type.slice(type.lastIndexOf('.') + 1));
}

/** Names a declared aggregate or saga that loads one of these events. */
function findReader({ declared }: Evidence, sample: SampledEvent[]): string | undefined {
  const names = new Set(sample.map((event) => ownerOf(event)));
  const reader = [...aggregatesOf(declared), ...sagasOf(declared)].find((part) => names.has(storedNameOf(part)));
  return reader && `the ${reader.kind} ${reader.name}`;
}

/** Whether an aggregate that is still declared evolved by this event in the last declaration. */
function wasEvolved({ declared, last }: Evidence, type: string): boolean {
  const names = aggregatesOf(declared).map(storedNameOf);
  return (last?.parts ?? []).some(
    (part) => part.kind === 'aggregate' && names.includes(part.name) && part.events.includes(type),
  );
}

function judgeMessage(evidence: Evidence, message: EventType, sample: SampledEvent[]): Orphan[] {
  const { versions } = message.definition;
  const versionOf = ({ type }: SampledEvent) => parseWireType(type).version;
  const later = sample.filter((event) => versionOf(event) > versions.length);
  const text = `${message.type} is stored in a later version than ${versions.length}, the last that is declared: keep every version that was deployed`;
  return [
    ...(later.length > 0 ? [{ harms: !evidence.hasRun && findReader(evidence, later) !== undefined, text }] : []),
    ...versions.flatMap((schema, at) =>
      judgeVersion(
        evidence,
        { message, schema, version: at + 1 },
        sample.filter((event) => versionOf(event) === at + 1),
      ),
    ),
  ];
}

interface Version {
  message: EventType;
  schema: z.ZodType;
  version: number;
}

/**
 * Stored data that does not fit does harm if this start brings the edit, or if it visibly breaks a state. After an older
 * edit the code may have learnt to cope.
 */
function judgeVersion(evidence: Evidence, of: Version, sample: SampledEvent[]): Orphan[] {
  const edits = evidence.hasRun ? [] : findEdits(evidence, of);
  const name = `${of.message.type} v${of.version}`;
  const subject = `stored values of ${name}`;
  const misfitting = findMisfitting(of, sample);
  const [first] = misfitting;
  if (first) {
    const isEdited = edits.some(isBreaking);
    const harms = isEdited || misfitting.slice(0, 20).some(({ event }) => breaksState(evidence, event));
    return [{ harms, text: `${subject} ${describeLack(first.lack)}: ${NEW_VERSION}` }];
  }
  if (sample.length === 0 && evidence.isComplete) return [];
  const unseen = sample.length === 0 && describeUnseen(evidence, name, edits);
  if (unseen) return [{ harms: true, text: `${unseen}: ${NEW_VERSION}` }];
  const dropped = edits.find(({ kind }) => kind === 'ignored');
  return dropped ? [judgeDropped(evidence, of, subject, dropped.field)] : [];
}

/** Says what would not fit of a message that is not in the sample, but may be stored, or be stored soon. */
function describeUnseen({ isRollout }: Evidence, name: string, edits: Misfit[]): string | undefined {
  const missing = edits.find(({ kind }) => kind === 'missing');
  if (missing) return `any stored values of ${name} lack the field ${missing.field}`;
  const unfit = isRollout ? edits.find(isBreaking) : undefined;
  return unfit && `the running release may store values of ${name} whose ${unfit.field} no longer fits`;
}

function isBreaking({ kind }: Misfit): boolean {
  return kind !== 'ignored' && kind !== 'unknown';
}

/** A field that goes while another comes was probably renamed, and its stored values would no longer count. */
function judgeDropped({ last, current, ...evidence }: Evidence, of: Version, subject: string, field: string): Orphan {
  const gone = `${subject} may have the field ${field}, which is gone`;
  const added =
    last && findEdits({ ...evidence, last: current, current: last }, of).find(({ kind }) => kind === 'ignored');
  if (!added) return { harms: false, text: `${gone}: if it was renamed, ${NEW_VERSION}` };
  const isPlain = of.message.definition.versions.length === 1 && /^[^.[]+$/.test(field + added.field);
  const byName = isPlain
    ? `if it was renamed, declare it as renamed(schema, { ${added.field}: '${field}' }); otherwise `
    : '';
  return { harms: true, text: `${gone}, while ${added.field} is new: ${byName}${NEW_VERSION}` };
}

/** Lists the ways in which what the last declaration wrote may not fit the current one. */
function findEdits({ last, current }: Evidence, { message, version }: Version): Misfit[] {
  const [before, after] = [last, current].map(
    (record) =>
      record?.messages.find(({ kind, type }) => kind === 'event' && type === message.definition.type)?.versions[
        version - 1
      ],
  );
  return before && after ? findMisfits(before, after, { parses: false }) : [];
}

function findMisfitting({ message, schema }: Version, sample: SampledEvent[]) {
  if (sample.length === 0) return [];
  const findLack = lackFinder(schema, 'output');
  const personal = personalFieldsOf(message.type, schema);
  return sample.flatMap((event) => {
    const lack = event.data === undefined ? undefined : findLack(replacePersonal(personal, event.data, blank));
    return lack ? [{ event, lack }] : [];
  });
}

/** Whether folding an event makes its aggregate's `evolve` throw, or leaves `NaN` or `undefined` where a value was. */
function breaksState({ declared, events }: Evidence, event: SampledEvent): boolean {
  const aggregate = aggregatesOf(declared).find((part) => storedNameOf(part) === ownerOf(event));
  const history = events.filter(({ stream, version }) => stream === event.stream && version <= event.version);
  // Sealed values are not opened for this, and `evolve` may need them.
  const isReadable = history.every(({ data }) => data !== undefined && !JSON.stringify(data).includes('"$sealed"'));
  if (!aggregate || history.length !== event.version || !isReadable) return false;
  const decoder = new Decoder(Object.values(declared.contract.events));
  const { initial, evolve } = foldOf(aggregate.rules);
  const step = (state: unknown, each: SampledEvent) => evolve(state, decoder.decode(structuredClone(each)));
  try {
    const before = history.slice(0, -1).reduce(step, initial);
    return hasLostValue(before, step(before, event));
  } catch {
    return true;
  }
}

function hasLostValue(before: unknown, after: unknown, depth = 8): boolean {
  if (after === undefined) return before !== undefined;
  if (typeof after !== 'object' || after === null) return Number.isNaN(after);
  return (
    depth > 0 && Object.entries(after).some(([name, value]) => hasLostValue(asRecord(before)[name], value, depth - 1))
  );
}
