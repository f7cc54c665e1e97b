import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { appendTogether } from '@tradewind/event-store/joint-append.ts';
import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { copyMessage } from '@tradewind/messages/copy-json.ts';
import type { Envelope, NewEvent } from '@tradewind/messages/envelope.ts';
import { Draft, type Step } from './draft.ts';

/** The aggregate or worker of a queue. Like a `Sender`, it gets a copy of a message, as it does from a queue or the log. */
export interface Receiver {
  /** Whether the receiver's step answers the command. A worker's step only records that its call begins. */
  answers: boolean;
  /** @returns undefined if the command must wait for its delivery */
  prepare(command: Envelope, draft: Draft): Promise<Step | undefined>;
}

/** The sagas of one kind. */
export interface Sender {
  concerns(event: Envelope): boolean;
  /** Whether an event may start one of these sagas in its own commit. */
  startsOn?(event: NewEvent): boolean;
  /** @returns undefined if the event must come from the log */
  prepare(event: Envelope, draft: Draft, as?: 'start'): Promise<Step | undefined>;
}

/** Is told of each commit that has more than one step. */
export interface CommitObserver {
  sending?(steps: readonly Step[]): void;
  ended?(outcome: 'committed' | 'refused'): void;
}

/** An event of a step that concerns a saga, and the copy that the saga gets. */
interface SagaEvent {
  sender: Sender;
  event: NewEvent;
  copy: Envelope;
}

/** What a receiver has made of a command. Without a step, the command goes to its queue. */
interface Passed {
  receiver: Receiver;
  step: Step | undefined;
  isInMemory: boolean;
}

/** A commit takes on no further command once it has this many steps. */
const MAX_STEPS = 32;
/**
 * The longest time for deciding the steps. If a shared commit fails after this long, a store is held up, so no commit is
 * shared for `PAUSE_MS`.
 */
const DECIDE_WITHIN_MS = 1_000;
const PAUSE_MS = 5_000;
/** After a conflict, the streams of a commit are written by themselves for this long. */
const CONTENDED_MS = 1_000;

/**
 * Lets the steps that follow from a commit, and need nothing from outside, take part in it: an event starts a saga, the saga's
 * command is answered by its aggregate, and the saga goes on. The services that use one instance must be in one database.
 * Sharing only saves time. If anything goes wrong with a further step, the first step is committed alone, and the others go
 * through the queue and the log.
 */
export class SharedCommits {
  /** With `service`, the queues are not in the database, so a commit cannot claim a worker's command. It hands it over in memory. */
  readonly scope: 'system' | 'service';
  readonly #clock: Clock;
  readonly #observer: CommitObserver;
  readonly #receivers = new Map<string, Receiver>();
  readonly #senders = new Map<string, Sender>();
  #contended = { until: -Infinity, streams: new Set<string>() };
  #pausedUntil = -Infinity;

  constructor(clock: Clock, observer: CommitObserver = {}, scope: SharedCommits['scope'] = 'system') {
    this.scope = scope;
    this.#observer = observer;
    this.#clock = clock;
  }

