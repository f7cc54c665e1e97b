import type { Calling, Reaction } from '../design/design.ts';
import { partNamed, partsOf } from '../design/lookups.ts';
import type { Call } from '../play/provider.ts';
import { callsOf, describeCall, isAdrift, isApplied, isOverdue, isWoken, keyOf } from './calls.ts';
import { describeFact, type Fact } from './facts.ts';
import { traitsOf, type Finding, type Observed } from './observed.ts';
import { causesOf, pathOf } from './reactions.ts';

const ORACLE = 'effects-keep-the-order-of-their-stream';

/**
 * The effects of a reaction to the events of one aggregate come in their order, unless its options ask for another. A key with
 * `atOnce: 1` takes the place of the stream.
 */
export function* judgeOrder(observed: Observed): Iterable<Finding> {
  const { design } = observed;
  for (const reaction of partsOf(design, 'reaction').filter(({ on }) => partNamed(design, on).kind === 'aggregate')) {
    const target = reaction.sends ? partNamed(design, reaction.sends.to) : reaction;
    for (const causes of Map.groupBy(causesOf(observed, reaction), ({ stream }) => stream).values()) {
      // The rounds of a repeat can send equal commands, whose effects cannot be told apart.
      const distinct = causes.filter((cause) =>
        causes.every((other) => other === cause || !isAlike(cause.data, other.data)),
      );
      if (target.kind !== 'aggregate')
        yield* judgeCalls(observed, reaction, target as Calling & { name: string }, distinct);
      else if (reaction.order !== 'any') yield* judgeEvents(observed, reaction, distinct);
    }
  }
}

function isAlike(a: Fact['data'], b: Fact['data']): boolean {
  return a.mark === b.mark && a.path === b.path && a.slot === b.slot && a.amount === b.amount;
}

function* judgeEvents({ facts }: Observed, reaction: Reaction, causes: Fact[]): Iterable<Finding> {
  const effects = causes.flatMap((cause) => {
    const data = { ...cause.data, path: `${pathOf(reaction, cause)}>${reaction.sends!.to}` };
    return facts.find((fact) => isAlike(fact.data, data)) ?? [];
  });
  const overtaken = effects.find(({ stream, version }, index) =>
    effects.slice(index + 1).some((later) => later.stream === stream && later.version < version),
  );
  if (overtaken)
    yield {
      oracle: ORACLE,
      part: reaction.name,
      detail: `${describeFact(overtaken)} is overtaken`,
      traits: ['by-default'],
    };
}

function* judgeCalls(
  observed: Observed,
  reaction: Reaction,
  worker: Calling & { name: string },
  causes: Fact[],
): Iterable<Finding> {
  const isDeclared = worker.limits?.each?.atOnce === 1;
  if (reaction.order === 'any' && (!isDeclared || reaction.sends)) return;
  const applied = callsOf(observed, worker.name).filter(isApplied);
  const calls = causes.flatMap((cause, position) => {
    const data = { ...cause.data, path: pathOf(reaction, cause) };
    return applied.filter((call) => isAlike(call.data, data)).map((call) => ({ ...call, position }));
  });
  for (const older of calls) {
    const newer = calls.find(
      (call) =>
        call.position > older.position &&
        (!isDeclared || keyOf(worker, call) === keyOf(worker, older)) &&
        overtakes(observed, call, older),
    );
    if (!newer) continue;
    const traits = traitsOf({
      'by-default': !isDeclared,
      sent: reaction.sends,
      overdue: isOverdue(worker, older),
      woken: isWoken(observed, older),
    });
    const detail = `${describeCall(older)} takes effect after ${describeCall(newer)}`;
    return yield { oracle: ORACLE, part: reaction.name, detail, traits };
  }
}

/** A call that was on its way when its process stopped answering cannot be helped. One that begins after a newer one can. */
function overtakes(observed: Observed, newer: Call, older: Call): boolean {
  return older.endedAt > newer.endedAt && (older.beganAt > newer.beganAt || !isAdrift(observed, older));
}
