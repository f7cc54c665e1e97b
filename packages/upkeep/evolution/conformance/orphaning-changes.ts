import { id, versions, z } from 'tradewind';
import { rental, type DepotRelease } from '../../../../test/systems/sample-depot.ts';

const withDays = rental.extend({ days: z.int() });

/** Changes that would give wrong results, each with the finding of `contracts check` and the cure that both name. */
export const HARMFUL: [what: string, change: DepotRelease, code: string, cure: string][] = [
  ['a renamed aggregate', { aggregate: 'device' }, 'part-renamed', "formerly: 'tool'"],
  ['a renamed saga', { saga: 'hire' }, 'part-renamed', "formerly: 'rental'"],
  ['a renamed event', { lent: 'Issued' }, 'message-renamed', "formerly: 'Lent'"],
  ['another id of an aggregate', { aggregateId: 'rentalId' }, 'id-changed', "id: 'toolId'"],
  ['another id of a saga', { sagaId: 'toolId' }, 'id-changed', "id: 'rentalId'"],
  [
    'a field renamed in place',
    { lentSpec: z.object({ toolId: id, by: id }), holder: 'by' },
    'field-required',
    'new version',
  ],
  ['a row edited in place', { row: withDays }, 'view-edited', 'version: 2'],
];

/** Changes whose harm only the record of the release before shows. */
export const HARMFUL_BY_RECORD: typeof HARMFUL = [
  ['a new required field', { lentSpec: withDays }, 'field-required', 'new version'],
  ['a new required field of an input', { input: withDays }, 'field-required', 'new version'],
  ['an aggregate renamed with its event', { aggregate: 'device', lent: 'Issued' }, 'part-renamed', "formerly: 'tool'"],
  ['an event replaced by another', { lent: 'Issued', retiresLent: true }, 'event-ignored', 'its function in evolve'],
  ['a renamed port', { port: 'cash' }, 'part-renamed', "formerly: 'till'"],
];

/** Changes that leave data behind, which may be of no use. */
export const DOUBTFUL: typeof HARMFUL = [
  ['a renamed view', { view: 'paid' }, 'part-renamed', "formerly: 'rentals'"],
  ['a removed view', { view: null }, 'part-gone', "abandoned: ['rentals']"],
  ["a worker's renamed command", { bill: 'Charge' }, 'message-renamed', "formerly: 'Bill'"],
  ["a worker's renamed event", { billed: 'Charged' }, 'message-renamed', "formerly: 'Billed'"],
];

export const ALL_RENAMED: DepotRelease = {
  aggregate: ['device', 'tool'],
  saga: ['hire', 'rental'],
  view: ['paid', 'rentals'],
  port: ['cash', 'till'],
  lend: ['Issue', 'Lend'],
  lent: ['Issued', 'Lent'],
  bill: ['Charge', 'Bill'],
  billed: ['Charged', 'Billed'],
};

export const HARMLESS: [what: string, change: DepotRelease][] = [
  ['every name changed, with formerly', ALL_RENAMED],
  ['a new optional field', { lentSpec: rental.extend({ days: z.int().optional() }) }],
  ['a new version of an event', { lentSpec: versions(rental).next(withDays, (old) => ({ ...old, days: 1 })) }],
  ['a new version of a view', { row: withDays, viewVersion: 2 }],
  ['a view that is given up', { view: null, abandoned: ['rentals'] }],
];
