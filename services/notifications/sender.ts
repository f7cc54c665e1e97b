/** The port that delivers notifications to customers, as by mail. */
export interface Sender {
  /**
   * Sends a notification. It may be called again with the same `key`, so pass that on as an idempotency key. A call
   * that throws is retried; after the last attempt, the message becomes a dead letter.
   */
  send(message: { key: string; customerId: string; orderId: string; subject: string; text: string }): Promise<void>;
}
