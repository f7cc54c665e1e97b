export { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
