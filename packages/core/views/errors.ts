import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const viewErrors = errorCatalogue('views', {
  'view-fold-failed': { title: 'A function of the view threw an error', canRetry: false },
  'view-key-invalid': { title: 'The event gives no key that a row can have', canRetry: false },
  'view-row-invalid': { title: "The row does not fit the view's schema", canRetry: false },
  'sum-too-large': { title: 'A sum is too large to be an exact JavaScript number', canRetry: false },
  'view-overtaken': { title: 'Another process has changed the view meanwhile', canRetry: true },
  'view-behind': { title: 'The view does not show that write yet', canRetry: true },
  'view-rebuilding': { title: 'This version of the view is still being built', canRetry: true },
  'view-unavailable': { title: 'The database of the view does not answer', canRetry: true },
});
