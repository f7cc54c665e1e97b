import type { Dice } from './dice.ts';
import { FIELDS, TEXTS } from './fields.ts';
import type { AggregatePlan, Plan, SagaPlan } from './plan.ts';

export interface Request {
  service: string;
  /** Method and path. */
  line: string;
  /** The id of a customer; undefined for an operator. */
  customer?: string | undefined;
  key?: string;
  body?: unknown;
}

const THINGS = ['t1', 'T1', 't-1.x'];
const CUSTOMERS = ['ann', 'bob'];
const REFS = ['r1', 'r2', 'r3', 'r4', 'r5', 'r6'];

/** Draws writes and reads. Some repeat a key, some do not fit their schema, and some are a customer's. */
export function drawRequests(plan: Plan, dice: Dice, count: number): Request[] {
  const requests: Request[] = [];
  for (let at = 0; at < count; at += 1) {
    const earlier = requests.length > 0 && dice.chance(0.1) ? dice.pick(requests) : undefined;
    const fresh = { ...drawRequest(plan, dice), key: `key-${at}` };
    if (!earlier) requests.push(fresh);
    else
      requests.push(
        dice.chance(0.7) || !earlier.body ? earlier : { ...earlier, body: drawBody(plan, dice, earlier.customer) },
      );
  }
  return requests;
}

function drawRequest(plan: Plan, dice: Dice): Request {
  const isOfSaga = dice.chance(0.55);
  const { name, service, owned } = dice.pick<SagaPlan | AggregatePlan>(isOfSaga ? plan.sagas : plan.aggregates);
  const customer = dice.chance(owned ? 0.5 : 0.03) ? dice.pick(CUSTOMERS) : undefined;
  const common = { service, customer };
  const action = dice.pick(
    isOfSaga
      ? ['start', 'start', 'start', 'signal', 'signal', 'cancel', 'read']
      : ['take', 'take', 'take', 'give', 'read'],
  );
  const id = dice.pick(isOfSaga ? REFS : [...THINGS, ...CUSTOMERS]);
  if (action === 'read') return { ...common, line: `GET /${name}/${id}` };
  if (action === 'cancel') return { ...common, line: `POST /${name}/${id}/cancel`, body: {} };
  return { ...common, line: `POST /${name}/${action}`, body: drawBody(plan, dice, customer) };
}

function drawBody({ fields }: Plan, dice: Dice, customer: string | undefined): unknown {
  return {
    ref: dice.pick(REFS),
    thingId: dice.pick(THINGS),
    customerId: customer ?? dice.pick(CUSTOMERS),
    amount: dice.between(1, 4),
    label: dice.pick(TEXTS),
    urgent: dice.chance(0.5),
    ...Object.fromEntries(fields.map((name) => [name, FIELDS[name].draw(dice)])),
    ...(dice.chance(0.05) && dice.pick([{ amount: 0 }, { amount: '1' }, { thingId: 'a/b' }, { stray: 1 }])),
  };
}

/** Lists the reads that show all that a system has: each state, each saga, and each view, whole and filtered. */
export function listReads({ aggregates, sagas, views }: Plan, dice: Dice): Request[] {
  const each = ({ name, service }: { name: string; service: string }, tails: string[], customer?: string) =>
    tails.map((tail) => ({ service, customer, line: `GET /${name}${tail}` }));
  const label = () => encodeURIComponent(dice.pick(TEXTS));
  return [
    ...aggregates.flatMap((part) =>
      each(
        part,
        (part.id === 'thingId' ? THINGS : CUSTOMERS).map((id) => `/${id}`),
      ),
    ),
    ...sagas.flatMap((part) =>
      each(
        part,
        REFS.map((id) => `/${id}`),
      ),
    ),
    ...views.flatMap((part) => [
      ...each(part, ['', '?limit=2', '?urgent=true', '?events=1', `?label=${label()}`, '?customerId=ann&urgent=false']),
      ...each(part, ['/10', '/a', '/%F0%9F%98%80', `/${part.from[0]?.name}-t1`]),
      ...each(part, ['', `/${part.from[0]?.name}-t1`], 'bob'),
    ]),
  ];
}
