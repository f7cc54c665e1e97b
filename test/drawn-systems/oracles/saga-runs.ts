import type { Saga } from '../design/design.ts';
import { isScheduled, partNamed } from '../design/lookups.ts';
import type { Data } from '../design/visits.ts';
import type { Exchange } from '../play/exchanges.ts';
import type { Fact } from './facts.ts';
import { directOriginOf, originOf, type Observed } from './observed.ts';

/** A saga that must have been started. */
export interface Start {
  tenant: string | undefined;
  input: Data;
  /** The saga has begun no earlier than this. */
  earliest: number;
  /** Whether a request was sent when the cause of the start was known to have happened. */
  isBefore(request: Exchange): boolean;
}

/** An event that a saga waits for, or is cancelled by. */
export interface Signal {
  amount: number;
  /** It had been stored by this time. */
  storedBy: number;
  /** It is known to have come after the cause of the start, or it is kept if it comes before. */
  isOwed: boolean;
}

export function listStarts(observed: Observed, saga: Saga): Start[] {
  const { design, facts, exchanges } = observed;
  const { startOn } = saga;
  if (startOn) {
    const causes = facts.filter(
      ({ verb, part, data }) => verb === 'Did' && part === startOn.part && data.amount !== startOn.skips,
    );
    const byCase = Map.groupBy(causes, ({ tenant, data }) => `${tenant} ${data.caseId}`);
    return [...byCase.values()].map(([first]) => startBy(observed, first!, `${first!.data.path}>${saga.name}`));
  }
  if (isScheduled(design, saga))
    return facts
      .filter(({ verb, part }) => verb === 'Started' && part === saga.name)
      .map((fact) => startBy(observed, fact, fact.data.path.replace(/>[^>]*$/, '')));
  return exchanges
    .filter(({ action, reply }) => action.part === saga.name && action.does === 'do' && reply.status < 300)
    .map(({ request, data, sent, answered }) => ({
      tenant: request.tenant,
      input: data,
      earliest: sent.at,
      isBefore: (other) => answered.number < other.sent.number,
    }));
}

function startBy(observed: Observed, cause: Fact, path: string): Start {
  const direct = directOriginOf(observed, cause);
  return {
    tenant: cause.tenant,
    input: { ...cause.data, path },
    earliest: originOf(observed, cause.data)?.sent.at ?? -Infinity,
    isBefore: ({ sent }) => (direct && direct.answered.number < sent.number) || cause.at + observed.skewMs < sent.at,
  };
}

export function listSignals(observed: Observed, start: Start, entry: string, isEarlyKept?: boolean): Signal[] {
  const isKept = isEarlyKept ?? partNamed(observed.design, entry).kind === 'webhook';
  return observed.facts
    .filter(({ verb, part, tenant }) => verb === 'Did' && part === entry && tenant === start.tenant)
    .filter(({ data }) => data.caseId === start.input.caseId)
    .map((fact) => {
      const request = directOriginOf(observed, fact)!;
      return {
        amount: fact.data.amount,
        storedBy: Math.min(request.answered.at, fact.at + observed.skewMs),
        isOwed: isKept || start.isBefore(request),
      };
    });
}
