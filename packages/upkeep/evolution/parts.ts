import { isDeepStrictEqual } from 'node:util';
import { abandonPart, storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Finding } from './finding.ts';
import {
  aggregatesOf,
  findIgnoredEvents,
  keepEvolving,
  findMovedEvents,
  findPart,
  sagasOf,
  takesField,
  type PartRecord,
} from './part-record.ts';
import { sagaOfInput, type ServiceRecord } from './record.ts';
import { findMisfits } from './schema/misfits.ts';

type Verdict = Pick<Finding, 'code' | 'detail' | 'cure'> & { level?: Finding['level'] };
type ViewRecord = PartRecord & { kind: 'view' };

const LOSSES: Record<PartRecord['kind'], string> = {
  aggregate: 'Its events stay in streams of that name, so every state would begin anew.',
  saga: 'Its streams and its place in the log have that name, so its sagas would be unknown and could start again.',
  view: 'Its rows and parked records have that name, and a new view gets only the events that the log still has.',
  port: 'Its database has that name.',
};

/**
 * Judges whether the parts of a service still find what the deployed ones have stored.
 * @param current the records of all checked services, as they are declared now.
 */
export function judgeParts(declared: DeclaredService, recorded: ServiceRecord[], current: ServiceRecord[]): Finding[] {
  const { name: service } = declared;
  const record = recorded.find((each) => each.service === service);
  if (!record) return [];
  const { parts: after = [], sources = [] } = { ...current.find((each) => each.service === service) };
  const before = record.parts ?? presumeParts(record, after);
  const added = after.filter(({ kind, name }) => !findPart(before, kind, name));
  const about = (name: string, { level = 'break', ...verdict }: Verdict): Finding => ({
    level,
    message: `${service}.${name}`,
    services: level === 'safe' ? [] : [service],
    ...verdict,
  });
  const judge = (part: PartRecord): Verdict[] => {
    const now = findPart(after, part.kind, part.name);
    if (now) return judgeEdit(declared, part, now);
    return isKeptElsewhere(part, current) ? [] : [judgeRemoval(declared, part, added)];
  };
  return [
    ...before.flatMap((part) => judge(part).map((verdict) => about(part.name, verdict))),
    ...findMovedEvents(before, after).map(({ type, from, to }) =>
      about(from, {
        code: 'event-moved',
        detail: `The aggregate ${to} evolves by ${type} now, but the stored events of that type are in the streams of ${from}.`,
        cure: `Leave the event and its commands with ${from}.`,
      }),
    ),
    ...findIgnoredEvents(before, declared).map(({ aggregate, event }) =>
      about(storedNameOf(aggregate), {
        code: 'event-ignored',
        detail: `The aggregate no longer evolves by ${event.type}, so its states would ignore the stored events of that type.`,
        cure: `For ${event.type}, ${keepEvolving(event)}.`,
      }),
    ),
    ...judgeSources(declared, record, sources).map(({ name, ...verdict }) => about(name, verdict)),
    ...noteUnrecorded(record, after),
  ];
}

/** A source may go. It is a break only if another comes in its place. */
function judgeSources(
  { abandoned = [] }: DeclaredService,
  { sources: before = [] }: ServiceRecord,
  after: string[],
): (Verdict & { name: string })[] {
  const heir = after.find((name) => !before.includes(name));
  return before
    .filter((name) => heir && !after.includes(name) && !abandoned.includes(name))
    .map((name) => ({
      name,
      code: 'part-renamed',
      detail: `The source is gone, and seems to be ${heir} now. Its receipts have its name, so each record would have its effect again.`,
      cure: `Give ${heir} the option formerly: '${name}'. If it reads other records, say so: ${abandonPart(name)}.`,
    }));
}

/** A record of 0.3.0 shows its sagas by their inputs, and no other part. */
function presumeParts({ messages }: ServiceRecord, after: PartRecord[]): PartRecord[] {
  const names = messages.flatMap((each) => sagaOfInput(each) ?? []);
  return names.map((name) => findPart(after, 'saga', name) ?? { kind: 'saga', name, id: '' });
}

