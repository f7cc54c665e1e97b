import { findKeptCommand } from '@tradewind/core/commands/runtime/backlog/kept-commands.ts';
import { isReaction, type Reaction } from '@tradewind/core/reactions/reaction.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { AuditContext, AuditRun, Finding, Handlers } from '../audit.ts';
import type { KeptTable, StateTable } from '../tables.ts';

interface Listed {
  reaction: Reaction;
  group: string;
  queue: string;
}

/** The command of a reaction for one event, of which the event, the answer, or both were read. */
interface Command {
  group: string;
  correlationid: string;
  /** The time of the event or answer that was read first, in epoch milliseconds. */
  at: number;
  hasEvent?: true;
  hasAnswer?: true;
}

/**
 * Finds the events whose reactions are still under way, so that invariants do not judge their ids yet. A command without
 * an answer is no breach: the reaction may be newer than the event, or may have left it out in an earlier release.
 */
export class Reactions implements AuditRun {
  /** The correlation ids that have a reaction under way. They are known after `findings`. */
  readonly unsettled: StateTable<'in-flight'>;
  readonly #context: AuditContext;
  readonly #all: Listed[];
  readonly #commands: KeptTable<Command> | undefined;
  /** The groups of the reactions that had work before the stores were read. */
  readonly #busy = new Set<string>();
  #unpublished = false;

  readonly on: Handlers = {
    unpublished: () => void (this.#unpublished = true),
    event: ({ service, envelope, event }) => {
      for (const { reaction, group } of this.#all) {
        if (envelope.causationid.startsWith(`${group}:`) && !findKeptCommand(envelope))
          this.#note(envelope.causationid, group, envelope, { hasAnswer: true });
        if (event && isTrigger(reaction, service, event, envelope))
          this.#note(`${group}:${envelope.id}`, group, envelope, { hasEvent: true });
      }
    },
  };

  constructor(context: AuditContext) {
    this.#context = context;
    this.#all = context.system.services.flatMap(({ name, parts }) =>
      parts.filter(isReaction).map((reaction) => {
        return { reaction, group: reaction.groupIn(name), queue: reaction.definition.commandIn(name).queue };
      }),
    );
    this.#commands = this.#all.length > 0 ? context.keep('reactions') : undefined;
    this.unsettled = context.table();
  }

  async beforeStores(): Promise<void> {
    if (this.#all.length === 0) return;
    const { log, tasks } = this.#context;
    for (const { group, reaction } of this.#all)
      if ((await totalLag(log, group, [topicOf(reaction.definition.event.service)])) > 0) this.#busy.add(group);
    for await (const { group, state } of this.#context.setAside()) if (state === 'parked') this.#busy.add(group);
    const waiting = (await tasks.depths()).filter(({ ready, unsettled, retrying }) => ready || unsettled || retrying);
    for (const { group, queue } of this.#all) if (waiting.some((each) => each.queue === queue)) this.#busy.add(group);
  }

  async findings(): Promise<Finding[]> {
    await this.#commands?.review(({ group, correlationid, at, hasEvent, hasAnswer }) => {
      const mayGoOn = this.#unpublished || this.#busy.has(group) || !this.#context.predatesCheck(at);
      const open = !(hasEvent && hasAnswer) && mayGoOn;
      if (open) this.unsettled.set(correlationid, 'in-flight');
      return { counts: {}, open };
    });
    return [];
  }

  #note(id: string, group: string, { correlationid, time }: Envelope, seen: Partial<Command>): void {
    this.#commands?.set(id, { group, correlationid, at: Date.parse(time), ...this.#commands.get(id), ...seen });
  }
}

function isTrigger({ definition }: Reaction, service: string, { type, data }: Named, { time }: Envelope): boolean {
  if (definition.event.service !== service || definition.event.type !== type) return false;
  try {
    return definition.toData(data, { time }) !== undefined;
  } catch {
    return true; // The reaction's consumer fails in the same way, and parks the record.
  }
}
