export { Aggregates } from '@tradewind/event-store/aggregates.ts';
