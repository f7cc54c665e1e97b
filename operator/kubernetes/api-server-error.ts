/** A refusal by the API server. Unlike the client's `ApiException`, its message is the server's own single line. */
export class ApiServerError extends Error {
  readonly status: number;

  /** @param body a `Status` object as JSON; a proxy in between may answer with anything */
  static fromAnswer(status: number, body: string): ApiServerError {
    return new ApiServerError(status, readMessage(body) || `the API server answered ${status}`);
  }

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

function readMessage(body: string): string | undefined {
  try {
    return (JSON.parse(body) as { message?: string }).message;
  } catch {
    return undefined;
  }
}

/**
 * Returns the real cause of a network error. Node's `fetch` reports every network error as "fetch failed" or
 * "terminated", and keeps the reason in `cause`.
 */
export function unwrapFetchError(error: unknown): unknown {
  const cause = (error as Error | undefined)?.cause ?? error;
  // A name with several addresses fails with one error for each, and without a message of its own.
  return (cause as Partial<AggregateError> | undefined)?.errors?.[0] ?? cause;
}
