import type { Design, Part } from '../design/design.ts';
import { isPrivate, isScheduled, partsOf, replyStepOf } from '../design/lookups.ts';
import { CUSTOMERS, FIRST_OF_FLOOD, TENANTS, type Action, type Visit } from '../design/visits.ts';
import type { Dice } from './dice.ts';

/** All visits begin within this time, as the faults of a simulation do. */
const WORKLOAD_MS = 6_000;
const BURSTS_AT_MS = [500, 2_000, 4_000];

/** Draws what customers do with a system: a set-up, some visits, and perhaps a flood of short ones. */
export function drawVisits(dice: Dice, design: Design): Visit[] {
  const visits = dice.times(5, 10, (index) => ({
    ...drawVisitor(dice, `case${index + 1}`),
    actions: drawActions(dice, design),
  }));
  return [...listSetUp(design), ...visits, ...(dice.flag('flood', 0.5) ? drawFlood(dice, design) : [])];
}

/** Each customer opens their first thing in each aggregate that has an owner, so that the other can try to reach it. */
function listSetUp(design: Design): Visit[] {
  const actions = partsOf(design, 'aggregate')
    .filter(({ id, access }) => id === 'thingId' && isPrivate(access))
    .map(({ name }, number): Action => ({ number, part: name, does: 'do', amount: 1 }));
  const tenants = actions.length === 0 ? [] : TENANTS.slice(0, design.tenants ? 2 : 1);
  return tenants.flatMap((tenant) =>
    CUSTOMERS.map((customer) => ({ name: `${customer}0`, at: 0, isSetUp: true, customer, tenant, thing: 0, actions })),
  );
}

function drawVisitor(dice: Dice, name: string): Omit<Visit, 'actions'> {
  return {
    name,
    at: dice.chance(0.5) ? dice.between(0, WORKLOAD_MS) : dice.pick(BURSTS_AT_MS) + dice.between(0, 60),
    customer: dice.pick(CUSTOMERS),
    tenant: dice.pick(TENANTS),
    thing: dice.pick([0, 0, 1]),
  };
}

function writableIn(design: Design): Part[] {
  const sagas = partsOf(design, 'saga').filter((saga) => !saga.startOn && !isScheduled(design, saga));
  return [...sagas, ...partsOf(design, 'aggregate', 'webhook', 'source')];
}

/** Most visits take the parts in the order in which a business would: first what starts a saga, and then its signals. */
function drawActions(dice: Dice, design: Design): Action[] {
  const triggers = partsOf(design, 'saga').map(({ startOn }) => startOn?.part);
  const chosen = dice.shuffle(writableIn(design)).filter((_, index) => index === 0 || dice.chance(0.65));
  const starts = (part: Part) => Number(part.kind === 'saga' || triggers.includes(part.name));
  const parts = dice.chance(0.85) ? chosen.toSorted((a, b) => starts(b) - starts(a)) : chosen;
  const writes = parts.flatMap((part) => drawWrites(dice, design, part));
  const others = [
    ...partsOf(design, 'saga')
      .filter(replyStepOf)
      .flatMap(({ name }) => dice.times(0, 4, () => drawReply(dice, name))),
    ...partsOf(design, 'saga').flatMap(
      ({ name }) => dice.maybe('cancels', () => ({ part: name, does: 'cancel' }) as const) ?? [],
    ),
    ...partsOf(design, 'saga', 'aggregate', 'view').flatMap(({ name }) =>
      dice.chance(0.3) ? ({ part: name, does: 'read' } as const) : [],
    ),
  ].map((action) => ({ ...action, intrudes: dice.flag('intruders', 0.25) }));
  return [...writes, ...dice.shuffle(others)].map((action, number) => ({
    number,
    amount: dice.between(1, 4),
    discount: design.discount && dice.chance(0.5) ? 1 : undefined,
    ...(number > 0 && drawPause(dice)),
    ...action,
  }));
}

function drawWrites(dice: Dice, design: Design, part: Part): Omit<Action, 'number' | 'amount'>[] {
  const first = {
    part: part.name,
    does: 'do' as const,
    intrudes: guardsThings(design, part) ? dice.flag('intruders', 0.3) : undefined,
    isRepeated: dice.flag('repeats', 0.2),
    waits: part.kind === 'saga' ? dice.flag('Prefer') : undefined,
  };
  if (part.kind !== 'aggregate' || dice.chance(0.6)) return [first];
  return [first, ...dice.times(1, 2, () => ({ part: part.name, does: dice.pick(['do', 'do', 'undo']) }))];
}

function drawReply(dice: Dice, part: string): Omit<Action, 'number' | 'amount'> {
  return { part, does: 'reply', afterMs: dice.pick([50, 300, 800]), isRepeated: dice.flag('repeats', 0.2) };
}

/** Whether the routes of a part promise that no write reaches the thing of another customer. Anybody may create one that is gone. */
function guardsThings(design: Design, part: Part): boolean {
  // A step that is rejected after a confirmation waits for an operator, and none comes here.
  const confirms = partsOf(design, 'saga').some(({ steps }) => steps.some(({ kind }) => kind === 'confirm'));
  if (part.kind === 'saga') return part.access?.who === 'owner' && !confirms;
  return part.kind === 'aggregate' && part.id === 'thingId' && isPrivate(part.access) && !part.gone;
}

function drawPause(dice: Dice): Pick<Action, 'afterMs' | 'afterBeats'> {
  if (dice.flag('long pauses', 0.2)) return { afterBeats: dice.pick([0.5, 1.5, 2.5]) };
  return { afterMs: dice.oneOf('pauses', [20, 200, 1_500], 0.6) };
}

/** Draws many visits to one part at about the same time, each with a thing of its own, so that commands must wait. */
function drawFlood(dice: Dice, design: Design): Visit[] {
  const watched = partsOf(design, 'reaction').map(({ on }) => on);
  const writable = writableIn(design);
  const causes = writable.filter(({ name, kind }) => kind === 'saga' || watched.includes(name));
  const part = dice.pick(causes.length > 0 ? causes : writable).name;
  const { at } = drawVisitor(dice, '');
  return dice.times(15, 36, (index) => ({
    ...drawVisitor(dice, `flood${index + 1}`),
    at: at + index * 5,
    thing: FIRST_OF_FLOOD + index,
    actions: dice.times(1, dice.pick([1, 1, 2]), (number) => ({
      number,
      part,
      does: 'do',
      amount: dice.between(1, 4),
    })),
  }));
}
