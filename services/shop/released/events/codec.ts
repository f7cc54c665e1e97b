export {
  decodeCommand,
  decodeEvent,
  decodeEventName,
  encodeCommand,
  encodeEvent,
  validateEvent,
} from '@tradewind/contracts/codec.ts';
export { wireType, type EnvelopeAttributes } from '@tradewind/messages/codec.ts';
