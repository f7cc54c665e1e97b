import { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const embedErrors = errorCatalogue('embedding', {
  'route-missing': { title: 'No declared route serves this call', canRetry: false },
  'caller-invalid': { title: 'The caller is neither a customer nor an operator with an id', canRetry: false },
  'transaction-invalid': { title: "The transaction is not open, or is not on the system's database", canRetry: false },
  'start-repeated': { title: 'This idempotency key has started its saga already', canRetry: false },
  'start-pending': { title: 'The saga of a transaction has not started yet', canRetry: true },
});

/** Creates the error of a call that the system cannot take at the moment. */
export function unavailable(detail: string, cause?: unknown): RequestFailed {
  const problem = { type: '', title: '', code: 'service-unavailable', status: 503, detail };
  return Object.assign(new RequestFailed(problem), cause !== undefined && { cause });
}
