import { definitionsOf } from '@tradewind/contracts/catalogue.ts';
import { payments } from '@tradewind/contracts/payments.ts';

export const paymentEventDefinitions = definitionsOf(payments.events);
