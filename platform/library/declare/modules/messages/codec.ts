export { Decoder, encode } from '@tradewind/messages/codec.ts';
