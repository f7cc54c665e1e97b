/** Shortens the id in the name of a replica's own queue to its last digits, which are enough to tell it apart. */
export function shortenQueueName(queue: string): string {
  return queue.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{6}(?=[0-9a-f]{6}$)/, '…');
}
