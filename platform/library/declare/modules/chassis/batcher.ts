export { Batcher } from '@tradewind/chassis/system/batcher.ts';
