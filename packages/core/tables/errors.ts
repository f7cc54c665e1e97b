import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const tableErrors = errorCatalogue('tables', {
  'tables-unavailable': { title: 'The database of your tables does not answer', canRetry: true },
  'tables-refused': { title: 'Your tables cannot be used as they are', canRetry: false },
  'projection-invalid': { title: 'A handler does what no projection may do', canRetry: false },
});
