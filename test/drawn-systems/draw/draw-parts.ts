import type {
  Access,
  Aggregate,
  Calling,
  Denial,
  Design,
  Inlet,
  Part,
  Reaction,
  Schedule,
  View,
  Worker,
} from '../design/design.ts';
import { partsOf } from '../design/lookups.ts';
import type { Dice } from './dice.ts';

/** A design while it is drawn. */
export interface Draft {
  dice: Dice;
  design: Design;
  /** The parts that nothing else may command. */
  reserved: Set<string>;
  /** Gives the next part its name and its service. */
  place(noun: string): { name: string; service: string };
}

const ID_FIELDS = ['thingId', 'thingId', 'caseId', 'customerId'] as const;

/** Lists the parts whose events come straight from requests, and have a case as their subject. */
export function entriesOf(design: Design): Part[] {
  return partsOf(design, 'aggregate', 'webhook', 'source').filter((part) => part.kind !== 'aggregate' || part.isEntry);
}

/** Lists the parts that another part may command. */
export function commandable({ design, reserved }: Draft): (Aggregate | Worker)[] {
  const entries = entriesOf(design);
  return partsOf(design, 'aggregate', 'worker').filter((part) => !entries.includes(part) && !reserved.has(part.name));
}

/** Whether a part answers each command with its event `Did`. */
export function alwaysDoes(part: Aggregate | Worker): boolean {
  return !part.denies && !(part.kind === 'aggregate' ? part.unique : part.limits?.each?.keepsLatest);
}

export function drawAccess(dice: Dice): Access | undefined {
  const draw = (): Access => ({
    who: dice.pick(['owner', 'owner', 'owner', 'owner', 'rule', 'shared', 'staff', 'everybody']),
    listsTaken: dice.flag('takes', 0.6),
    listsShown: dice.flag('shows', 0.8),
  });
  return dice.maybe('access', draw, 0.85);
}

export function drawEntry(draft: Draft): Aggregate | Inlet {
  const { dice, place } = draft;
  const kind = dice.oneOf('inlets', ['webhook', 'webhook', 'source']);
  if (kind) return { kind, ...place('inlet'), isBatched: dice.flag('batches'), reports: dice.flag('reports') };
  return { ...drawAggregate(draft), ...place('entry'), id: 'caseId', isEntry: true };
}

export function drawAggregate({ dice, design, place }: Draft): Aggregate {
  const snapshots = dice.flag('snapshots');
  const access = drawAccess(dice);
  const unique = dice.maybe(
    'unique',
    () => ({
      isDetailed: dice.flag('detailed unique'),
      acrossTenants: design.tenants && dice.flag('acrossTenants', 0.8),
    }),
    0.3,
  );
  return {
    kind: 'aggregate',
    ...place('stock'),
    id: dice.pick(ID_FIELDS),
    denies: drawDenial(dice),
    access,
    ownShape: dice.flag('own routes', 0.3),
    weighs: dice.oneOf('weighs', ['constant', 'helper'], 0.8),
    keepsSet: dice.flag('sets'),
    isChatty: snapshots && dice.flag('chatty', 0.3),
    snapshots,
    unique,
    closed: design.retention && dice.flag('closed', 0.8),
    gone: dice.flag('gone', 0.3),
    leavesSealed: unique ? undefined : design.personal && dice.flag('leavesSealed'),
  };
}

function drawDenial(dice: Dice): Denial | undefined {
  const draw = (): Denial => ({ amount: dice.between(2, 3), by: dice.pick(['event', 'event', 'refusal', 'silence']) });
  return dice.maybe('denials', draw, 0.8);
}

export function drawWorker(draft: Draft): Worker {
  const { dice, design, place } = draft;
  const placed = place('job');
  const asked = partsOf(design, 'aggregate').filter(({ service }) => service !== placed.service);
  return {
    kind: 'worker',
    ...placed,
    ...drawCalling(draft),
    denies: drawDenial(dice),
    reports: dice.flag('reports'),
    asks: dice.oneOf('questions', asked)?.name,
  };
}

function drawCalling(draft: Draft): Calling {
  const { dice } = draft;
  const drawRetries = () => ({
    attempts: dice.flag('retries.attempts'),
    waitMs: dice.oneOf('retries.wait', [100, 500, 1_000], 0.8),
    maxWaitMs: dice.oneOf('retries.maxWait', [2_000, 10_000], 0.8),
  });
  return {
    deadlineMs: dice.oneOf('deadline', [500, 2_000], 0.7),
    limits: dice.maybe('limits', () => drawLimits(draft), 0.85),
    priority: dice.flag('priority', 0.6),
    retries: dice.maybe('retries', drawRetries),
    ignoresSignal: dice.flag('ignored signal', 0.7),
    holds: dice.oneOf('holds', ['key', 'worker']),
    knowsEffect: dice.flag('known effects'),
  };
}

