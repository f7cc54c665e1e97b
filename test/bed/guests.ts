import { randomUUID } from 'node:crypto';
import type { Answer, Client } from './client.ts';

export interface Booking extends Answer<{ after: string }> {
  /** The request's body. The booking's id is also its idempotency key. */
  stay: { bookingId: string; roomId: string; card: string };
}

/** The visits of examples/hotel. A request that fails is among the client's failures. */
export class Guests {
  /** The accepted bookings, by their ids. */
  readonly bookings = new Map<string, Booking>();
  readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  async addRoom(roomId: string = randomUUID()): Promise<string> {
    await this.client.send('/rooms', { roomId });
    return roomId;
  }

  async book(roomId: string, card = 'visa'): Promise<Booking> {
    const stay = { bookingId: `booking-${randomUUID()}`, roomId, card };
    const booking = { ...(await this.client.send<Booking['body']>('/bookings', stay, { key: stay.bookingId })), stay };
    if (booking.ok) this.bookings.set(stay.bookingId, booking);
    return booking;
  }

  /** Adds a room and books it. One card in five has expired. */
  readonly visit = async (number: number): Promise<Booking> =>
    this.book(await this.addRoom(), number % 5 === 0 ? 'expired' : 'visa');
}
