import { contract } from '@tradewind/messages/contract.ts';

/** The contract of order-history, which only reads: it takes no commands and publishes no events. */
export const orderHistory = contract('order-history');
