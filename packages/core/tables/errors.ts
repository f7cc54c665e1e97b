import { errorCatalogue } from '@tradewind/messages/errors.ts';
import { joinRefusals } from '@tradewind/messages/refusals.ts';

export const tableErrors = errorCatalogue('tables', {
  'tables-unavailable': { title: 'The database of your tables does not answer', canRetry: true },
  'tables-refused': { title: 'Your tables cannot be used as they are', canRetry: false },
  'projection-invalid': { title: 'A handler does what no projection may do', canRetry: false },
});

/** @throws CodedError `tables-refused` with a line for each fault, if there is any */
export function refuseTables(faults: string[]): void {
  const [first, ...others] = faults.map((each) => tableErrors.error('tables-refused', each));
  if (first) throw joinRefusals(first, others);
}
