export { RELEASED_MAX_AMOUNT as MAX_AMOUNT } from '@tradewind/contracts/amounts.ts';
export { money, type Money } from '@tradewind/messages/money.ts';
