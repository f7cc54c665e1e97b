export { fold, Refusal, type Decider } from '@tradewind/messages/decider.ts';
