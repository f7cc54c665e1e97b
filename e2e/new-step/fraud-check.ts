import type { Tree } from './tree.ts';

const newFiles = {
  'services/contracts/fraud.ts': `
import { contract } from '@tradewind/messages/contract.ts';
import { money } from '@tradewind/messages/money.ts';
import { z } from 'zod';
import { orderId } from './ids.ts';

const order = z.object({ orderId, total: money });
export const fraud = contract('fraud', { commands: { CheckFraud: order }, events: { Cleared: order, Suspected: order } });
`,
  'services/fraud/service.ts': `
import { fraud } from '@tradewind/contracts/fraud.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { service } from '@tradewind/core/services/service.ts';

const check = worker(fraud.CheckFraud, { run: (order) => (order.total.amount % 7 === 0 ? fraud.Suspected(order) : fraud.Cleared(order)) });
export default service(fraud, [check]);
`,
};

/** The lines to insert: each with its file, and the line that it goes before. */
const insertions = [
  ['services/shop/system.ts', "'../fraud/service.ts',", "'../orders/service.ts',"],
  ['services/orders/saga/saga.ts', "import { fraud } from '@tradewind/contracts/fraud.ts';", 'import { inventory }'],
  [
    'services/orders/saga/saga.ts',
    '.step(fraud.CheckFraud, { done: fraud.Cleared, rejected: fraud.Suspected, mayStay: true })',
    '.step(payments.TakePayment,',
  ],
] as const;

/** Adds a service to a copy of the shop, and its check as a step between stock and payment. */
export function addFraudCheck(tree: Tree): void {
  for (const [file, text] of Object.entries(newFiles)) tree.write(file, text);
  for (const [file, line, before] of insertions) {
    const source = tree.read(file);
    if (!source.includes(before)) throw new Error(`${file} no longer has ${before}`);
    tree.write(file, source.replace(before, `${line}\n${before}`));
  }
}
