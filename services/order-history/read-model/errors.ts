import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const readModelErrors = errorCatalogue('order-history', {
  'position-moved': { title: 'Another consumer has folded this partition further', canRetry: true },
  'record-ahead': { title: 'The read model has not reached this record yet', canRetry: true },
});
