import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Finding } from './finding.ts';
import { labelOf, servicesThat, type Parties } from './parties.ts';
import type { MarkRecord, MessageRecord } from './record.ts';

/** Judges the personal marks of a message's deployed versions. A reader without a mark finds an encrypted object in that field. */
export function judgeMarks(parties: Parties): Finding[] {
  return [...judgeRemoved(parties), ...judgeAdded(parties)];
}

function judgeRemoved(parties: Parties): Finding[] {
  return parties.all.flatMap(({ checked, before, after }) =>
    (checked ? (before?.personal ?? []) : [])
      .filter((mark) => lacks(after, mark))
      .map((mark): Finding => ({
        ...placeOf(parties, mark),
        code: 'mark-removed',
        detail: `The field ${mark.field} is no longer personal data of ${mark.subject}, but its stored values stay sealed.`,
        services: servicesThat('reads', parties),
        cure: 'Keep the mark, and make the change in a new version.',
      })),
  );
}

/** A mark with a `setting` seals nothing yet, so it can go to one service after the other. */
function judgeAdded(parties: Parties): Finding[] {
  const sealing = parties.all.flatMap(({ checked, before, after }) =>
    (checked && after?.writes ? (after.personal ?? []) : []).filter(
      (mark) => !mark.setting && !before?.personal?.some((each) => isSame(each, mark) && !each.setting),
    ),
  );
  return sealing.flatMap((mark): Finding[] => {
    const services = parties.all.flatMap(({ service, before }) =>
      before?.reads && lacks(before, mark) ? service : [],
    );
    if (services.length === 0) return [];
    return [
      {
        ...placeOf(parties, mark),
        code: 'mark-added',
        detail: `The field ${mark.field} is now sealed, and the deployed code cannot open it.`,
        services,
        cure: "Give the mark a setting, such as setting: 'SEAL_NAMES', and switch that on once every reader has the mark.",
      },
    ];
  });
}

/** Whether a message has the field of a mark without that mark. A record that names no marks at all may have it. */
function lacks(message: MessageRecord | undefined, mark: MarkRecord): boolean {
  const schema = message?.versions[mark.version - 1];
  if (!schema || !message.personal || message.personal.some((each) => isSame(each, mark))) return false;
  const { properties } = asRecord(schema);
  return properties === undefined || Object.hasOwn(asRecord(properties), mark.field.split('.')[0] ?? '');
}

function isSame(one: MarkRecord, other: MarkRecord): boolean {
  return one.version === other.version && one.field === other.field && one.subject === other.subject;
}

function placeOf({ message }: Parties, { version, field }: MarkRecord) {
  return { level: 'break' as const, message: labelOf(message), version, field };
}
