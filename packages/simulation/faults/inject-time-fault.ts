import { wakeReaders } from '@tradewind/log/group/member.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Fault } from '../plan/faults.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** Holds each record of a service's topic back from its readers, if it is published within the fault's time. */
export function injectTopicLag(fault: Extract<Fault, { kind: 'topic-lag' }>, simulation: Simulation): void {
  const { activeFaults, scheduler, wakeups } = simulation;
  const topic = topicOf(fault.service);
  let hasHit = false;
  const end = activeFaults.topicLags.begin(topic, (positions, release) => {
    if (!hasHit) activeFaults.countInjected(fault.kind);
    hasHit = true;
    const settle = activeFaults.linger();
    scheduler.after(fault.lagMs * 1_000, () => {
      release();
      settle();
      wakeReaders(wakeups, topic, positions);
    });
  });
  scheduler.after(fault.ms * 1_000, end);
}

/** Steps the clock of the databases. It keeps its new time until the run ends. */
export function injectDatabaseClockJump(
  { kind, byMs }: Extract<Fault, { kind: 'database-clock-jump' }>,
  { activeFaults }: Simulation,
): void {
  activeFaults.countInjected(kind);
  activeFaults.databaseSkewMs += byMs;
}
