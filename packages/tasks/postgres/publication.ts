/** One message for one queue. */
export interface QueuedCopy {
  queue: string;
  /** The id of the queue. */
  id: number;
  line: string;
}

/** Messages that are routed to their queues, and are stored in one commit. */
export interface Publication {
  /** The version of the topology that routed them. If the server has another, it stores nothing. */
  version: number;
  copies: QueuedCopy[];
}

export function queuesOf(publication: Publication | undefined): Set<string> {
  return new Set(publication?.copies.map(({ queue }) => queue));
}

/** Returns the parameters of `tasks.publish`. */
export function publicationParameters({ version, copies }: Publication): [number, number[], string] {
  return [version, copies.map(({ id }) => id), `[${copies.map(({ line }) => line).join(',')}]`];
}