  addReceiver(queue: string, receiver: Receiver): Stoppable {
    this.#receivers.set(queue, receiver);
    return { stop: async () => void this.#receivers.delete(queue) };
  }

  /** @param name what the ids of the sender's commands have before their first colon */
  addSender(name: string, sender: Sender): Stoppable {
    this.#senders.set(name, sender);
    return { stop: async () => void this.#senders.delete(name) };
  }

  /**
   * Commits a step, with those that follow from it if possible.
   * @param draft has the turns that the caller holds
   * @throws as `EventStore.append` for the first step
   */
  async commit(first: Step, draft = new Draft()): Promise<void> {
    const mayShare = this.#clock.elapsed() >= this.#pausedUntil && this.#add(draft, first);
    if (!mayShare || !(await this.#share(draft))) await commitAlone(first);
  }

  async #share(draft: Draft): Promise<boolean> {
    const clock = this.#clock;
    const beganAt = clock.elapsed();
    let isCommitted = false;
    try {
      await new Promise<void>((resolve) => {
        const cancel = clock.after(DECIDE_WITHIN_MS, resolve);
        // A step that throws does so again when its message is delivered, and is reported then.
        const end = () => {
          cancel();
          resolve();
        };
        this.#follow(draft).then(end, end);
      });
      draft.stop();
      if (draft.steps.length < 2) return false;
      this.#observer.sending?.(draft.steps);
      isCommitted = await appendTogether(draft.toAppends());
      this.#observer.ended?.(isCommitted ? 'committed' : 'refused');
      if (isCommitted) for (const step of draft.steps) step.committed?.();
      return isCommitted;
    } finally {
      if (!isCommitted) this.#noteFailure(draft, clock.elapsed() - beganAt);
      draft.release();
    }
  }

  /** Follows each step in the order of the draft, which is that of the streams. The steps that this adds are followed too. */
  async #follow(draft: Draft): Promise<void> {
    let mayTake = true;
    for (const step of draft.steps) {
      const answers = mayTake ? this.#findAnswers(step) : [];
      if (answers.length > 0) mayTake = await this.#takeAnswers(answers, draft);
      if (step.effects.tasks?.length) await this.#passCommands(step, draft);
      for (const { sender, copy } of this.#findStarts(step)) {
        const start = await sender.prepare(copy, draft, 'start');
        if (start) this.#add(draft, start);
      }
    }
  }

  /** Only the first event of a stream starts a saga here, since a saga must see the events of a stream in their order. */
  #findStarts({ writes }: Step): SagaEvent[] {
    const starts: SagaEvent[] = [];
    for (const { stream, expected, events } of writes) {
      const event = events[0];
      if (expected !== 0 || !event) continue;
      for (const sender of this.#senders.values())
        if (sender.startsOn?.(event))
          starts.push({ sender, event, copy: copyMessage({ ...event, subject: stream, streamversion: 1 }) });
    }
    return starts;
  }

  #findAnswers({ writes }: Step): SagaEvent[] {
    const answers: SagaEvent[] = [];
    for (const { stream, events } of writes)
      for (const event of events) {
        const sender = this.#senderOf(event.causationid);
        if (!sender) continue;
        const copy = copyMessage({ ...event, subject: stream });
        if (sender.concerns(copy)) answers.push({ sender, event, copy });
      }
    return answers;
  }

  /** Lets sagas take their answers. @returns false if one is left to the log, and so all later ones are */
  async #takeAnswers(answers: SagaEvent[], draft: Draft): Promise<boolean> {
    for (const { sender, event, copy } of answers) {
      const step = await sender.prepare(copy, draft);
      if (!step || !this.#add(draft, step, event)) return false;
    }
    return true;
  }

  /** Passes a step's commands to their receivers. Once a command is left to its queue, so are the later ones of that queue. */
  async #passCommands(sending: Step, draft: Draft): Promise<void> {
    for (const task of sending.effects.tasks ?? []) {
      const receiver = this.#findReceiver(task, draft);
      if (!receiver) continue;
      // A command that is only in memory dies with its process. So its saga must be about to send it again.
      const isInMemory = this.scope === 'service' && !receiver.answers;
      const mayPass = !isInMemory || sending.resendsSoon?.(task.envelope.id);
      const step = mayPass ? await receiver.prepare(copyMessage(task.envelope), draft) : undefined;
      this.#notePassed(draft, task, { receiver, step, isInMemory });
    }
  }

  #findReceiver({ envelope, routingKey }: OutgoingTask, draft: Draft): Receiver | undefined {
    if (!this.#senderOf(envelope.id) || draft.steps.length >= MAX_STEPS || draft.queued.has(routingKey))
      return undefined;
    return this.#receivers.get(routingKey);
  }

  #notePassed(draft: Draft, task: OutgoingTask, { receiver, step, isInMemory }: Passed): void {
    if (!step || !this.#add(draft, step, receiver.answers ? task : undefined)) draft.queued.add(task.routingKey);
    else if (isInMemory) draft.handedOver.add(task);
  }

  #senderOf(commandId: string): Sender | undefined {
    const end = commandId.indexOf(':');
    return end < 0 ? undefined : this.#senders.get(commandId.slice(0, end));
  }

  #add(draft: Draft, step: Step, handled?: OutgoingTask | NewEvent): boolean {
    const { until, streams } = this.#contended;
    const isContended = this.#clock.elapsed() < until && step.writes.some(({ stream }) => streams.has(stream));
    const isAdded = !isContended && draft.add(step, handled);
    if (isAdded) return true;
    // The draft's turns have the state that this step would leave, so nothing more may be decided on them.
    draft.stop();
    step.abandoned?.();
    return false;
  }

  #noteFailure({ steps }: Draft, tookMs: number): void {
    const now = this.#clock.elapsed();
    if (tookMs >= DECIDE_WITHIN_MS) this.#pausedUntil = now + PAUSE_MS;
    if (steps.length < 2) return;
    if (now >= this.#contended.until) this.#contended = { until: now + CONTENDED_MS, streams: new Set() };
    for (const { writes, abandoned } of steps) {
      for (const { stream } of writes) this.#contended.streams.add(stream);
      abandoned?.();
    }
  }
}

/** Commits a step the quick way, if its service has one. A step with a transaction of the user's commits alone. */
export function commitStep(
  { sharedCommits }: { sharedCommits?: SharedCommits | undefined },
  step: Step,
): Promise<void> {
  return sharedCommits && !step.effects.transaction ? sharedCommits.commit(step) : commitAlone(step);
}

export async function commitAlone({ store, writes, effects, committed }: Step): Promise<void> {
  await store.append(writes, effects);
  committed?.();
}
