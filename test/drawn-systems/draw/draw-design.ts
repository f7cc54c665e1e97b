import type { Design, Habits, Part } from '../design/design.ts';
import { EXTRAS, FIELD_OPTIONS } from '../print/options.ts';
import type { Dice } from './dice.ts';
import {
  drawAggregate,
  drawEntry,
  drawReaction,
  drawSchedule,
  drawView,
  drawWorker,
  type Draft,
} from './draw-parts.ts';
import { drawRelease } from './draw-release.ts';
import { drawSaga } from './draw-saga.ts';

const SERVICES = ['north', 'south-east', 'west'];

/** Draws a valid system. Each part is drawn after those that it refers to, and no chain of reactions is a circle. */
export function drawDesign(dice: Dice): Design {
  const services = SERVICES.slice(0, dice.between(1, SERVICES.length));
  const design: Design = {
    parts: [],
    tenants: dice.maybe('tenants', () => ({ hasFirst: dice.flag('first tenant', 0.6) })),
    identifies: dice.oneOf('identify', ['header', 'cookie'], 0.25),
    personal: dice.flag('personal', 0.5),
    retention: dice.flag('retention', 0.25),
    discount: dice.maybe('discount', () => ({})),
    extras: dice.maybe('extras', () => Object.keys(EXTRAS).filter(() => dice.chance(0.4)), 0.8),
    provider: drawHabits(dice),
  };
  const draft: Draft = {
    dice,
    design,
    reserved: new Set(),
    place: (noun) => ({ name: `${noun}${design.parts.length + 1}`, service: dice.pick(services) }),
  };
  const add = (least: number, most: number, draw: (draft: Draft) => Part | undefined) =>
    dice.times(least, most, () => design.parts.push(...[draw(draft) ?? []].flat()));
  add(0, 3, drawEntry);
  add(1, 1, drawAggregate);
  add(0, 3, dice.has('workers') ? drawWorker : drawAggregate);
  add(0, 1, dice.pick([drawWorker, drawAggregate]));
  if (dice.has('sagas') || dice.chance(0.5)) add(1, 2, drawSaga);
  if (dice.has('reactions') || dice.chance(0.2)) add(1, 3, drawReaction);
  if (dice.flag('schedules')) add(1, 1, drawSchedule);
  if (dice.has('views') || dice.chance(0.2)) add(1, 2, drawView);
  if (dice.flag('release', 0.5)) drawRelease(dice, design);
  else design.misspelt = dice.oneOf('misspelt', FIELD_OPTIONS, 0.15);
  // The round trip leaves out the absent options.
  return JSON.parse(JSON.stringify(design)) as Design;
}

function drawHabits(dice: Dice): Habits {
  return {
    slowMs: dice.oneOf('slow provider', [600, 2_500, 6_000], 0.7),
    fails: dice.flag('failing provider', 0.8),
    busy: dice.oneOf('busy provider', ['a-second', 'zero', 'past'], 0.25),
    hasDeadKeys: dice.flag('dead keys', 0.5),
  };
}
