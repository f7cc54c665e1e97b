import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import { id } from '@tradewind/messages/id.ts';

/**
 * The id that the platform knows an order, customer or product of a shop by: the shop's own where it has the form of one, else
 * one that is encoded like the subject of a token, so that a customer who signs in by their address is the same.
 */
export function platformId(own: string): string {
  return id.safeParse(own).success ? own : subjectToId(own.normalize('NFC'));
}
