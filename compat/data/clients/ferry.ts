import { randomUUID } from 'node:crypto';
import { expect } from '@jest/globals';
import { Session, type Reply, type Target } from './session.ts';

/** Calls the system in ../ferry, as an operator and as the passenger `ada`. */
export class Ferry {
  readonly operator: Session;
  readonly passenger: Session;

  private constructor(operator: Session, passenger: Session) {
    this.operator = operator;
    this.passenger = passenger;
  }

  static async enter(target: Target): Promise<Ferry> {
    const sessions = [Session.open(target, '--role', 'operator'), Session.open(target, '--customer', 'ada')] as const;
    return new Ferry(...(await Promise.all(sessions)));
  }

  async order(ticketId: string, changes: object = {}, key: string = randomUUID()): Promise<Reply> {
    const body = { ticketId, deckId: 'upper', card: 'visa', ...changes };
    const reply = await this.passenger.post('/tickets', { body, key });
    expect(reply).toMatchObject({ status: 202, body: { id: ticketId } });
    return reply;
  }

  /** Orders a ticket, and waits until its saga waits for the boarding. */
  async buy(ticketId: string): Promise<void> {
    await this.order(ticketId);
    await this.waitForRow(ticketId, 'paid');
  }

  async board(ticketId: string): Promise<void> {
    const reply = await this.operator.post('/decks/upper/boardings', { body: { ticketId } });
    expect(reply).toMatchObject({ status: 200, body: { id: 'upper', events: [{ type: 'Boarded' }] } });
  }

  async cancel(ticketId: string): Promise<void> {
    expect(await this.operator.post(`/tickets/${ticketId}/cancel`)).toMatchObject({ status: 202 });
  }

  async waitForRow(ticketId: string, wanted: string): Promise<void> {
    await this.passenger.poll<{ status: string }>(`/tickets/${ticketId}`, ({ status }) => status === wanted);
  }

  /** Waits until exactly these tickets hold a place. */
  async waitForHolders(...ticketIds: string[]): Promise<void> {
    await this.operator.poll<{ state: { holders: string[] } }>(
      '/decks/upper',
      ({ state }) => state.holders.toSorted().join() === ticketIds.toSorted().join(),
    );
  }
}
