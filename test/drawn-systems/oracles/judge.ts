import { judgeAggregates } from './aggregates.ts';
import { judgeCalls } from './calls.ts';
import { Effects } from './effects.ts';
import { describeFact } from './facts.ts';
import { judgeLimits } from './limits.ts';
import type { Finding, Observed } from './observed.ts';
import { judgeOrder } from './order.ts';
import { judgePace } from './pace.ts';
import { judgePrivacy } from './privacy.ts';
import { judgeReactions } from './reactions.ts';
import { judgeReplies } from './replies.ts';
import { judgeRequests } from './requests.ts';
import { judgeSagas } from './sagas.ts';
import { judgeSchedules } from './schedules.ts';
import { judgeViews } from './views.ts';

/** Asks all oracles about a run. */
export function judge(observed: Observed): Finding[] {
  const effects = new Effects(observed.facts);
  const ofCauses = [judgeRequests, judgeReplies, judgeReactions, judgeSchedules, judgeSagas].flatMap((each) => [
    ...each(observed, effects),
  ]);
  const uncaused = effects.left.map((fact) => ({
    oracle: 'each-effect-has-one-cause',
    part: fact.part,
    detail: describeFact(fact),
  }));
  const others = [judgeAggregates, judgeViews, judgeCalls, judgeLimits, judgeOrder, judgePace, judgePrivacy];
  return [...ofCauses, ...uncaused, ...others.flatMap((each) => [...each(observed)])];
}
