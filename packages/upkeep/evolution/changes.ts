import { abandonPart } from '@tradewind/core/parts/stored-names.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import { judgeEdits } from './edits.ts';
import type { Finding } from './finding.ts';
import { judgeMarks } from './marks.ts';
import { labelOf, type Parties } from './parties.ts';
import { sagaOfInput, writtenVersionOf, type MessageRecord } from './record.ts';

/**
 * Judges the changes to one message.
 * @param everything all messages, which are searched for a new name if this message is gone.
 * @param isAbandoned whether the message's owner gives up what is stored of it.
 */
export function judgeChanges(
  parties: Parties,
  everything: Parties[],
  isAbandoned: (message: MessageRecord) => boolean,
): Finding[] {
  const { checked, before, after } = parties.owner;
  if (checked && !after) {
    if (!before || isAbandoned(before)) return judgeUnknown(parties);
    // A saga that is gone is judged as a part.
    return sagaOfInput(before) ? [] : [judgeRemoval(parties, before, everything)];
  }
  return [
    ...judgeOwnVersions(parties),
    ...judgeCopies(parties),
    ...judgeRoute(parties),
    ...judgeEdits(parties),
    ...judgeMarks(parties),
  ];
}

function judgeRemoval(parties: Parties, before: MessageRecord, everything: Parties[]): Finding {
  const common = { level: 'break' as const, message: labelOf(before), services: namesOf(parties) };
  const successors = everything.flatMap(({ owner }) => (owner.checked && !owner.before && owner.after) || []);
  const sameKind = successors.filter(({ kind }) => kind === before.kind);
  const renamed =
    sameKind.find(({ name, type }) => name === before.name || type === before.type) ??
    sameKind.find(
      ({ owner, versions }) => owner === before.owner && JSON.stringify(versions) === JSON.stringify(before.versions),
    );
  if (!renamed) {
    const stays =
      before.kind === 'event' ? 'Stores and the log keep it for good.' : 'A sender or a queue may still have one.';
    return {
      ...common,
      code: 'message-gone',
      detail: `The ${before.kind} is gone. ${stays}`,
      cure: `Keep it in the contract${before.kind === 'event' ? ', with retired: true if nothing publishes it' : ''}. If none is stored or sent any more, say so: ${abandonPart(before.name)}.`,
    };
  }
  return {
    ...common,
    code: 'message-renamed',
    detail: `The ${before.kind} ${before.type} is gone, and seems to be ${labelOf(renamed)} now, of the type ${renamed.type}.`,
    cure: cureOfRenaming(before, renamed),
  };
}

function cureOfRenaming(before: MessageRecord, renamed: MessageRecord): string {
  if (renamed.owner !== before.owner) return 'Keep the old message beside the new one.';
  const { owner, name, formerly = name, type } = before;
  const options = [
    ...(formerly === renamed.name ? [] : [`formerly: '${formerly}'`]),
    ...(type === `tradewind.${owner}.${kebabCase(formerly)}` ? [] : [`type: '${type}'`]),
  ];
  return `Keep its wire type: { ${['schema', ...options].join(', ')} }.`;
}

/** Reports a message that other services use, but that its owner's contract does not have. */
function judgeUnknown({ message, all }: Parties): Finding[] {
  const services = all.filter(({ after }) => after).map(({ service }) => service);
  if (services.length === 0) return [];
  const detail = `The ${message.kind} is used, but the contract of ${message.owner} does not have it.`;
  return [{ level: 'break', code: 'message-unknown', message: labelOf(message), detail, services }];
}

function judgeOwnVersions(parties: Parties): Finding[] {
  const { checked, before, after } = parties.owner;
  if (!checked || !after) return [];
  const message = labelOf(after);
  if (!before)
    return [{ level: 'safe', code: 'message-added', message, detail: `The ${after.kind} is new.`, services: [] }];
  const [had, has] = [before.versions.length, after.versions.length];
  if (has > had)
    return [
      {
        level: 'safe',
        code: 'version-added',
        message,
        version: has,
        detail: 'The version is new.',
        services: [],
      },
    ];
  // A version that was never written may go again.
  if (has >= writtenVersionOf(before)) return [];
  const detail = `The ${after.kind} had ${had} versions, and has ${has}. Versions are numbered by their place in the list.`;
  const cure = 'Keep every version that was deployed.';
  return [{ level: 'break', code: 'version-dropped', message, version: had, detail, services: namesOf(parties), cure }];
}

/** Checks that each reader knows every version that a service of another repository already writes. */
function judgeCopies({ all, owner }: Parties): Finding[] {
  const written = Math.max(
    0,
    ...all.map(({ checked, before }) => (!checked && before?.writes ? writtenVersionOf(before) : 0)),
  );
  return all.flatMap(({ service, checked, after }): Finding[] => {
    if (!checked || !after?.reads || after.versions.length >= written) return [];
    const detail = `The version is written, but ${service} knows only ${after.versions.length} of ${written}.`;
    const cure = `Take the newest contract of ${owner.service}.`;
    return [
      {
        level: 'break',
        code: 'version-unknown',
        message: labelOf(after),
        version: written,
        detail,
        services: [service],
        cure,
      },
    ];
  });
}

function judgeRoute(parties: Parties): Finding[] {
  const { before } = parties.owner;
  const moved = parties.all.find(({ checked, after }) => checked && after && after.route !== before?.route)?.after;
  if (!before || !moved) return [];
  const detail = `The command went to ${before.route}, and now goes to ${moved.route}.`;
  const cure = `Keep its exchange, and its name or formerly: '${before.formerly ?? before.name}'.`;
  return [
    { level: 'break', code: 'route-changed', message: labelOf(before), detail, services: namesOf(parties), cure },
  ];
}

function namesOf({ all }: Parties): string[] {
  return all.map(({ service }) => service);
}
