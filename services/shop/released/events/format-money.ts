export { formatMoney } from '@tradewind/messages/format-money.ts';
