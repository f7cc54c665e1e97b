export { runService } from '@tradewind/service-runner/process/run.ts';
