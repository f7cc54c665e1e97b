import { BY_HANDLER, canUndoFor, replacesHandler, type Handling } from '@tradewind/core/commands/handling.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Finding } from './finding.ts';
import { findPart, sagasOf } from './part-record.ts';
import type { Releases } from './parties.ts';
import type { MessageRecord, ServiceRecord } from './record.ts';

/** A command whose part a release changes. `from` is unknown if the deployed record is of 0.7.0 or earlier. */
export interface Move {
  command: MessageRecord;
  from: Handling | undefined;
  to: Handling;
}

/** What is known of those who send a command. */
interface Use {
  /** The commands that undo it, or that it undoes. */
  partners: string[];
  /** Whether a service sends it whose sagas are not among the checked ones, and so may undo it. */
  hasUnknownSender: boolean;
  isSent: boolean;
}

type Verdict = Pick<Finding, 'level' | 'detail' | 'cure'>;

const NEW_COMMANDS =
  'Leave it with its part, give the new part a new command, and retire the old step. If no saga that sends it is open during the rollout, record with --force.';

/** Lists the commands of a service that another part handles now. */
export function findMoves(before: ServiceRecord, after: ServiceRecord): Move[] {
  const isKept = ({ type }: MessageRecord) =>
    before.messages.some((each) => each.kind === 'command' && each.type === type && each.reads);
  return after.messages.flatMap((command): Move[] => {
    const [from, to] = [before.handling?.[command.type], after.handling?.[command.type]];
    if (command.kind !== 'command' || !to || !isKept(command)) return [];
    const hasMoved = before.handling ? from && from.part !== to.part : isNewAggregate(to, before, after);
    return hasMoved ? [{ command, from, to }] : [];
  });
}

/** Returns the stored name of the aggregate that handles a command; undefined for another kind of part. */
export function aggregateOf({ part }: Handling): string | undefined {
  return /^aggregate (.+)/.exec(part)?.[1];
}

/** A record without `handling` shows only the moves to an aggregate that it lacks. One that replaces another is judged as renamed. */
function isNewAggregate(to: Handling, { parts }: ServiceRecord, after: ServiceRecord): boolean {
  const name = aggregateOf(to);
  const areAllKept = parts?.every(({ kind, name: each }) => kind !== 'aggregate' || findPart(after.parts, kind, each));
  return name !== undefined && areAllKept === true && !findPart(parts, 'aggregate', name);
}

/** Judges whether each moved command still takes effect once, and whether the steps of open sagas can still be undone. */
export function judgeMoves(services: readonly DeclaredService[], releases: Releases): Finding[] {
  return releases.current.flatMap((after) => {
    const { service } = after;
    const before = releases.recorded.find((each) => each.service === service);
    if (!before) return [];
    const moves = findMoves(before, after).filter((move) => !isRenaming(move, after));
    const ofMoves = moves.flatMap((move): Finding[] => {
      const use = useOf(move.command, services, releases);
      const isLeftBehind = (type: string) =>
        after.handling?.[type] !== undefined &&
        !moves.some(({ command, from, to }) => command.type === type && isSame(from, move.from) && isSame(to, move.to));
      const verdict = judgeMove(move, use, use.partners.some(isLeftBehind));
      if (!verdict) return [];
      const message = `${service}.${move.command.name}`;
      return [{ ...verdict, code: 'command-moved', message, services: verdict.level === 'break' ? [service] : [] }];
    });
    return [...ofMoves, ...judgeEndedTakeovers(before, after)];
  });
}

/** Only the stored sagas could show whether the option `replaces` is still needed. */
function judgeEndedTakeovers(before: ServiceRecord, { service, messages, handling }: ServiceRecord): Finding[] {
  return messages.flatMap(({ kind, type, name }): Finding[] => {
    const [from, to] = [before.handling?.[type], handling?.[type]];
    if (kind !== 'command' || !from?.replaces || from.part !== to?.part || from.replaces === to.replaces) return [];
    const detail = `The ${to.part} no longer replaces the ${from.replaces}, so it would not undo the steps that the ${from.replaces} has done.`;
    const cure = 'If all sagas from before that move have ended, record with --force.';
    return [
      { level: 'unknown', code: 'command-moved', message: `${service}.${name}`, detail, cure, services: [service] },
    ];
  });
}

