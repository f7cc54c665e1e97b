import { cpSync, mkdtempSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { applyPatch } from './search/apply-patch.ts';
import type { Patch } from './search/mutant.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const patch = (file: string, find: string, replace: string): Patch => ({ file, find, replace });

/** Gives `Charged` a second version, which has a currency. */
const chargedWithCurrency = [
  patch('contracts.ts', 'import { contract, id, personal, z }', 'import { contract, id, personal, versions, z }'),
  patch(
    'contracts.ts',
    'Charged: payment,',
    "Charged: versions(payment).next(payment.extend({ currency: z.string() }), (old) => ({ ...old, currency: 'EUR' })),",
  ),
  patch('billing.ts', 'billing.Charged(payment)', "billing.Charged({ ...payment, currency: 'EUR' })"),
];

const WRITE_OLD = ', { writeOld: ({ currency: _, ...old }) => old }';

/** Adds a step and a version of `Held` that is not written yet, and changes a view. */
const prepared = [
  patch('contracts.ts', 'import { contract, id, personal, z }', 'import { contract, id, personal, versions, z }'),
  patch(
    'contracts.ts',
    'Held: hold.extend(show.shape),',
    `Held: versions(hold.extend(show.shape)).next(hold.extend({ ...show.shape, currency: z.string() }), (old) => ({ ...old, currency: 'EUR' })${WRITE_OLD}),`,
  ),
  patch(
    'shows.ts',
    'shows.Held({ ...hold, startsAt, price })',
    "shows.Held({ ...hold, startsAt, price, currency: 'EUR' })",
  ),
  patch('contracts.ts', 'commands: { Remind: reminder,', 'commands: { Audit: order, Remind: reminder,'),
  patch('contracts.ts', '    Reminded: reminder,', '    Audited: order,\n    Reminded: reminder,'),
  patch('sales.ts', '    remind,\n', '    remind,\n    worker(sales.Audit, { run: sales.Audited }),\n'),
  patch('orders.ts', '  .confirm()\n', '  .confirm()\n  .step(sales.Audit, { done: sales.Audited })\n'),
  patch(
    'shows.ts',
    'taken: z.array(z.int()) }),',
    'taken: z.array(z.int()), last: z.string().optional() }),\n  version: 2,',
  ),
  patch(
    'shows.ts',
    '(row, { seat }) => row && { ...row, taken: [...row.taken, seat] }',
    '(row, { seat, price, currency }) => row && { ...row, taken: [...row.taken, seat], last: `${price} ${currency}` }',
  ),
];
const written = [...prepared, patch('contracts.ts', WRITE_OLD, '')];

/** Releases of examples/tickets, each as the edits that lead to it. */
export const releases = {
  /** It is right if it is not taken back. */
  right: [
    ...chargedWithCurrency,
    patch('shows.ts', 'price: 0, taken:', 'price: 0, released: 0, taken:'),
    patch('sales.ts', "by: ['customerId'],", "version: 2, by: ['customerId', 'status'],"),
  ],
  /** It can be taken back once its sagas are past the new step. `written` can be taken back to it. */
  prepared,
  written,
  /** It writes two versions that `written` cannot read, in events of an aggregate and of a saga. */
  unprepared: [
    ...written,
    patch(
      'contracts.ts',
      "currency: 'EUR' })),",
      "currency: 'EUR' })).next(hold.extend({ ...show.shape, currency: z.string(), row: z.int().optional() }), (old) => old),",
    ),
    patch(
      'contracts.ts',
      'Confirmed: order,',
      'Confirmed: versions(order).next(order.extend({ note: z.string().optional() }), (old) => old),',
    ),
  ],
  changedEvolve: [
    patch('shows.ts', '({ ...state, title, startsAt, price })', '({ ...state, title, startsAt, price: price / 100 })'),
  ],
  wrongUpcaster: [
    patch('contracts.ts', 'import { contract, id, personal, z }', 'import { contract, id, personal, versions, z }'),
    patch(
      'contracts.ts',
      'Credited: share,',
      'Credited: versions(share).next(share.extend({ fee: cents }), (old) => ({ ...old, amount: 0, fee: old.amount })),',
    ),
    patch('billing.ts', 'billing.Credited(credit)', 'billing.Credited({ ...credit, fee: 0 })'),
  ],
  removedStep: [patch('orders.ts', '.waitUntil(({ startsAt }) => Date.parse(startsAt) - DAY_MS)', '')],
  changedKey: [patch('sales.ts', "key: 'orderId',", "key: 'customerId',")],
} satisfies Record<string, Patch[]>;

/** Copies examples/tickets into a new temporary folder, in which `tradewind` is installed. */
export function copyTickets(): string {
  const folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'tradewind-release-')));
  cpSync(path.join(ROOT, 'examples/tickets'), folder, { recursive: true });
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
  return folder;
}

export function edit(folder: string, patches: Patch[]): void {
  for (const each of patches) {
    const file = path.join(folder, each.file);
    writeFileSync(file, applyPatch(readFileSync(file, 'utf8'), each));
  }
}
