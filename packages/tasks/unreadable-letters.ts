import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import { parseWireType, unreadableTypeIn } from '@tradewind/messages/codec.ts';
import type { MessageDefinition } from '@tradewind/messages/define-message.ts';
import { describeUnknownField, findUnknownField } from '@tradewind/messages/unknown-field.ts';
import type { DeadLetter, Tasks } from './port.ts';
import { outlineOf } from './sift.ts';

/** Older processes run beside a new one mostly just after its start, so the polls get rarer while they find nothing. */
const PAUSE = { leastMs: 1_000, mostMs: 10_000, ofQuietTime: 0.2 };
/** A queue whose number of dead letters stays the same is listed again after this long. */
const LIST_AGAIN_MS = 300_000;
const MAX_LISTED = 10_000;
/** A command may go to an older process several times. One that never gets through must not circle for ever. */
const MAX_REDRIVES = 50;

interface Options extends Pick<ServiceRuntime, 'clock' | 'logger'> {
  tasks: Pick<Tasks, 'countDeadLetters' | 'deadLetters' | 'redrive'>;
  queues: readonly string[];
  /** The commands and events that this process can read. */
  known: readonly MessageDefinition[];
  /** Whether a command's sender has given it up, so that only an operator may still run it. */
  isGivenUp(commandId: string): Promise<boolean>;
}

/** What was found when a queue's dead letters were last listed. */
interface Listing {
  at: number;
  /** The number of dead letters; undefined if the next run must list them again, even if that number is the same. */
  dead: number | undefined;
  /** How often this process has redriven each command, by its id. */
  redrives: Map<string, number>;
}

/**
 * Redrives the dead letters of other processes that could not read a message which this process can read: the command, or an
 * event of its aggregate. No code of the user has acted on such a command.
 */
export function startRedrivingUnreadable({ tasks, queues, known, isGivenUp, clock, logger }: Options): Stoppable {
  const listings = new Map<string, Listing>();
  let foundAt = clock.elapsed();

  const isReadableHere = ({ reason, envelope }: DeadLetter) => {
    const unread = unreadableTypeIn(reason) ?? '';
    const { type, version } = parseWireType(unread);
    const definition = known.find((each) => each.type === type && version >= 1 && version <= each.version);
    if (!definition) return false;
    // A sealed value may look like unknown fields, so only the field that the other process has named counts.
    const field = unread === envelope.type ? findUnknownField(definition, envelope) : undefined;
    return field === undefined || !reason.endsWith(describeUnknownField(field));
  };

  async function sweep(queue: string, dead: number): Promise<void> {
    const [before, at] = [listings.get(queue), clock.elapsed()];
    if (before?.dead === dead && at - before.at < LIST_AGAIN_MS) return;
    let listed = 0;
    const letters = await tasks.deadLetters(queue, MAX_LISTED, (letter) => {
      listed += 1;
      return isReadableHere(letter) ? outlineOf(letter) : 'skip';
    });
    const readable: DeadLetter[] = [];
    for (const letter of letters) if (!(await isGivenUp(letter.envelope.id))) readable.push(letter);
    const redrives = new Map(readable.map(({ envelope: { id } }) => [id, (before?.redrives.get(id) ?? 0) + 1]));
    const ids = readable.filter(({ envelope }) => (redrives.get(envelope.id) ?? 0) <= MAX_REDRIVES).map(({ id }) => id);
    // On RabbitMQ, a listing lacks the dead letters that another process is listing at that moment.
    const isFinal = ids.length === 0 && listed >= Math.min(dead, MAX_LISTED);
    listings.set(queue, { at, dead: isFinal ? dead : undefined, redrives });
    if (ids.length === 0) return;
    foundAt = at;
    const count = await tasks.redrive(queue, ids);
    logger.info({ queue, count }, 'commands that another process could not read are back in their queue');
  }

  async function sweepAll(): Promise<void> {
    for (const [queue, dead] of await tasks.countDeadLetters(queues)) {
      if (dead > 0) await sweep(queue, dead);
      else if (listings.get(queue)?.dead !== undefined) listings.delete(queue);
    }
  }

  return startJob(clock, {
    kind: 'dead-letters',
    name: '',
    pausesFirst: true,
    everyMs: () => Math.min(Math.max((clock.elapsed() - foundAt) * PAUSE.ofQuietTime, PAUSE.leastMs), PAUSE.mostMs),
    run: sweepAll,
    onError: (err) => logger.info({ err }, 'the dead letters cannot be read at present'),
  });
}
