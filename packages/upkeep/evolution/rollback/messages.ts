import { replyStepsOf } from '@tradewind/core/sagas/reply-step.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { aggregatesOf, evolvedBy, findPart, sagasOf } from '../part-record.ts';
import { labelOf } from '../parties.ts';
import { keyOf, sagaOfInput, writtenVersionOf, type MessageRecord, type ServiceRecord } from '../record.ts';
import type { RollbackChange } from './change.ts';

/** A service as it is declared now, with its record of today and that of the deployed release. */
export interface Release {
  declared: DeclaredService;
  before: ServiceRecord;
  after: ServiceRecord;
}

type Verdict = Omit<RollbackChange, 'subject'>;

/**
 * Judges a rollback of the messages that a service owns.
 * @param everything the records of all services, which tell what command an event answers.
 */
export function judgeMessages(release: Release, everything: ServiceRecord[]): RollbackChange[] {
  const { before, after } = release;
  return after.messages
    .filter(({ owner }) => owner === after.service)
    .flatMap((now) => {
      const then = before.messages.find((each) => keyOf(each) === keyOf(now));
      const verdict = then ? judgeKept(release, then, now) : judgeAdded(release, now, everything);
      return verdict ? [{ subject: labelOf(now), ...verdict }] : [];
    });
}

function judgeKept({ before, after }: Release, then: MessageRecord, now: MessageRecord): Verdict | undefined {
  const [written, known] = [writtenVersionOf(now), then.versions.length];
  if (written > known)
    return {
      detail: `Version ${written} is written, and the deployed release cannot read it.`,
      closed: closedBy(now),
      cure: `Release version ${known + 1} with { writeOld } first, and remove that option in the next release.`,
    };
  if (now.versions.length > known) return { detail: `Version ${now.versions.length} is read, but not written yet.` };
  if (written > writtenVersionOf(then))
    return { detail: `Version ${written} is written. The deployed release reads it, but those before it may not.` };
  if (isRetired(before, then) && !isRetired(after, now))
    return { detail: 'The event is no longer retired. The deployed release reads it, but those before it may not.' };
  const isEdited = JSON.stringify(then.versions) !== JSON.stringify(now.versions);
  return isEdited
    ? {
        detail:
          'The deployed release reads the edited message, but drops the values of new fields, also during the rollout.',
      }
    : undefined;
}

function closedBy(message: MessageRecord): string {
  if (sagaOfInput(message)) return 'from the first saga that starts with it';
  return message.kind === 'event' ? 'from the first such event' : 'while such a command is not done';
}

function judgeAdded(release: Release, now: MessageRecord, everything: ServiceRecord[]): Verdict | undefined {
  // A new saga is judged as a part.
  if (sagaOfInput(now)) return undefined;
  if (now.kind === 'command')
    return { detail: 'The command is new. Any that are queued at a rollback wait for the next rollout.' };
  if (isRetired(release.after, now)) return { detail: 'The event is new, and nothing publishes it yet.' };
  const streams = findLoadedStreams(release, now, everything);
  if (!streams) return { detail: 'The event is new, and the deployed release loads no stream that has it.' };
  return {
    detail: 'The event is new, and the deployed release cannot load a stream that has it.',
    closed: `from the first such event in a stream of ${streams}`,
    cure: 'Release the event with retired: true and its function in evolve first, and publish it in the next release.',
  };
}

/** Names the deployed parts whose streams may get a new event. A declaration shows that only by `evolve` and by answers. */
function findLoadedStreams({ declared, before }: Release, event: MessageRecord, everything: ServiceRecord[]): string {
  const aggregates = aggregatesOf(declared);
  const evolving = aggregates.filter((each) => evolvedBy(each).includes(event.type));
  const copies = everything.flatMap(({ messages }) => messages.filter((each) => keyOf(each) === keyOf(event)));
  const answered = copies.flatMap(({ answers = [] }) => answers);
  const deciding = aggregates.filter(({ commands }) =>
    commands.some(({ definition }) => answered.includes(definition.type)),
  );
  const announcing = sagasOf(declared).filter(
    ({ definition: it }) => it.started ?? it.confirmed ?? it.cancelled ?? replyStepsOf(it)[0],
  );
  const isShown = evolving.length + answered.length > 0;
  return (isShown ? [...new Set([...evolving, ...deciding])] : [...aggregates, ...announcing])
    .filter((part) => before.parts === undefined || findPart(before.parts, part.kind, storedNameOf(part)))
    .map(({ name }) => name)
    .join(' or ');
}

function isRetired({ release }: ServiceRecord, { type }: MessageRecord): boolean {
  return release?.retired.includes(type) === true;
}
