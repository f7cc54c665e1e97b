import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import { id } from '@tradewind/messages/id.ts';

/**
 * Maps a shop's id of an order, customer or product to the platform's. A valid id stays as it is. Any other is encoded
 * like a token's subject, so a customer who signs in by their address gets the same id.
 */
export function platformId(own: string): string {
  return id.safeParse(own).success ? own : subjectToId(own.normalize('NFC'));
}
