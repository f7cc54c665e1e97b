/** Brings notifications to customers, as by mail. */
export interface Sender {
  /**
   * Sends a notification. It may be called again with the same `key`: give that to the outside as its idempotency key.
   * After an error it is tried again, and in the end its message is a dead letter.
   */
  send(message: { key: string; customerId: string; orderId: string; subject: string; text: string }): Promise<void>;
}
