export { runService } from '@tradewind/host/process/run.ts';
