import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const workerErrors = errorCatalogue('workers', {
  'worker-deadline-passed': {
    title: 'A call of a worker has passed its deadline, so its outcome is unknown',
    canRetry: false,
  },
  'worker-lease-lost': {
    title: 'The process could not renew its lease, so another may have taken the command of this call',
    canRetry: true,
  },
  'worker-unavailable': { title: 'A worker still runs for this command, or its process is stopping', canRetry: true },
});
