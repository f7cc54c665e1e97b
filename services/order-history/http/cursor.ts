import { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { id } from 'tradewind';
import type { OrderCursor } from '../read-model/port.ts';

const PATTERN = /^o1\.(0|[1-9]\d{0,14})\.(.+)$/;

export const orderCursor = createCursorCodec<OrderCursor>({
  write: ({ placedAt, orderId }) => `o1.${placedAt}.${orderId}`,
  read(text) {
    const [, placedAt, rest] = PATTERN.exec(text) ?? [];
    const orderId = id.safeParse(rest).data;
    return orderId === undefined ? undefined : { placedAt: Number(placedAt), orderId };
  },
});