/** An aggregate that has only changed its name has a finding of its own. */
function isRenaming({ from, to }: Move, { parts, abandoned = [] }: ServiceRecord): boolean {
  const name = from && aggregateOf(to) && aggregateOf(from);
  return name !== undefined && !findPart(parts, 'aggregate', name) && !abandoned.includes(name);
}

function isSame(one: Handling | undefined, other: Handling | undefined): boolean {
  return one?.part === other?.part && one?.replaces === other?.replaces;
}

function useOf({ type }: MessageRecord, services: readonly DeclaredService[], { current, recorded }: Releases): Use {
  const pairs = services.flatMap(sagasOf).flatMap(({ definition: { steps } }) =>
    [...steps.values()].flatMap((undo) => {
      const step = steps.get(undo.undoes ?? '');
      return undo.kind === 'command' && step?.kind === 'command'
        ? [[step, undo].map(({ send }) => send.definition.type)]
        : [];
    }),
  );
  const senders = [...current, ...recorded].filter(({ messages }) =>
    messages.some((each) => each.kind === 'command' && each.type === type && each.writes),
  );
  return {
    partners: pairs.flatMap((pair) => (pair.includes(type) ? pair.filter((each) => each !== type) : [])),
    hasUnknownSender: senders.some(({ service }) => !services.some(({ name }) => name === service)),
    isSent: senders.length > 0,
  };
}

/** @param isSplit whether a command that undoes this one, or that it undoes, does not move with it. */
function judgeMove(move: Move, use: Use, isSplit: boolean): Verdict | undefined {
  const { from, to } = move;
  const told = `The command has moved ${from ? `from the ${from.part} ` : ''}to the ${to.part}.`;
  if (from ? canUndoFor(from, to) : replacesHandler(to)) {
    if (!isSplit) return { level: 'safe', detail: `${told} Each of them can undo the steps of the other.` };
    const detail = `${told} A step and its undo would not be in the same part, so the step could be undone twice or not at all.`;
    return { level: 'break', detail, cure: 'Move the step and its undo together.' };
  }
  const verdict = judgeRepeats(move, use) ?? judgeUndos(move, use);
  return verdict && { ...verdict, detail: `${told} ${verdict.detail}` };
}

/** A handler recognises a repeated command by its inbox, and a declared part by its receipt. */
function judgeRepeats({ from, to }: Move, { isSent }: Use): Verdict | undefined {
  const option = `If the handler commits its inbox, give the ${to.part} the option replaces: 'handler'.`;
  if (!from && isSent)
    return {
      level: 'break',
      detail: 'The record is too old to name its former part, whose steps could be repeated, or not be undone.',
      cure: `${option} If no handler had the command, run \`tradewind contracts record\` on the deployed code.`,
    };
  if (from?.part === BY_HANDLER.part)
    return {
      level: 'break',
      detail:
        'A handler leaves no receipts, so its commands could take effect again, and its steps would not be undone.',
      cure: option,
    };
  if (!from || to.part !== BY_HANDLER.part || (!isSent && aggregateOf(from))) return undefined;
  return {
    level: 'break',
    detail:
      'The handler finds no inbox row of what was done before, so it could repeat a command, and undoes no such step.',
    cure: NEW_COMMANDS,
  };
}

function judgeUndos({ from, to }: Move, { partners, hasUnknownSender, isSent }: Use): Verdict | undefined {
  if (!from) return undefined;
  // Only a queue leads to a worker, so one that no known service sends to has a sender elsewhere.
  const actsOutside = !aggregateOf(from);
  const harm = 'an undo would reach a part that never saw its step';
  if (partners.length > 0) return { level: 'break', detail: `In an open saga, ${harm}.`, cure: NEW_COMMANDS };
  if (hasUnknownSender || (actsOutside && !isSent))
    return { level: 'break', detail: `If a saga of another repository undoes it, ${harm}.`, cure: NEW_COMMANDS };
  if (!actsOutside && aggregateOf(to)) return undefined;
  return { level: 'note', detail: 'A command that one of them has begun, and not answered, waits for a person.' };
}
