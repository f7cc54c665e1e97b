import type { Saga } from '@tradewind/core/sagas/saga.ts';
import { assembleSystem, type System } from '@tradewind/core/systems/system.ts';
import { aggregate, contract, get, id, post, Refusal, saga, service, system, view, worker, z } from 'tradewind';
import type { CommandType, Contract, EventType, Part } from 'tradewind';
import { FIELDS, type Field } from './fields.ts';
import type { AggregatePlan, Plan, SagaPlan, StepPlan, ViewPlan, WorkerPlan } from './plan.ts';

const COMMON = { ref: id, thingId: id, customerId: id, amount: z.int().min(1), label: z.string(), urgent: z.boolean() };
type Data = z.infer<z.ZodObject<typeof COMMON>>;

const schemaOf = (fields: Field[]) =>
  z.object({ ...COMMON, ...Object.fromEntries(fields.map((name) => [name, FIELDS[name].schema])) });
const ownedBy = (owned: boolean) => (owned ? { owner: 'customerId' } : {});

/** The contracts of a system, and their messages by name. A message's name is a verb and the name of its part. */
interface Messages {
  of(service: string): Contract;
  command(verb: string, part: string): CommandType;
  event(verb: string, part: string): EventType;
}

export function declareSystem(plan: Plan): System {
  const messages = declareMessages(plan);
  const services = plan.services.map((name) => {
    const here = <P extends { service: string }>(all: P[]) => all.filter((each) => each.service === name);
    return service(messages.of(name), [
      ...here(plan.aggregates).flatMap((each) => declareAggregate(each, messages)),
      ...here(plan.workers).flatMap((each) => declareWorkers(each, messages)),
      ...here(plan.sagas).flatMap((each) => declareSaga(each, plan, messages)),
      ...here(plan.views).flatMap((each) => declareView(each, messages)),
    ]);
  });
  return assembleSystem(system('random', { services }), services);
}

function declareMessages({ services, fields, aggregates, workers, sagas }: Plan): Messages {
  const whole = schemaOf(fields);
  const named = (verbs: string[], { name }: { name: string }, schema: z.ZodType = whole) =>
    verbs.map((verb) => [`${verb}${name}`, schema] as const);
  const contracts: Contract[] = services.map((name) => {
    const here = <P extends { service: string }>(all: P[]) => all.filter((each) => each.service === name);
    const commands = [
      ...here(aggregates).flatMap((each) => named(['Take', 'Give'], each)),
      ...here(workers).flatMap((each) => named(['Do', 'Undo'], each)),
      ...here(sagas).flatMap((each) => named(['Signal'], each)),
    ];
    const events = [
      ...here(aggregates).flatMap((each) =>
        named(['Taken', 'Denied', 'Given'], each, schemaOf(each.fields).extend({ seen: z.array(z.string()) })),
      ),
      ...here(workers).flatMap((each) => named(['Done', 'Failed', 'Undone'], each)),
      ...here(sagas).flatMap((each) => named(['Signalled', 'Confirmed'], each)),
      ...here(sagas).flatMap((each) => named(['Cancelled'], each, whole.extend({ reason: z.string() }))),
    ];
    return contract(name, { commands: Object.fromEntries(commands), events: Object.fromEntries(events) });
  });
  return {
    of: (name) => contracts.find((each) => each.service === name)!,
    command: (verb, part) => contracts.flatMap(({ commands }) => commands[verb + part] ?? [])[0]!,
    event: (verb, part) => contracts.flatMap(({ events }) => events[verb + part] ?? [])[0]!,
  };
}

type Labels = string[] | Set<string> | Map<string, number> | Record<string, number>;
interface Stock {
  customerId: string;
  held: number;
  labels: Labels;
}

function listLabels(labels: Labels): string[] {
  if (labels instanceof Set || labels instanceof Map) return [...labels.keys()];
  return Array.isArray(labels) ? labels : Object.keys(labels);
}

function keepLabels(keeps: AggregatePlan['keeps'], labels: string[]): Labels {
  const entries = labels.map((label, at) => [label, at] as const);
  return { list: labels.slice(-3), set: new Set(labels), map: new Map(entries), record: Object.fromEntries(entries) }[
    keeps
  ];
}

function declareAggregate(plan: AggregatePlan, { of, command, event }: Messages): Part[] {
  const { name, keeps } = plan;
  const [Take, Give] = [command('Take', name), command('Give', name)];
  const [Taken, Denied, Given] = [event('Taken', name), event('Denied', name), event('Given', name)];
  const stock = aggregate(of(plan.service), name, {
    id: plan.id,
    initial: { customerId: '', held: 0, labels: keepLabels(keeps, []) } as Stock,
    ...(plan.snapshots && { snapshots: 'first' }),
    decide: {
      [Take.type](data: Data, { held, labels }: Stock) {
        const told = { ...data, seen: listLabels(labels) };
        if (held + data.amount <= plan.limit * plan.events)
          return Array.from({ length: plan.events }, () => Taken(told));
        if (plan.refuses === 'by-refusal') throw new Refusal('stock-short', `${held} are held.`);
        return plan.refuses === 'by-event' ? Denied(told) : [];
      },
      [Give.type]: (data: Data, { held, labels }: Stock) =>
        held > 0 ? Given({ ...data, seen: listLabels(labels) }) : [],
    },
    evolve: {
      [Taken.type]: ({ customerId, held, labels }: Stock, data: Data) => ({
        customerId: customerId || data.customerId,
        held: held + data.amount,
        labels: keepLabels(keeps, [...listLabels(labels), data.label]),
      }),
      [Given.type]: (state: Stock, { amount }: Data) => ({
        ...state,
        held: Math.max(0, state.held - amount * plan.events),
      }),
    },
  });
  const access = ownedBy(plan.owned);
  return [
    post(`/${name}/take`, Take, { ...access, takes: 'all', shows: 'all' }),
    post(`/${name}/give`, Give, { ...access, takes: 'all', shows: 'all' }),
    get(`/${name}/{id}`, stock, { ...access, shows: 'all' }),
  ];
}

