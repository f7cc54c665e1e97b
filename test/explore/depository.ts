import { assembleSystem } from '@tradewind/core/systems/system.ts';
import {
  aggregate,
  contract,
  get,
  on,
  personal,
  post,
  saga,
  schedule,
  service,
  system,
  view,
  worker,
  z,
} from 'tradewind';

/** A field of each kind that indexes and SQL columns tell apart. */
export const fields = {
  text: z.string(),
  whole: z.int(),
  real: z.number().nullable(),
  flag: z.boolean(),
  instant: z.iso.datetime({ offset: true }),
  local: z.iso.datetime({ local: true }),
  day: z.iso.date(),
  texts: z.array(z.string().nullable()),
  either: z.union([z.int(), z.string()]),
  anything: z.json(),
};
export const FILTERED = ['text', 'whole', 'real', 'flag', 'instant', 'either', 'made'] as const;
export const SORTED = ['text', 'whole', 'real', 'instant', 'local', 'day', 'made'] as const;

const named = z.object({ itemId: z.string() });
/** `escaped` is JSON of a text, so that the view's handler can make what no request may carry. */
const item = named.extend({
  ...fields,
  ownerId: z.string(),
  escaped: z.string(),
  secret: personal(z.string(), { subject: 'ownerId' }),
});
const run = z.object({ runId: z.string(), itemId: z.string() });

const depot = contract('depot', {
  commands: { Store: item, Check: named, Count: run },
  events: { Stored: item, Checked: named },
});

const items = aggregate(depot, 'item', {
  id: 'itemId',
  initial: { ownerId: '' },
  decide: { Store: depot.Stored },
  evolve: { Stored: (_, data) => data },
});

const rows = view('rows', {
  from: [depot],
  row: item.extend({ made: z.string() }),
  key: 'itemId',
  by: ['ownerId', ...FILTERED],
  sort: SORTED,
  search: ['text', 'made'],
  totals: { byText: { by: ['text', 'made', 'real', 'instant'], sum: ['whole'] }, all: { by: [], sum: ['whole'] } },
  sql: true,
  on: { Stored: (_, data) => ({ ...data, made: JSON.parse(data.escaped) as string }) },
});

/** The ids that have come through the saga, the reaction and the schedule, each as JSON of `[part, tenant, id]`. */
export const arrived = new Set<string>();
const note = (part: string, itemId: string, tenant?: string) =>
  void arrived.add(JSON.stringify([part, tenant, itemId]));

const parts = [
  worker(depot.Check, { run: (data, { tenant }) => (note('saga', data.itemId, tenant), depot.Checked(data)) }),
  worker(depot.Count, { run: ({ itemId }, { tenant }) => note('schedule', itemId, tenant) }),
  saga(depot, 'checking', { input: named, id: 'itemId' })
    .startOn(depot.Stored, ({ itemId }) => ({ itemId }))
    .step(depot.Check, { done: depot.Checked, mayStay: true }),
  on(depot.Stored).run(({ itemId }, { tenant }) => note('reaction', itemId, tenant)),
  schedule('count', {
    key: 'itemId',
    startOn: depot.Stored,
    every: 'year',
    atStart: true,
    missed: 'all',
    send: depot.Count,
  }),
  post('/items', depot.Store, { owner: 'ownerId', takes: 'all', shows: 'all' }),
  get('/items/{itemId}', items, { owner: 'ownerId', shows: 'all' }),
  get('/rows/{itemId}', rows, { owner: 'ownerId', shows: 'all' }),
  get('/rows', rows, { owner: 'ownerId', shows: 'all' }),
  get('/groups', rows.totals.byText),
  get('/sum', rows.totals.all),
];
const services = [service(depot, [items, ...parts], { tenants: true })];

export const depository = assembleSystem(
  system('depository', { platformRole: 'platform', services, tenants: true }),
  services,
);
