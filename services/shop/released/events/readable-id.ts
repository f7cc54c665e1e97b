export { readableId } from '@tradewind/messages/readable-id.ts';
