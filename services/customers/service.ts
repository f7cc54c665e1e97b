import { customers } from '@tradewind/contracts/customers.ts';
import { service } from 'tradewind';
import { customer } from './domain/customer.ts';
import { changeLimit, get, list, register } from './routes.ts';

/** The service of customers and their credit, which an order's saga reserves, uses and releases, and a refund restores. */
export default service(customers, [customer, register, get, changeLimit, list]);
