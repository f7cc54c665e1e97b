// Release 0.2.0 has this import path.
export { SharedTimer, type Alarm } from '@tradewind/chassis/shared-timer.ts';
