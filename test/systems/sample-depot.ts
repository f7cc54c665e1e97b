import { assembleSystem } from '@tradewind/core/systems/system.ts';
import type { Contract, MessageSpec } from '@tradewind/messages/contract.ts';
import { aggregate, contract, get, id, port, post, Refusal, saga, service, system, view, worker, z } from 'tradewind';
import type { Part } from 'tradewind';

/** A new name, or a new name with the former one. */
type Name = string | [name: string, formerly: string];

/** How a release of the depot differs from the first. */
export interface DepotRelease {
  service?: string;
  /** `null` leaves the aggregate out, with its saga and routes. */
  aggregate?: Name | null;
  saga?: Name;
  view?: Name | null;
  port?: Name;
  /** The aggregate's command and event, and the worker's. */
  lend?: Name;
  lent?: Name;
  bill?: Name;
  billed?: Name;
  aggregateId?: string;
  sagaId?: string;
  /** The event of the aggregate, and the field of it that becomes the state. */
  lentSpec?: MessageSpec;
  holder?: string;
  input?: z.ZodObject;
  row?: z.ZodObject;
  viewVersion?: number;
  /** Adds an event to the aggregate, for `POST /inspections`. */
  inspects?: boolean;
  /** Keeps the event `Lent` in the contract as retired, without its function in `evolve`. */
  retiresLent?: boolean;
  abandoned?: string[];
  abandonedServices?: string[];
}

export const rental = z.object({ toolId: id, rentalId: id });

function named(given: Name): [string, { formerly?: string }] {
  return typeof given === 'string' ? [given, {}] : [given[0], { formerly: given[1] }];
}

function message(given: Name, spec: MessageSpec = rental): [string, MessageSpec] {
  const [name, option] = named(given);
  return [name, { ...('safeParse' in spec ? { schema: spec } : spec), ...option }];
}

function retiredEventsOf({ retiresLent }: DepotRelease): [string, MessageSpec][] {
  return retiresLent ? [message('Lent', { schema: rental, retired: true })] : [];
}

const FIRST = {
  ...{ service: 'depot', aggregate: 'tool', saga: 'rental', view: 'rentals', port: 'till' },
  ...{ lend: 'Lend', lent: 'Lent', bill: 'Bill', billed: 'Billed' },
  ...{ aggregateId: 'toolId', sagaId: 'rentalId', holder: 'rentalId', lentSpec: rental, input: rental, row: rental },
};

/** Declares a release of a system that rents out tools. A rental lends a tool, waits for `Paid`, and bills. */
export function depot(changes: DepotRelease = {}) {
  const release = { ...FIRST, ...changes };
  const own: Contract = contract(release.service, {
    commands: Object.fromEntries([
      ...(release.aggregate ? [message(release.lend), message(release.bill), message('Pay')] : []),
      ...(release.inspects ? [message('Inspect')] : []),
    ]),
    events: Object.fromEntries([
      ...(release.aggregate ? [message(release.lent, release.lentSpec), message(release.billed)] : []),
      ...(release.inspects ? [message('Inspected')] : []),
      ...retiredEventsOf(release),
      message('Paid'),
    ]),
  });
  const parts = [...(release.aggregate ? renting(own, { ...release, aggregate: release.aggregate }) : [])];
  if (release.view) parts.push(...listing(own, { ...release, view: release.view }));
  const services = [service(own, parts, { abandoned: release.abandoned ?? [] })];
  return assembleSystem(system('depot', { services, abandoned: release.abandonedServices ?? [] }), services);
}

type Release = DepotRelease & Required<Pick<DepotRelease, keyof typeof FIRST>>;
type Data = Record<string, string>;

function renting(own: Contract, release: Release & { aggregate: Name }): Part[] {
  const [Lend, Bill, Pay] = [release.lend, release.bill, 'Pay'].map((each) => own.commands[named(each)[0]]!);
  const [Lent, Billed, Paid] = [release.lent, release.billed, 'Paid'].map((each) => own.events[named(each)[0]]!);
  const tool = aggregate(own, named(release.aggregate)[0], {
    ...named(release.aggregate)[1],
    id: release.aggregateId,
    initial: { heldBy: null as string | null },
    decide: {
      [Lend!.type](data: Data, { heldBy }: { heldBy: string | null }) {
        if (heldBy) throw new Refusal('tool-out', 'The tool is out.');
        return Lent!({ ...data, [release.holder]: data['rentalId'], days: 1 });
      },
      Pay: (data: Data) => Paid!(data),
      ...(release.inspects && { Inspect: (data: Data) => own.events['Inspected']!(data) }),
    },
    evolve: { [Lent!.type]: (_: unknown, data: Data) => ({ heldBy: data[release.holder]! }) },
  });
  const till = port(named(release.port)[0], {
    ...named(release.port)[1],
    database: 'own',
    open: () => ({}),
    simulate: () => ({}),
  });
  const data = (input: unknown) => input;
  const renter = saga(own, named(release.saga)[0], {
    ...named(release.saga)[1],
    input: release.input,
    id: release.sagaId as never,
  })
    .step(Lend!, { done: Lent!, data, mayStay: true })
    .waitFor(Paid!, { key: 'rentalId' })
    .step(Bill!, { done: Billed!, data, mayStay: true });
  return [
    worker(Bill!, { uses: [till], run: (bill) => Billed!(bill) }),
    post('/lend', Lend!),
    post('/pay', Pay!),
    ...(release.inspects ? [post('/inspections', own.commands['Inspect']!)] : []),
    get('/tools/{id}', tool),
    post('/rentals', renter),
    get('/rentals/{id}/progress', renter),
  ];
}

function listing(own: Contract, release: Release & { view: Name }): Part[] {
  const [name, option] = named(release.view);
  const on = { Paid: (_: unknown, paid: Data) => ({ ...paid, days: 1 }) };
  const rentals = view(name, {
    ...option,
    from: [own],
    row: release.row,
    key: 'rentalId',
    version: release.viewVersion ?? 1,
    on,
  });
  return [get('/rentals/{rentalId}', rentals)];
}
