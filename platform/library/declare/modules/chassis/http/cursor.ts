export { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
