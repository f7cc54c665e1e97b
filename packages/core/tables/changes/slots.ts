import { digestOf } from '@tradewind/chassis/hints/channels.ts';

/** Two ids with the same slot cost a needless read. Each look for changes reads all slots that were ever used. */
const SLOTS = 16_384;

/** Returns the slot in which writes about an id are marked. */
export function slotOf(tenant: string | undefined, id: string): number {
  return digestOf(`${tenant ?? ''}/${id}`) % SLOTS;
}
