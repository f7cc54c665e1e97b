import type { Offer, Task } from '../port.ts';

/** Takes an offer, and asks for its publish at once. */
export function offer(_messages: Task[], hurry: () => void): Offer {
  return { begin: hurry, decline: hurry, cancel: () => undefined };
}

/** @deprecated Releases have this class. It leaves each message to its queue. */
export class DirectDeliveries {
  readonly offer = offer;
  readonly settle = () => false;
  readonly publish = (_messages: Task[], store: (servedIn: () => undefined) => Promise<void>) => store(() => undefined);
}