function drawLimits({ dice, design }: Draft): Calling['limits'] {
  const atOnce = dice.pick([1, 1, 1, 2, undefined]);
  const each = {
    by: dice.pick([...ID_FIELDS, ...(design.tenants ? (['tenant'] as const) : [])]),
    isFunction: dice.flag('key functions'),
    atOnce,
    perSecond: dice.oneOf('each.perSecond', [2, 4], 0.3),
    keepsLatest: atOnce === 1 ? dice.flag('keep', 0.6) : undefined,
  };
  const overall = { atOnce: dice.oneOf('atOnce', [1, 2, 3], 0.7), perSecond: dice.oneOf('perSecond', [4, 8], 0.7) };
  return { ...overall, each: (overall.atOnce ?? overall.perSecond) && dice.chance(0.3) ? undefined : each };
}

export function drawReaction(draft: Draft): Reaction {
  const { dice, design, place } = draft;
  const source = dice.pick([
    ...partsOf(design, 'aggregate'),
    ...partsOf(design, 'aggregate', 'worker', 'saga', 'webhook', 'source'),
  ]);
  const others = partsOf(design, 'reaction').filter(({ on }) => on === source.name);
  const isDownstream = (part: Part) =>
    source.kind === 'saga' || design.parts.indexOf(part) > design.parts.indexOf(source);
  const targets = commandable(draft).filter(
    (part) => isDownstream(part) && !others.some(({ sends }) => sends?.to === part.name),
  );
  const drawMapping = () => ({ skips: dice.oneOf('skips', [1, 2]) });
  const sends = targets.length > 0 && dice.chance(0.4);
  return {
    kind: 'reaction',
    ...place('react'),
    on: source.name,
    ...(sends
      ? { sends: { to: dice.pick(targets).name, maps: dice.maybe('mappings', drawMapping, 0.7) } }
      : drawCalling(draft)),
    isNamed: others.length > 0 || dice.flag('names'),
    from: dice.oneOf('from', ['now', 'beginning']),
    order: dice.oneOf('order', ['stream', 'any']),
  };
}

export function drawSchedule(draft: Draft): Schedule | undefined {
  const { dice, design, place } = draft;
  const [first, second] = dice.shuffle(entriesOf(design));
  const sagas = partsOf(design, 'saga').filter(({ startOn }) => !startOn);
  const targets = [...commandable(draft).filter(alwaysDoes), ...sagas];
  if (targets.length === 0 || (design.tenants && !first)) return undefined;
  const target = dice.pick(targets);
  const each = first && {
    part: first.name,
    endOn: dice.chance(0.5) ? second?.name : undefined,
    atStart: dice.flag('atStart', 0.8),
  };
  return {
    kind: 'schedule',
    ...place('clock'),
    ...(target.kind === 'saga' && { service: target.service }),
    to: target.name,
    missed: dice.pick(['all', 'latest', 'skip']),
    isDaily: dice.flag('every', 0.3),
    each: design.tenants || dice.chance(0.5) ? each : undefined,
  };
}

export function drawView({ dice, design, place }: Draft): View {
  const all = dice.shuffle(partsOf(design, 'aggregate', 'worker', 'saga', 'webhook', 'source'));
  const [first, ...others] = all.slice(0, dice.between(1, 3)) as [Part, ...Part[]];
  const deletes = others.length === 0 && first.kind === 'aggregate' ? dice.flag('deletions', 0.8) : undefined;
  const key = deletes && first.kind === 'aggregate' ? first.id : dice.pick(['caseId', ...ID_FIELDS]);
  const indexes = (['by', 'sort', 'search', 'totals'] as const).filter((name) => dice.flag(`index ${name}`));
  return {
    kind: 'view',
    ...place('list'),
    key,
    sources: [
      { part: first.name },
      ...others.map(({ name }) => ({ part: name, needsRow: dice.flag('needsRow', 0.8) })),
    ],
    deletes,
    keyIsFunction: dice.flag('key functions'),
    weighs: dice.oneOf('weighs', ['constant', 'helper'], 0.8),
    indexes: indexes.length > 0 ? indexes : undefined,
    // The events of two customers can name one thing, so its row has no owner.
    access: key === 'thingId' ? undefined : drawAccess(dice),
  };
}
