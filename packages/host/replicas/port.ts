/** Sends messages to the other processes. They may get lost. */
export interface Channel {
  /** @param mayWaitMs how long they may wait for other messages to travel with */
  send(messages: string[], mayWaitMs?: number): void;
  close(): Promise<void>;
}

/** Port for the connection by which the processes on one database signal each other. The database sees it end with its process. */
export interface ReplicaSession {
  /** Whether another process listens too. */
  readonly hasPeers: boolean;
  channel(name: string, onMessage: (message: string) => void): Channel;
  /** Calls `task` when another process is `awake`, or when the connection is `lost`. The result unsubscribes. */
  on(event: 'awake' | 'lost', task: () => void): () => void;
  /** Sends a notice with the next batch of messages. @param mayWaitMs as for a channel */
  mention(notice: 'awake', mayWaitMs?: number): void;
  /** Sends a notice now, to every process that listens. */
  announce(notice: 'awake'): Promise<void>;
}