function declareWorkers({ name, dislikes, refuses, answers }: WorkerPlan, { command, event }: Messages): Part[] {
  const run = (data: Data) => {
    if (data.amount !== dislikes) return answers ? event('Done', name)(data) : undefined;
    if (refuses === 'by-refusal') throw new Refusal('job-disliked', `Not ${data.label}.`);
    return event('Failed', name)(data);
  };
  return [
    worker(command('Do', name), { run }),
    worker(command('Undo', name), {
      run: async (data, { undoes }) => event('Undone', name)({ ...data, label: undoes }),
    }),
  ];
}

function declareSaga(plan: SagaPlan, { fields }: Plan, messages: Messages): Part[] {
  const { name, steps, signal } = plan;
  const own = messages.of(plan.service);
  const [Signal, Signalled] = [messages.command('Signal', name), messages.event('Signalled', name)];
  const bare: Saga = saga(own, name, {
    input: schemaOf(fields),
    id: 'ref' as never,
    confirmed: (input) => messages.event('Confirmed', name)(input),
    cancelled: (input, { reason }) => messages.event('Cancelled', name)({ ...input, reason }),
  });
  let flow = steps.reduce((before, step, at) => addStep(before, step, `step${at}`, { messages, Signalled }), bare);
  if (signal === 'starts') flow = flow.startOn(Signalled, (data) => data);
  if (signal === 'cancels') flow = flow.cancelOn(Signalled, ({ ref }: Data) => ({ id: ref, reason: 'signalled' }));
  const bell = aggregate(own, `bell${name}`, {
    id: 'ref',
    initial: {},
    decide: { [Signal.type]: (data: Data) => Signalled(data) },
    evolve: {},
  });
  const access = ownedBy(plan.owned);
  return [
    bell,
    post(`/${name}/signal`, Signal),
    post(`/${name}/start`, flow, { ...access, takes: 'all' }),
    post(`/${name}/{id}/cancel`, flow.cancel, access),
    get(`/${name}/{id}`, flow, { ...access, shows: 'all' }),
  ];
}

const VERBS = {
  aggregate: { send: 'Take', done: 'Taken', rejected: 'Denied', undo: 'Give', undone: 'Given' },
  worker: { send: 'Do', done: 'Done', rejected: 'Failed', undo: 'Undo', undone: 'Undone' },
};

function addStep(
  flow: Saga,
  step: StepPlan,
  name: string,
  { messages, Signalled }: { messages: Messages; Signalled: EventType },
): Saga {
  if (step.kind === 'time') return flow.wait('20ms', { name });
  if (step.kind === 'signal') return flow.waitFor(Signalled, { name, key: 'ref' });
  const verbs = VERBS[step.kind];
  const event = (verb: string) => messages.event(verb, step.of);
  // No command is sent again in a run, however slow the machine is.
  const common = { timeout: '2h', data: (input: unknown) => input } as const;
  const sent = flow.step(messages.command(verbs.send, step.of), {
    ...common,
    name,
    done: event(verbs.done),
    rejected: event(verbs.rejected),
    mayStay: true,
  });
  return step.undone
    ? sent.undo(messages.command(verbs.undo, step.of), { ...common, name: `undo-${name}`, done: event(verbs.undone) })
    : sent;
}

const ROW = z.object({
  events: z.int(),
  total: z.int(),
  customerId: z.string().optional(),
  label: z.string().optional(),
  urgent: z.boolean().optional(),
  last: z.unknown().optional(),
});
type Row = z.infer<typeof ROW>;

function declareView({ name, from, key, owned }: ViewPlan, { of, event }: Messages): Part[] {
  const count =
    (sign: number) =>
    (row: Row | undefined, data: Data): Row | undefined => {
      const counted = { events: (row?.events ?? 0) + 1, total: (row?.total ?? 0) + sign * data.amount };
      if (key !== 'stream') return counted;
      return counted.total > 0 ? { ...data, ...counted, last: data } : undefined;
    };
  const list = view(name, {
    from: [...new Set(from.map((each) => of(each.service)))],
    row: ROW,
    key: (data: Data, { stream }: { stream: string }) =>
      ({ stream, label: data.label || undefined, amount: data.amount * 5 })[key],
    by: ['customerId', 'label', 'urgent', 'events'],
    on: Object.fromEntries(
      from.flatMap((each) => [
        [event('Taken', each.name).type, count(1)],
        [event('Given', each.name).type, count(-1)],
      ]),
    ),
  });
  return [
    get(`/${name}`, list, { ...ownedBy(owned), shows: 'all' }),
    get(`/${name}/{key}`, list, { ...ownedBy(owned), shows: 'all' }),
  ];
}
