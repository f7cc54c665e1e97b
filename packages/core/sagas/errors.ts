import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const sagaErrors = errorCatalogue('sagas', {
  'saga-step-unknown': { title: 'The saga has a step that only other processes of its service know', canRetry: true },
  'saga-not-deployed': { title: 'Not every process of the service knows this version of the saga yet', canRetry: true },
});
