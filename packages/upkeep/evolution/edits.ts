import { listOf, type Finding, type FindingCode } from './finding.ts';
import { labelOf, servicesThat, type Parties } from './parties.ts';
import type { MessageRecord } from './record.ts';
import type { Schema } from './schema/describe.ts';
import { findMisfits, type Misfit } from './schema/misfits.ts';

/** `backward`: new code reads what the deployed code wrote. `forward`: the deployed code reads what new code writes. */
type Direction = 'backward' | 'forward';

/** A message as it is declared now, paired with its deployed form. */
interface Pairing {
  before: MessageRecord;
  after: MessageRecord;
  /** The services that an incompatibility breaks, in each direction. An absent direction does not occur. */
  breaks: { [direction in Direction]?: string[] | undefined };
  /** Whether the contract itself is compared, and not a copy of it. A copy may leave out fields. */
  isOwn: boolean;
}

/** Judges each version of a message that is both deployed and declared, but not in the same form. */
export function judgeEdits(parties: Parties): Finding[] {
  return pairingsOf(parties).flatMap((pairing) =>
    pairing.before.versions.flatMap((before, index) => {
      const after = pairing.after.versions[index];
      if (!after || JSON.stringify(before) === JSON.stringify(after)) return [];
      return judgeVersion(parties, pairing, { before, after, version: index + 1 });
    }),
  );
}

function pairingsOf(parties: Parties): Pairing[] {
  const { owner, all, message } = parties;
  // A refused command harms its sender. An event that cannot be read harms its reader.
  const harmed = (writer: string, reader: string) => [message.kind === 'command' ? writer : reader];
  const ofCopies = all
    .filter((user) => user !== owner && user.checked !== owner.checked)
    .flatMap((user): Pairing[] => {
      const [old, now] = user.checked ? [owner, user] : [user, owner];
      const [before, after] = [old.before, now.after];
      if (!before || !after) return [];
      const backward = before.writes && after.reads ? harmed(old.service, now.service) : undefined;
      const forward = after.writes && before.reads ? harmed(now.service, old.service) : undefined;
      return [{ before, after, breaks: { backward, forward }, isOwn: false }];
    });
  if (!owner.checked || !owner.before || !owner.after) return ofCopies;
  const users = servicesThat(message.kind === 'command' ? 'writes' : 'reads', parties);
  const breaks = users.length > 0 ? users : [owner.service];
  const own = { before: owner.before, after: owner.after, breaks: { backward: breaks, forward: breaks }, isOwn: true };
  return [own, ...ofCopies];
}

function judgeVersion(
  parties: Parties,
  pairing: Pairing,
  { before, after, version }: { before: Schema; after: Schema; version: number },
): Finding[] {
  const place = { message: labelOf(pairing.after), version };
  const findings = (['backward', 'forward'] as const).flatMap((direction) => {
    const services = pairing.breaks[direction];
    if (!services) return [];
    const [writer, reader, read] =
      direction === 'backward' ? [before, after, pairing.after] : [after, before, pairing.before];
    const parses = read.kind === 'command' && version === read.versions.length;
    return findMisfits(writer, reader, { parses })
      .filter(({ kind }) => kind !== 'ignored' || (pairing.isOwn && direction === 'backward'))
      .map((misfit): Finding => {
        const [code, detail] = describe(misfit, direction);
        const level = misfit.kind === 'unknown' ? 'unknown' : 'break';
        const cure =
          pairing.isOwn || parties.owner.checked
            ? cureOf(parties)
            : `Take the contract of ${parties.owner.service} as it is deployed.`;
        return { level, code, ...place, ...(misfit.field && { field: misfit.field }), detail, services, cure };
      });
  });
  if (findings.length > 0 || !pairing.isOwn) return findings;
  const detail = 'The version was edited, but old and new code read what the other writes.';
  return [{ level: 'safe', code: 'version-edited', ...place, detail, services: [] }];
}

function describe(misfit: Misfit, direction: Direction): [FindingCode, string] {
  const subject = misfit.field ? `The field ${misfit.field}` : 'The message';
  if (misfit.kind === 'unknown')
    return ['schema-unjudged', `${subject} has changed, and the check cannot tell ${misfit.why}.`];
  if (misfit.kind === 'value')
    return direction === 'backward'
      ? ['type-narrowed', `${subject} no longer allows ${misfit.allows}.`]
      : ['type-widened', `${subject} now allows ${misfit.allows}.`];
  const [code, change] = FIELD_CHANGES[direction][misfit.kind];
  return [code, `${subject} ${change}.`];
}

const GONE: [FindingCode, string] = ['field-gone', 'is gone'];
const FIELD_CHANGES: Record<
  Direction,
  Record<'missing' | 'optional' | 'refused' | 'ignored', [FindingCode, string]>
> = {
  backward: {
    missing: ['field-required', 'is new, and messages that were written before lack it'],
    optional: ['field-required', 'is now required'],
    refused: GONE,
    ignored: GONE,
  },
  forward: {
    missing: GONE,
    optional: ['field-optional', 'is no longer required'],
    refused: ['field-refused', 'is new, and the strict object of the deployed code refuses it'],
    ignored: GONE,
  },
};

function cureOf(parties: Parties): string {
  const { owner, message } = parties;
  const writers = servicesThat('writes', parties);
  const readers = servicesThat('reads', parties);
  const [first, then] = [
    readers.filter((each) => !writers.includes(each)),
    writers.filter((each) => !readers.includes(each)),
  ];
  const [early, late] = message.kind === 'event' ? [first, [owner.service]] : [readers, then];
  const cure = 'Undo the edit, and make the change in a new version with an upcaster.';
  return early.length > 0 && late.length > 0 ? `${cure} Then deploy ${listOf(early)} before ${listOf(late)}.` : cure;
}
