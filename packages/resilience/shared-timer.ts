// Re-exported because release 0.2.0 published this import path.
export { SharedTimer, type Alarm } from '@tradewind/chassis/shared-timer.ts';
