import { nameOf, type Contract, type EventType } from '@tradewind/messages/contract.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import type { ScheduleOutline } from '../parts/outline-types.ts';
import { PartAdded } from '../parts/part-added.ts';
import type { Needs, Part } from '../parts/part.ts';
import { sagaHost } from '../sagas/host.ts';
import type { ScheduleDefinition } from './definition.ts';
import { scheduleEvents } from './events.ts';
import { describeRule, doubtsOf } from './ticks.ts';

/** The declared part of a schedule. */
export class Schedule<Emits extends string = string> implements Part<undefined, Emits> {
  readonly kind = 'schedule';
  readonly name: string;
  readonly uses: readonly Part[];
  readonly definition: ScheduleDefinition;
  declare readonly provides?: undefined;
  declare readonly emits?: Emits;

  constructor(definition: ScheduleDefinition) {
    this.name = definition.name;
    this.uses = 'start' in definition.target ? [sagaHost, definition.target.start] : [sagaHost];
    this.definition = definition;
  }

  needs({ service }: Contract): Needs {
    const { target, each } = this.definition;
    const triggers = triggersOf(this.definition);
    return {
      store: true,
      publishes: [...Object.values(scheduleEvents.events), ...(each ? [PartAdded] : [])],
      sends: 'send' in target ? [target.send] : [],
      reads: triggers,
      groups: each ? [{ name: groupIn(this.definition, service), parks: true, topics: topicsOfEvents(triggers) }] : [],
    };
  }

  warnings(): string[] {
    return doubtsOf(`the schedule ${this.name}`, this.definition.rule);
  }

  outline({ service }: Contract): ScheduleOutline {
    const { name, rule, missed, target, each, retired } = this.definition;
    return {
      kind: 'schedule',
      service,
      name,
      when: describeRule(rule),
      zone: rule.zone,
      missed,
      ...(retired && { retired }),
      ...('send' in target ? { sends: nameOf(target.send) } : { starts: target.start.name }),
      ...(each && { each: { key: each.key, startsOn: nameOf(each.startOn), endsOn: each.endOn.map(nameOf) } }),
    };
  }
}

export function isSchedule(part: { kind: string }): part is Schedule {
  return part.kind === 'schedule';
}

export function triggersOf({ each }: ScheduleDefinition): EventType[] {
  return each ? [each.startOn, ...each.endOn] : [];
}

export function groupIn({ name }: ScheduleDefinition, service: string): string {
  return `${service}.schedule.${name}`;
}
