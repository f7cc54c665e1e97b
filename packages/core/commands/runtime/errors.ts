import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const workerErrors = errorCatalogue('workers', {
  'worker-deadline-passed': {
    title: 'A call of a worker has passed its deadline, so its outcome is unknown',
    canRetry: false,
  },
  'worker-unavailable': { title: 'A worker still runs for this command, or its process is stopping', canRetry: true },
});
