import { definitionsOf } from '@tradewind/contracts/catalogue.ts';
import { customers } from '@tradewind/contracts/customers.ts';

export const customerEventDefinitions = definitionsOf(customers.events);
