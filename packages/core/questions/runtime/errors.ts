import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const questionErrors = errorCatalogue('questions', {
  'question-invalid': { title: 'The question does not fit its schema', canRetry: false },
  'answer-unavailable': { title: 'The service that was asked does not answer now', canRetry: true },
  'answer-failed': { title: 'The service that was asked has failed on this question', canRetry: false },
  'answer-invalid': { title: 'The answer does not fit its schema', canRetry: false },
});
