import type { Reaction } from '../design/design.ts';
import { partsOf } from '../design/lookups.ts';
import { isApplied, keyOf } from './calls.ts';
import { mayBeRefused, takeAnswer, type Effects } from './effects.ts';
import { describeFact, type Fact } from './facts.ts';
import type { Finding, Observed } from './observed.ts';

/** A reaction has one effect for each event. */
export function* judgeReactions(observed: Observed, effects: Effects): Iterable<Finding> {
  for (const reaction of partsOf(observed.design, 'reaction')) {
    const causes = causesOf(observed, reaction);
    const isNew = observed.design.release && reaction.change === 'added' && reaction.from !== 'beginning';
    for (const cause of causes) {
      const problem = reaction.sends
        ? judgeSent(observed, effects, reaction, cause)
        : judgeRun(observed, reaction, cause);
      if (problem && !(isNew && problem === NO_EFFECT))
        yield { oracle: 'each-cause-has-its-effect', part: reaction.name, detail: `${describeFact(cause)} ${problem}` };
    }
  }
}

const NO_EFFECT = 'has no effect';

export function causesOf({ facts }: Observed, { on, sends }: Reaction): Fact[] {
  return facts.filter(({ verb, part, data }) => verb === 'Did' && part === on && data.amount !== sends?.maps?.skips);
}

/** Returns the path of the command that a reaction sends for an event. */
export function pathOf({ name, sends }: Reaction, { data }: Fact): string {
  return sends?.maps ? `${data.path}>${name}` : data.path;
}

function judgeSent({ design }: Observed, effects: Effects, reaction: Reaction, cause: Fact): string | undefined {
  const command = {
    to: reaction.sends!.to,
    tenant: cause.tenant,
    data: { ...cause.data, path: pathOf(reaction, cause) },
  };
  return takeAnswer(design, effects, command) || mayBeRefused(design, command) ? undefined : NO_EFFECT;
}

function judgeRun(observed: Observed, reaction: Reaction, cause: Fact): string | undefined {
  const identify = ({ tenant, data }: Pick<Fact, 'data'> & { tenant?: string }) =>
    [tenant, data.caseId, data.mark, data.path, data.slot, data.seen, data.key].join(' ');
  const calls = observed.calls.filter((call) => call.worker === reaction.name && identify(call) === identify(cause));
  if (new Set(calls.map(({ key }) => key)).size > 1) return 'has calls with several keys';
  return calls.some(isApplied) || mayBeReplaced(observed, reaction, cause) ? undefined : NO_EFFECT;
}

/** With `keep: 'latest'`, only an event that is known to be the last of its key must have its call. */
function mayBeReplaced(observed: Observed, reaction: Reaction, cause: Fact): boolean {
  if (!reaction.limits?.each?.keepsLatest) return false;
  const ofKey = causesOf(observed, reaction).filter((each) => keyOf(reaction, each) === keyOf(reaction, cause));
  return ofKey.some(({ stream, version }) => stream !== cause.stream || version > cause.version);
}