function noteUnrecorded({ service, parts }: ServiceRecord, after: PartRecord[]): Finding[] {
  if (parts || after.length === 0) return [];
  const detail =
    'The record is of 0.3.0 and lists no parts, so a renamed aggregate, view or port would go unseen here.';
  const cure = 'Run `tradewind contracts record` on the code that is deployed.';
  return [{ level: 'note', code: 'parts-unrecorded', message: service, detail, services: [], cure }];
}

/** Whether a port that is gone leaves no database behind: it had none of its own, or another service has it now. */
function isKeptElsewhere(part: PartRecord, current: ServiceRecord[]): boolean {
  if (part.kind !== 'port') return false;
  return (
    part.database === 'service' || current.some(({ parts }) => findPart(parts, 'port', part.name)?.database === 'own')
  );
}

function judgeRemoval(declared: DeclaredService, part: PartRecord, added: PartRecord[]): Verdict {
  const { kind, name } = part;
  if (declared.abandoned?.includes(name))
    return { level: 'safe', code: 'abandoned', detail: `The ${kind} is gone, and its data is given up.` };
  const sameKind = added.filter((each) => each.kind === kind);
  const isAlike = (each: PartRecord) => isDeepStrictEqual({ ...each, name }, part);
  const heir = sameKind.find(isAlike) ?? sameKind[0];
  const giveUp = `If nobody needs the data, say so: ${abandonPart(name)}.`;
  return heir
    ? {
        code: 'part-renamed',
        detail: `The ${kind} is gone, and seems to be ${heir.name} now. ${LOSSES[kind]}`,
        cure: `Give ${heir.name} the option formerly: '${name}'. ${giveUp}`,
      }
    : {
        code: 'part-gone',
        detail: `The ${kind} is gone, and nothing would read its data.`,
        cure: `Keep it. ${giveUp}`,
      };
}

function judgeEdit(declared: DeclaredService, before: PartRecord, after: PartRecord): Verdict[] {
  if (before.kind === 'view' && after.kind === 'view') return judgeView(before, after);
  if (before.kind === 'port' && after.kind === 'port' && before.database !== after.database) {
    const detail = `The tables of the port stay behind in the database that it had.`;
    return [{ code: 'part-gone', detail, cure: `Keep database: '${before.database}'.` }];
  }
  return 'id' in before && 'id' in after && before.id !== after.id ? judgeId(declared, before, after.id) : [];
}

/** A field that a new version has renamed still has the same values. A choice of another field does not. */
function judgeId(declared: DeclaredService, { kind, name, id }: PartRecord & { id: string }, now: string): Verdict[] {
  const part = [...aggregatesOf(declared), ...sagasOf(declared)].find((each) => storedNameOf(each) === name);
  if (!part || !takesField(part, id)) return [];
  const detail = `The id of the ${kind} was ${id}, and is ${now}. Its streams are named by the values of ${id}.`;
  return [{ code: 'id-changed', detail, cure: `Keep id: '${id}'. With another id, it needs another name.` }];
}

function judgeView(before: ViewRecord, after: ViewRecord): Verdict[] {
  if (before.version !== after.version) return [];
  const misfit = findMisfits(before.row, after.row, { parses: true }).find(({ kind }) => kind !== 'ignored');
  const [change] = [
    ...(before.key === after.key ? [] : ['its key']),
    ...(before.by.join() === after.by.join() ? [] : ['its option by']),
    ...(String(before.indexes) === String(after.indexes) ? [] : ['its sort, search or totals']),
    ...(misfit ? [misfit.field ? `the field ${misfit.field} of its row` : 'its row'] : []),
  ];
  if (!change) return [];
  const detail = `The view has changed ${change}, but keeps the rows of version ${before.version}.`;
  return [{ code: 'view-edited', detail, cure: `Give it version: ${before.version + 1}, which builds its rows anew.` }];
}
