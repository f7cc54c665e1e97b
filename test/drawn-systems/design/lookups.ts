import type { Access, Design, Edition, Part, Saga, Step, WaitForReply } from './design.ts';

type OfKind<Kind> = Part & { kind: Kind };

/** @throws Error if there is none, as after shrinking has left it out */
export function partNamed({ parts }: Design, name: string): Part {
  const found = parts.find((part) => part.name === name);
  if (!found) throw new Error(`the design has no part ${name}`);
  return found;
}

export function partsOf<Kind extends Part['kind']>({ parts }: Pick<Design, 'parts'>, ...kinds: Kind[]): OfKind<Kind>[] {
  return parts.filter((part): part is OfKind<Kind> => kinds.some((kind) => kind === part.kind));
}

export function servicesOf({ parts }: Design): string[] {
  return [...new Set(parts.map(({ service }) => service))].sort();
}

/** Whether one stream can have an event that needs a view's row before one that makes it. The row then depends on which stream is first. */
export function dependsOnOrder(design: Design, { sources }: OfKind<'view'>): boolean {
  const servicesWith = (needs: boolean) =>
    sources.filter(({ needsRow = false }) => needsRow === needs).map(({ part }) => partNamed(design, part).service);
  return servicesWith(true).some((service) => servicesWith(false).includes(service));
}

/** Lists steps with all those inside them. */
export function flatten(steps: Step[]): Step[] {
  return steps.flatMap((step) => [
    step,
    ...flatten('steps' in step ? step.steps : []),
    ...flatten((step.kind === 'branch' && step.otherwise) || []),
  ]);
}

/** Lists the aggregates and workers that a saga or its children command. */
export function targetsOf({ steps }: Saga): string[] {
  return flatten(steps).flatMap((step) => (step.kind === 'send' ? step.to : []));
}

export function replyStepOf({ steps }: Saga): WaitForReply | undefined {
  return flatten(steps).find((step) => step.kind === 'waitForReply');
}

export function isScheduled(design: Design, { name }: Saga): boolean {
  return partsOf(design, 'schedule').some(({ to }) => to === name);
}

/** Whether a saga has events in its contract. */
export function publishes(design: Design, saga: Saga): boolean {
  const read = [
    ...partsOf(design, 'reaction').map(({ on }) => on),
    ...partsOf(design, 'saga').map(({ startOn }) => startOn?.part),
    ...partsOf(design, 'view').flatMap(({ sources }) => sources.map(({ part }) => part)),
  ];
  return saga.publishes === true || isScheduled(design, saga) || read.includes(saga.name);
}

/** Whether routes keep each customer to their own data. */
export function isPrivate(access: Access | undefined): boolean {
  return access?.who === 'owner' || access?.who === 'rule';
}

/** Whether an edition has a part or a step. */
export function isIn(design: Design, edition: Edition, item: object): boolean {
  return !(design.release && edition === 'old' && 'change' in item && item.change === 'added');
}

/** Returns the change that an edition has made to a part or a step. */
export function changeIn(design: Design, edition: Edition, item: object | undefined): string | undefined {
  return design.release && edition === 'new' && item && 'change' in item ? String(item.change) : undefined;
}

/** Returns the factor by which an edition weighs the amounts in a part's fold. */
export function factorIn(design: Design, edition: Edition, part: Part): number {
  return changeIn(design, edition, part)?.startsWith('reweighed') ? 2 : 1;
}

/** The amount with which an aggregate takes its unique value. */
export const UNIQUE_AMOUNT = 4;
/** What a service answers to a question if a function answers it, and not an aggregate. */
export const FIXED_ANSWER = -1;
/** The reasons that drawn sagas give for a cancellation. */
export const REASONS = { rejected: 'said-no', signalled: 'signalled' };
