import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { aboutScoped, scopedId, tenantOf } from '@tradewind/messages/tenant.ts';
import { bindToNamedOwner } from '../../commands/owner.ts';
import { commandTask } from '../../commands/runtime/command-task.ts';
import { checkMadeData } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import { streamOf } from '../../parts/schedule-names.ts';
import type { ScheduleDefinition, Tick } from '../definition.ts';
import type { Running } from '../events.ts';

/** A schedule that runs, for the whole system or for one id. */
export interface RunningSchedule {
  definition: ScheduleDefinition;
  context: PartContext;
  id: string;
  running: Running;
}

/** The effect of one run. Doing it again changes nothing, since its ids derive from the run's. */
export interface PreparedRun {
  /** The command to store, for a schedule that sends one. */
  tasks: OutgoingTask[];
  /** Starts the saga, for a schedule that has one. */
  start?(): Promise<unknown>;
}

/** Calls the user's code for a run, and does nothing yet. A run by hand replaces no command of a tick, and none replaces it. */
export function prepareRun(
  { definition, context, id, running }: RunningSchedule,
  tick: Tick,
  by: 'tick' | 'hand',
): PreparedRun {
  const { name, each, target, data, missed } = definition;
  const { service } = context.contract;
  const about = aboutScoped(scopedId(tenantOf(id), tick.runId));
  const sources = each ? [each.startOn] : [];
  const cause = running.event && new Decoder<EventType>(sources).decode(structuredClone(running.event)).data;
  const made = data({ ...tick }, cause);
  const causationid = `schedule:${service}:${about.correlationid}`;
  if ('send' in target) {
    const address = { id: causationid, ...about, causationid };
    const series = missed === 'all' || by === 'hand' ? {} : { series: `${service}/${streamOf(name, id)}` };
    const command = checkMadeData(target.send, made, sources);
    const attributes = { ...series, ...bindToNamedOwner(target.reach, command) };
    return { tasks: [commandTask(context, target.send, command, { ...address, attributes })] };
  }
  const { input, id: field } = target.start.definition;
  if (asRecord(made)[field] !== tick.runId)
    throw new Error(`data of the schedule ${name} must give runId as ${field}, so that each tick has its own saga`);
  const checked = checkMadeData(input, made, sources);
  return {
    tasks: [],
    start: () => context.use(target.start).startParsed(checked, { cause: { causationid, ...about } }),
  };
}
