/** A request to a drawn system. Without a customer, it comes from an operator. */
export interface Request {
  method: 'GET' | 'POST';
  path: string;
  tenant: string | undefined;
  customer?: string;
  roles?: string[];
  /** The customer is named in the headers, and the request has no token. */
  isIdentified?: true;
  key?: string;
  body?: object;
  headers?: Record<string, string>;
  /** The body goes to a webhook, without a token, or to the topic of the source that `path` names. */
  inlet?: 'webhook' | 'source';
}

export interface Reply {
  status: number;
  headers: Record<string, string>;
  text: string;
}

/** The users' side of a place where a drawn system runs. */
export interface Client {
  /** Sends a request again and again, until it has an answer that is no 429, 503 or 504. */
  send(request: Request): Promise<Reply>;
  sleep(ms: number): Promise<void>;
  /** Returns the true time in epoch milliseconds. */
  now(): number;
}
