export { envelopeSchema } from '@tradewind/messages/envelope-schema.ts';
