export { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
