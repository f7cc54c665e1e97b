import { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { id } from 'tradewind';
import type { NotificationCursor } from '../model/port.ts';

const PATTERN = /^n1\.(0|[1-9]\d{0,14})\.(order-confirmed|order-cancelled|order-refunded~\d{1,9})\.(.+)$/;

export const notificationCursor = createCursorCodec<NotificationCursor>({
  write: ({ at, kind, orderId }) => `n1.${at}.${kind}.${orderId}`,
  read(text) {
    const [, at, kind, rest] = PATTERN.exec(text) ?? [];
    const orderId = id.safeParse(rest).data;
    return orderId === undefined ? undefined : { at: Number(at), kind: kind as NotificationCursor['kind'], orderId };
  },
});
