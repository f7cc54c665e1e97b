/** One change of a release, and what it means for going back to the recorded one. */
export interface RollbackChange {
  /** The qualified name of the message or part. */
  subject: string;
  /** The change, and what a rollback does with it. */
  detail: string;
  /** When the way back is closed. It is absent if the change keeps it open. */
  closed?: string;
  /** What would keep the way back open. */
  cure?: string;
}
