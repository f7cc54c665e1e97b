import type { Decision, Plan, StepFlow, Trait } from './events.ts';
import { baseOf, positionOf, roundOf, suffixOf } from './instance.ts';

/** The last step before the confirmation of a child saga, at which it waits for its parent's outcome. */
export const PARENT_STEP = '(parent)';

const STRAIGHT: StepFlow = { traits: [] };

export function flowOf({ flow }: Plan, instance: string): StepFlow {
  const step = baseOf(instance);
  return (flow && Object.hasOwn(flow, step) && flow[step]) || STRAIGHT;
}

export function hasTrait(plan: Plan, instance: string, trait: Trait): boolean {
  return flowOf(plan, instance).traits.includes(trait);
}

/** Whether the functions of the declaration must be asked before an instance begins. */
export function needsDecision(plan: Plan, instance: string): boolean {
  const { traits } = flowOf(plan, instance);
  return positionOf(instance) === undefined && traits.some((trait) => trait !== 'tolerated' && trait !== 'match');
}

/** Whether an instance is an item that waits for a reply. Each such item is decided when its turn comes, and has its own deadline. */
export function isReplyItem(plan: Plan, instance: string): boolean {
  return positionOf(instance) !== undefined && hasTrait(plan, instance, 'reply');
}

/** Returns the stages with which a saga starts: each repeat has its first round, and each list is still one instance. */
export function firstStages(plan: Plan): string[][] {
  const stages = [...plan.steps, ...plan.afterwards];
  if (!plan.flow) return stages;
  return stages.map((stage) => stage.map((step) => (flowOf(plan, step).within ? `${step}~1` : step)));
}

/** Applies a decision to the stages: it removes the steps that do not run, and adds a list's items or a further round. */
export function stagesAfter(plan: Plan, stages: string[][], instance: string, { holds, items }: Decision): string[][] {
  const replace = (by: (each: string) => string[]) =>
    stages.map((stage) => stage.flatMap(by)).filter((stage) => stage.length > 0);
  const { traits, ifTrue, ifFalse, atMost = 0 } = flowOf(plan, instance);
  if (!holds && roundOf(instance) < atMost)
    return stages.flatMap((stage) => (stage.includes(instance) ? nextRound(plan, instance) : [stage]));
  if (traits.some(isInstant)) {
    const [skipped = [], round] = [holds ? ifFalse : ifTrue, suffixOf(instance)];
    const isSkipped = (each: string) => skipped.includes(baseOf(each)) && (round === '' || suffixOf(each) === round);
    return replace((each) => (each === instance || isSkipped(each) ? [] : [each]));
  }
  const instances = holds ? (items?.map((_, at) => `${instance}.${at}`) ?? [instance]) : [];
  return replace((each) => (each === instance ? instances : [each]));
}

/** Whether a step with this trait only decides, and takes no time. */
function isInstant(trait: Trait): boolean {
  return trait === 'branch' || trait === 'repeat' || trait === 'check' || trait === 'cutoff';
}

function nextRound(plan: Plan, repeat: string): string[][] {
  return [...plan.steps, ...plan.afterwards]
    .filter(([first = '']) => flowOf(plan, first).within === baseOf(repeat))
    .map((stage) => stage.map((step) => `${step}~${roundOf(repeat) + 1}`));
}

/** Returns the reason for which a decision cancels the saga, if it does. */
export function cancelsFor(plan: Plan, instance: string, { holds }: Decision): string | undefined {
  const { traits, atMost = Infinity } = flowOf(plan, instance);
  if (traits.includes('check')) return holds ? baseOf(instance) : undefined;
  const isExhausted = !holds && roundOf(instance) >= atMost && !traits.includes('tolerated');
  return isExhausted ? `${baseOf(instance)}-exhausted` : undefined;
}

/** Puts compensations into stages. The items of one list share a stage, and all others run one by one. */
export function compensationStages(steps: string[]): string[][] {
  const stages: string[][] = [];
  for (const step of steps) {
    const last = stages.at(-1);
    const list = step.slice(0, step.indexOf('.') + 1);
    if (list !== '' && last?.[0]?.startsWith(list)) last.push(step);
    else stages.push([step]);
  }
  return stages;
}

/** Returns the open instances of a stage that run now: of each list, as many as it may have at once. */
export function runningOf(plan: Plan, open: string[]): string[] {
  if (!plan.flow) return open;
  const room = new Map<string, number>();
  return open.filter((instance) => {
    const step = baseOf(instance);
    const left = room.get(step) ?? flowOf(plan, step).atOnce ?? 1;
    room.set(step, left - 1);
    return left > 0;
  });
}

/**
 * Returns the names by which processes compare a step. A process that knows `charge` would ignore a condition that a
 * later release adds to it, so it must know `charge:when` too. A step that has become a list is another step
 * altogether, and is known only as `charge:each`.
 */
export function signaturesOf(step: string, traits: readonly Trait[]): string[] {
  if (traits.length === 0) return [step];
  const isPlain = traits.every((trait) => trait === 'when' || trait === 'tolerated' || trait === 'match');
  return [...(isPlain ? [step] : []), ...traits.map((trait) => `${step}:${trait}`)];
}

/** Returns a plan with the signatures of its steps in place of their names. */
export function withSignatures(plan: Plan): Plan {
  if (!plan.flow) return plan;
  const sign = (step: string) => signaturesOf(step, flowOf(plan, step).traits);
  const [steps = [], afterwards = []] = [plan.steps, plan.afterwards].map((all) =>
    all.map((each) => each.flatMap(sign)),
  );
  const undo = Object.values(plan.undo).flatMap(sign);
  return { steps, afterwards, undo: Object.fromEntries(undo.map((signature) => [signature, signature])) };
}
