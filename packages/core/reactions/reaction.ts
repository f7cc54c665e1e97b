import { nameOf, type CommandType, type Contract, type EventType } from '@tradewind/messages/contract.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { DeclaredReach } from '../commands/owner.ts';
import type { ReactionOutline } from '../parts/outline-types.ts';
import { PartAdded } from '../parts/part-added.ts';
import type { Needs, Part } from '../parts/part.ts';

export interface ReactionDefinition {
  name: string;
  event: EventType;
  from: 'now' | 'beginning';
  /** Whether the commands for the events of one stream keep their order. */
  order: 'stream' | 'any';
  /** Set if the declaration has no `from`: the refusal that is due if the reaction is new, and there are earlier events. */
  unsaid?: Error | undefined;
  /** For a reaction that sends a command: whose aggregate that may reach. */
  reach?: DeclaredReach;
  /** The worker that handles the command, if the reaction has its own. */
  worker?: Part;
  /** Returns the command that the reaction sends as a part of this service. */
  commandIn(service: string): CommandType;
  /** Makes the data of the command; undefined for an event that is left out. */
  toData(event: unknown, facts: { time: string }): unknown;
}

/**
 * Sends a command for each event of one type. The command's id derives from the event's, so its receiver takes it once
 * however often the event is read.
 */
export class Reaction<Emits extends string = string> implements Part<undefined, Emits> {
  readonly kind = 'reaction';
  readonly name: string;
  readonly uses: readonly Part[];
  readonly definition: ReactionDefinition;
  declare readonly provides?: undefined;
  declare readonly emits?: Emits;

  constructor(definition: ReactionDefinition) {
    this.name = definition.name;
    this.uses = definition.worker ? [definition.worker] : [];
    this.definition = definition;
  }

  /** Returns the reaction's consumer group, which also begins the ids of its commands. */
  groupIn(service: string): string {
    return `${service}.on.${this.name}`;
  }

  needs({ service }: Contract): Needs {
    const { event, commandIn } = this.definition;
    const groups = [{ name: this.groupIn(service), parks: true, topics: [topicOf(event.service)] }];
    return { store: true, groups, reads: [event], sends: [commandIn(service)], publishes: [PartAdded] };
  }

  outline({ service }: Contract): ReactionOutline {
    const { name, event, worker, commandIn } = this.definition;
    const sends = worker ? {} : { sends: nameOf(commandIn(service)) };
    return { kind: 'reaction', service, name, on: nameOf(event), ...sends };
  }
}

export function isReaction(part: { kind: string }): part is Reaction {
  return part.kind === 'reaction';
}
