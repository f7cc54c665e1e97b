export { CONTENT_TYPE, type Envelope, type Lineage, type NewEvent } from '@tradewind/messages/envelope.ts';
