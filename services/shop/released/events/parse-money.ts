export { parseMoney } from '@tradewind/messages/parse-money.ts';
