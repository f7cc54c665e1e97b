import type { System } from '@tradewind/core/systems/system.ts';
import { logErrors, type PartitionEnds } from '@tradewind/log/port.ts';
import { isCut } from '@tradewind/log/raise-notice.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Audit } from '../audit.ts';
import type { CheckResult } from '../check-result.ts';
import type { LedgerSources } from '../sources.ts';

/** The invariants that a check can judge, and the external services whose topics it reads for them. */
export interface Scope extends Pick<CheckResult, 'unchecked'> {
  audits: Audit[];
  partners: Contract[];
}

/** The ledger cannot see an external service's store, so it leaves out each invariant for which the topic is not enough. */
export async function findScope({ external = [] }: System, all: Audit[], { log }: LedgerSources): Promise<Scope> {
  if (external.length === 0) return { audits: all, partners: [] };
  const reasons = new Map<Audit, string>();
  for (const { service } of external) {
    const readers = all.filter((audit) => reads(audit, service));
    const ends = readers.length > 0 ? await log.ends(topicOf(service)).catch(ignoreUnknownTopic) : [];
    const cuts = await Promise.all(ends.map((each) => isCut(log, topicOf(service), each)));
    for (const audit of readers) {
      const obstacle = findObstacle(audit, service, ends, cuts.includes(true));
      if (obstacle) reasons.set(audit, obstacle);
    }
  }
  const audits = all.filter((audit) => !reasons.has(audit));
  const services = external.map(({ service }) => service);
  return {
    audits,
    partners: external.filter(({ service }) => audits.some((audit) => reads(audit, service))),
    unchecked: { services, invariants: reasons.size, reasons: [...new Set(reasons.values())] },
  };
}

function reads({ from }: Audit, name: string): boolean {
  return from.some(({ service }) => service === name);
}

function findObstacle(
  { levels = [], first }: Audit,
  service: string,
  ends: PartitionEnds[],
  hasCut: boolean,
): string | undefined {
  if (levels.length > 0 || first?.service === service) return `an audit needs the store of ${service}`;
  if (ends.every(({ next }) => next === 0)) return `${service} has published nothing`;
  return hasCut ? `the topic of ${service} no longer has its oldest events` : undefined;
}

function ignoreUnknownTopic(error: unknown): [] {
  if (logErrors.is(error, 'topic-unknown')) return [];
  throw error;
}
