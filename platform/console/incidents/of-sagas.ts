import { describeAwaited, isAlarming, isDelayed } from '@tradewind/core/sagas/inspection/describe-delays.ts';
import { findCertainHolder, findLikelyHolder } from './holder.ts';
import type { Incident } from './incident.ts';
import type { Observation, SagasInNeed, WaitingSagas } from './observation.ts';
import { ageOf, counted } from './words.ts';

const BLAMED_FROM_MS = 2_000;

type TimedOut = NonNullable<Observation['timedOut']>[number];

/**
 * Adds to each cause the sagas that it holds up. Sagas whose trouble none of the causes explains become incidents of their own.
 */
export function addSagas(causes: Incident[], observed: Observation, now: number): Incident[] {
  const { waiting = [], needOperator = [], timedOut = [] } = observed;
  const waits = waiting.map((wait) => ({ wait, ...findHolder(wait, causes, now) }));
  const explained = waits.filter(({ holder }) => holder);
  const holderAt = ({ saga, step }: TimedOut) =>
    explained.find(({ wait }) => wait.saga === saga && wait.step === step)?.holder;
  const inNeed = needOperator.flatMap((need) => {
    const held = explained.filter(({ wait }) => wait.saga === need.saga).reduce((sum, { wait }) => sum + wait.sagas, 0);
    const count = Math.max(need.failed, need.count - held);
    return count > 0 ? { ...need, count } : [];
  });
  const isInNeed = ({ saga }: WaitingSagas) => inNeed.some((need) => need.saga === saga && need.count > need.failed);
  const withSagas = causes.map((cause) => {
    const held = explained
      .filter(({ holder }) => holder === cause)
      .map(({ wait, isCertain }) => toHeldUp(wait, isCertain));
    return { ...cause, holdsUp: [...held, ...cause.holdsUp] };
  });
  const unexplained = waits.flatMap(({ wait, holder }) =>
    !holder && isDelayed(wait, now) && !isInNeed(wait) ? wait : [],
  );
  return [
    ...withSagas,
    ...inNeed.map(ofNeed),
    ...unexplained.map((wait) => ofDelay(wait, now)),
    ...timedOut.filter((each) => isAlarming(each, now) && !holderAt(each)).map((each) => ofTimeout(each, now)),
  ];
}

/** Sagas pass each step all the time, so a cause that stops only some of them is blamed only after a while. */
function findHolder(wait: WaitingSagas, causes: Incident[], now: number) {
  const certain = findCertainHolder(wait, causes);
  if (certain) return { holder: certain, isCertain: true };
  const hasWaited = now - Date.parse(wait.since) >= BLAMED_FROM_MS;
  return { holder: hasWaited ? findLikelyHolder(wait, wait.group, causes) : undefined, isCertain: false };
}

function toHeldUp({ saga, step, sagas, isLeast }: WaitingSagas, isCertain: boolean): Incident['holdsUp'][number] {
  const doubt = isLeast ? 'some of ' : 'at most ';
  const bound = isCertain || sagas === 1 ? '' : doubt;
  return {
    text: `${bound}${counted(sagas, 'saga', isLeast)} of ${saga} at ${step}`,
    page: { path: ['sagas', saga], query: { state: 'open', step } },
  };
}

function aboutSagas({ saga, service }: Pick<SagasInNeed, 'saga' | 'service'>) {
  return { subject: saga, services: service === undefined ? [] : [service], holdsUp: [] };
}

function ofNeed(need: SagasInNeed): Incident {
  const { saga, count, oldest, why } = need;
  const list = { path: ['sagas', saga], query: { state: 'compensation-failed' } };
  return {
    kind: 'sagas-in-need',
    ...aboutSagas(need),
    cause: `${counted(count, 'saga')} of ${saga} ${count === 1 ? 'needs' : 'need'} an operator`,
    error: why,
    cure: {
      advice: 'Correct the cause, or end the step by hand',
      ...(count === 1
        ? { title: 'Open the saga', page: { path: ['sagas', saga, oldest] } }
        : { title: 'Open the sagas', page: list }),
      command: `sagas show ${oldest}`,
    },
  };
}

function ofDelay(wait: WaitingSagas, now: number): Incident {
  const { saga, step, sagas, since, isLeast } = wait;
  return {
    kind: 'sagas-wait',
    ...aboutSagas(wait),
    cause: `${counted(sagas, 'saga', isLeast)} of ${saga} ${sagas === 1 ? 'waits' : 'wait'} for ${describeAwaited(wait)}, for up to ${ageOf(since, now)}`,
    cure: {
      advice: 'Look for their last errors',
      title: 'Open the sagas',
      page: { path: ['sagas', saga], query: { state: 'open', step } },
      command: `sagas list --saga ${saga} --step ${step}`,
    },
  };
}

function ofTimeout(timedOut: TimedOut, now: number): Incident {
  const { saga, step, lastAt } = timedOut;
  return {
    kind: 'sagas-timed-out',
    ...aboutSagas(timedOut),
    cause: `The saga ${saga} timed out at ${step} ${ageOf(lastAt, now)} ago`,
    cure: {
      advice: 'See which were cancelled',
      title: 'Open the sagas',
      page: { path: ['sagas', saga], query: { state: 'cancelled', step, reason: 'step-timed-out' } },
      command: 'sagas list --state cancelled --reason step-timed-out',
    },
  };
}
