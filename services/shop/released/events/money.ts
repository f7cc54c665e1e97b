export { MAX_AMOUNT, money, type Money } from '@tradewind/messages/money.ts';
