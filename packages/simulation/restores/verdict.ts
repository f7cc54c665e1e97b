import { engine } from '@tradewind/core/sagas/domain/events.ts';
import { INBOX_RETENTION_MS } from '@tradewind/event-store/pruning.ts';
import { decodeMessage } from '@tradewind/log/message.ts';
import type { DataOf } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Loss } from '@tradewind/upkeep/recovery/report.ts';
import type { Breach } from '../checks/breach.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { isAbout, mentions } from './mentions.ts';

/** The kinds of loss that a recovery leaves for a person to settle. Their subjects may break an invariant. */
const LEFT_TO_A_PERSON: Loss['kind'][] = ['not-undone', 'effect', 'outside'];

/**
 * Checks that only unpublished events are lost, that the recovery has reported each such loss, and that no retried
 * request took effect twice.
 */
export function* checkLosses(simulation: Simulation): Iterable<Breach> {
  const { durable, restores, system } = simulation;
  const stored = new Set(
    system.services.flatMap(({ name }) => durable.of(name).store.events.map(({ event }) => event.id)),
  );
  for (const { service, event, wasPublished } of restores.removed) {
    const { id, subject, streamversion, type } = event;
    const what = `version ${streamversion} (${type})`;
    if (wasPublished && !stored.has(id))
      yield { invariant: 'published-events-come-back', subject, detail: `${what} is not in the store of ${service}` };
    if (!wasPublished && !isNamed(simulation, service, event))
      yield {
        invariant: 'losses-are-named',
        subject,
        detail: `${what} of ${event.time} is lost, and the recovery did not say so`,
      };
  }
  yield* checkDuplicates(simulation, stored);
  yield* checkPartitions(simulation);
}

/** Checks that all records of a key are in one partition, since only that keeps them in order. */
function* checkPartitions({ durable, system }: Simulation): Iterable<Breach> {
  for (const topic of system.services.map(({ name }) => topicOf(name))) {
    const keys = (durable.log.topics.get(topic)?.partitions ?? []).flatMap(({ records }) => [
      ...new Set(records.map(({ line }) => decodeMessage(line).key)),
    ]);
    for (const [subject, { length }] of Map.groupBy(keys, (key) => key))
      if (length > 1)
        yield { invariant: 'a-key-has-one-partition', subject, detail: `it is in ${length} partitions of ${topic}` };
  }
}

/**
 * Checks that no message or request can take effect twice after a recovery. A run rarely delivers a message again, so
 * this checks directly that the inbox rows which would stop a duplicate exist.
 */
function* checkDuplicates({ durable, restores, clock }: Simulation, stored: Set<string>): Iterable<Breach> {
  // A saga that waits for weeks outlasts the inbox rows of its first steps. The margin is for clocks that have jumped.
  const isKept = (id: string) =>
    stored.has(id) && clock.now() - (restores.committedAt.get(id) ?? 0) < INBOX_RETENTION_MS / 2;
  for (const { service, message, eventIds } of restores.handlingCommits)
    if (eventIds.every(isKept) && !durable.of(service).store.inbox.has(message))
      yield {
        invariant: 'handled-stays-handled',
        subject: message,
        detail: `${service} has its events, and would handle it again`,
      };
  const lasting = restores.keyedCommits.filter(({ eventIds }) => eventIds.some((id) => stored.has(id)));
  for (const [key, commits] of Map.groupBy(lasting, ({ service, scope, key }) => `${key} of ${scope} at ${service}`))
    if (commits.length > 1)
      yield {
        invariant: 'a-retry-acts-once',
        subject: key,
        detail: `the request had its effect ${commits.length} times`,
      };
}

/**
 * Whether a breach is excused by events that are lost for good. A response to a client about such events may be untrue,
 * and so may a view's while the log is lost.
 * Any other invariant must hold, unless the recovery has reported the breach's subject for a person to settle.
 */
function isExcused(simulation: Simulation, { subject, detail, ofAnswer }: Breach): boolean {
  const { restores } = simulation;
  const text = `${subject} ${detail}`;
  if (ofAnswer) return restores.concernsVanished(text) || restores.readersOfLostLog.has(subject);
  const left = restores.reports.flatMap(({ losses }) => losses).filter(({ kind }) => LEFT_TO_A_PERSON.includes(kind));
  return restores.vanished.some(
    ({ event: { correlationid: id } }) =>
      left.some((loss) => mentions(loss.subject, id)) &&
      withAncestors(simulation, id).some((each) => isAbout({ subject, detail }, each)),
  );
}

/**
 * Leaves out the excused breaches. A breach of a whole service that has lost events, such as a sum over its keys, is excused
 * if keys break the same invariant, and all of them are excused. So is that of a service which keeps a step of a lost saga that
 * was left to a person.
 */
export function withoutExcused(simulation: Simulation, breaches: Breach[]): Breach[] {
  const left = breaches.filter((breach) => !isExcused(simulation, breach));
  const isOfService = ({ subject }: Breach) => simulation.restores.vanished.some(({ service }) => service === subject);
  const hasKeys = (among: Breach[], { invariant }: Breach) =>
    among.some((each) => each.invariant === invariant && !isOfService(each));
  return left
    .filter((breach) => !(isOfService(breach) && hasKeys(breaches, breach) && !hasKeys(left, breach)))
    .filter(({ subject }) => !keepsLostStep(simulation, subject));
}

function keepsLostStep({ system, durable, restores }: Simulation, service: string): boolean {
  if (!system.services.some(({ name }) => name === service)) return false;
  const ids = new Set(durable.of(service).store.events.map(({ event }) => event.correlationid));
  const left = restores.reports.flatMap(({ losses }) => losses).filter(({ kind }) => kind === 'not-undone');
  return restores.vanished.some(
    ({ event: { correlationid: id } }) => ids.has(id) && left.some(({ subject }) => mentions(subject, id)),
  );
}

/** Returns the id of a saga with those of its parent and further ancestors, whose invariants its steps are part of. */
function withAncestors({ system, durable, restores }: Simulation, id: string): string[] {
  const events = [...system.services.flatMap(({ name }) => durable.of(name).store.events), ...restores.vanished];
  const ids = new Set([id]);
  for (const each of ids)
    for (const { event } of events) {
      const isStart = event.correlationid === each && event.type.startsWith(engine.SagaStarted.definition.type);
      const { parent } = isStart ? (event.data as DataOf<typeof engine.SagaStarted>) : {};
      if (parent) ids.add(parent.id);
    }
  return [...ids];
}

/**
 * Whether a recovery's report covers a lost event: it names the event's saga or stream, or a period of possible losses
 * that includes the event's commit.
 */
function isNamed({ restores, plan }: Simulation, service: string, { id, time, correlationid }: Envelope): boolean {
  if (plan.faults.some(({ kind }) => kind === 'clock-jump')) return true; // Times from a wrong clock cannot be compared.
  const committed = new Date(restores.committedAt.get(id) ?? time).toISOString();
  return restores.reports.some(({ databases, replaced, losses }) => {
    const { completeUntil = '' } = databases.find((each) => each.service === service) ?? {};
    const wasReplacedSince = replaced.some((each) => each.service === service && each.at >= time);
    return (
      committed >= completeUntil || wasReplacedSince || losses.some(({ subject }) => mentions(subject, correlationid))
    );
  });
}
