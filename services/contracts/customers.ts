import { z } from 'zod';
import { contract } from '@tradewind/messages/contract.ts';
import { customerId, orderId, refundId } from './ids.ts';
import { money } from '@tradewind/messages/money.ts';
import { personal } from '@tradewind/messages/personal.ts';

const credit = z.strictObject({ orderId, customerId, amount: money });
const forOrder = z.strictObject({ customerId, orderId, amount: money });

const name = personal(z.string().min(1).max(200), { subject: 'customerId' });

const forRefund = forOrder.extend({ refundId });

export const customers = contract('customers', {
  commands: {
    ReserveCredit: { type: 'tradewind.credit.reserve', schema: credit, summary: 'Set credit aside.' },
    ReleaseCredit: { type: 'tradewind.credit.release', schema: credit, summary: 'Give credit back.' },
    UseCredit: { type: 'tradewind.credit.use', schema: credit, summary: 'Turn reserved credit into used credit.' },
    RestoreCredit: { schema: forRefund, summary: 'Give used credit back for a refund.' },
  },
  events: {
    CustomerRegistered: {
      type: 'tradewind.customer.registered',
      schema: z.strictObject({ customerId, name, creditLimit: money }),
      summary: 'A customer exists, with a credit limit.',
    },
    RevolvingCreditGranted: {
      schema: z.strictObject({ customerId }),
      summary: 'The credit of this customer is free again as soon as an order is paid.',
    },
    CreditLimitChanged: {
      type: 'tradewind.customer.credit-limit-changed',
      schema: z.strictObject({ customerId, creditLimit: money }),
      summary: 'The limit is now this; it is never below what is reserved and used.',
    },
    CreditReserved: {
      type: 'tradewind.credit.reserved',
      schema: forOrder,
      summary: 'Credit is set aside for an order.',
    },
    CreditRejected: {
      type: 'tradewind.credit.rejected',
      schema: z.strictObject({
        customerId,
        orderId,
        amount: money,
        reason: z.enum(['customer-unknown', 'credit-insufficient', 'currency-mismatch', 'released-before-reserved']),
      }),
      summary: 'Credit was not set aside, and why.',
    },
    CreditReleased: {
      type: 'tradewind.credit.released',
      schema: forOrder,
      summary: 'Reserved credit is available again; amount 0 marks a release that came before its reservation.',
    },
    CreditUsed: {
      type: 'tradewind.credit.used',
      schema: forOrder,
      summary: 'Reserved credit was turned into used credit.',
    },
    CreditRepaid: {
      schema: forOrder,
      summary: "The order's payment has freed the credit that it used. Only for a customer with revolving credit.",
    },
    CreditRestored: {
      schema: forRefund,
      summary: 'A refund has freed used credit; amount 0 for revolving credit, which was free already.',
    },
  },
});
